#pragma once

#include "model/kafka/wire/settings.h"

namespace redeliver::bridge {

/// SCRAM logins for any user, with the password in REDELIVER_SCRAM_PASSWORD. It is empty if that is
/// not set. The server must know the password, because it has to prove so to the client.
model::kafka::wire::StartLogin scram_from_environment();

}  // namespace redeliver::bridge
