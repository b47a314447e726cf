#include "model/request_name.h"

namespace redeliver::model {

std::string request_name(std::string_view operation) {
    for (const std::string_view ending :
         {" dead", " own", " stale", " running", " done", " failed"})
        if (operation.ends_with(ending)) return '"' + std::string(operation) + "\" request";
    return std::string(operation);
}

}  // namespace redeliver::model
