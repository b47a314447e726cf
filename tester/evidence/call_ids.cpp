#include "tester/evidence/call_ids.h"

#include <functional>

namespace redeliver::tester {

void CallIds::learn(const std::vector<Write>& writes) {
    ++trials_;
    for (const Write& write : writes) {
        if (write.kind != Write::Kind::call || !write.after) continue;
        const std::pair call(trials_, std::hash<std::string>()(cells_text(*write.after)));
        for (const auto& [name, value] : write.headers) {
            Header& header = headers_[{write.place, name}];
            header.is_shared |= header.calls.emplace(value, call).first->second != call;
        }
    }
}

bool CallIds::identifies(const std::string& place, const std::string& header) const {
    const auto found = headers_.find({place, header});
    return found != headers_.end() && !found->second.is_shared && found->second.calls.size() > 1;
}

bool CallIds::is_shared(const std::string& place, const std::string& header) const {
    const auto found = headers_.find({place, header});
    return found != headers_.end() && found->second.is_shared;
}

}  // namespace redeliver::tester
