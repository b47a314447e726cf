#include "sim/arena.h"

#include <sys/mman.h>

#include <cstdio>
#include <cstdlib>
#include <new>

namespace redeliver::sim {

Arena::Arena() {
#ifndef __wasm__  // WebAssembly cannot reserve address space without allocating the memory.
    void* const memory = mmap(nullptr, capacity, PROT_READ | PROT_WRITE,
                              MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
    if (memory == MAP_FAILED) return;
    head_ = new (memory) Head;
    const Scope inside(this);
    void* const probe = ::operator new(1);
    serves_ = holds(probe);
    ::operator delete(probe);
#endif
}

Arena::~Arena() {
    if (head_ != nullptr) munmap(head_, capacity);
}

void Arena::overflow() { throw std::bad_alloc{}; }

// Exits instead of throwing, because this is called from `operator delete`.
void Arena::refuse(const void* memory) noexcept {
    if (memory == nullptr) return;
    std::fputs("the harness is wrong: a trial in an arena freed what lies outside it\n", stderr);
    std::_Exit(70);
}

}  // namespace redeliver::sim
