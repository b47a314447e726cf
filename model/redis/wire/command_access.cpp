#include "model/redis/wire/command_access.h"

#include <set>
#include <string_view>

namespace redeliver::model::redis::wire {
namespace {

using CommandNames = std::set<std::string_view>;

}  // namespace

model::Access access_of(const Words& command) {
    // clang-format off
    static const CommandNames rarer_reads = {
        "BITCOUNT", "BITFIELD_RO", "BITPOS", "DUMP", "ECHO", "EVAL_RO", "EVALSHA_RO", "EXPIRETIME",
        "FCALL_RO", "GEODIST", "GEOHASH", "GEOPOS", "GEORADIUS_RO", "GEORADIUSBYMEMBER_RO",
        "GEOSEARCH", "GETBIT", "GETRANGE", "HEXPIRETIME", "HPEXPIRETIME", "HPTTL", "HRANDFIELD",
        "HSTRLEN", "HTTL", "INFO", "LCS", "MEMORY", "OBJECT", "PEXPIRETIME", "PFCOUNT", "PING",
        "PUBSUB", "RANDOMKEY", "SDIFF", "SELECT", "SINTER", "SINTERCARD", "SMISMEMBER", "SORT_RO",
        "SRANDMEMBER", "SUBSTR", "SUNION", "TOUCH", "ZDIFF", "ZINTER", "ZINTERCARD", "ZLEXCOUNT",
        "ZMSCORE", "ZRANDMEMBER", "ZRANGEBYLEX", "ZREVRANGEBYLEX", "ZREVRANK", "ZUNION"};
    // clang-format on
    const std::string& name = command.front();
    if (is_read_only(name) || rarer_reads.contains(name)) return model::Access::reads;
    return name == "PUBLISH" || name == "SPUBLISH" ? model::Access::unknown : model::Access::writes;
}

}  // namespace redeliver::model::redis::wire
