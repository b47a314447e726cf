// Stands in for the list of built-in systems, so that search and reports can be linked without any.

#include "scenarios/story/system_kind.h"

std::span<const redeliver::scenarios::SystemKind* const> redeliver::scenarios::built_in_systems() {
    return {};
}

int main() {}
