#pragma once

#include "model/kafka/wire/settings.h"

namespace redeliver::bridge {

/// Returns a function that starts SCRAM logins for any user, with the password in
/// REDELIVER_SCRAM_PASSWORD. The function is empty if that variable is not set, or if `use_openssl`
/// has not been called. The server needs the password, because SCRAM makes it prove to the client
/// that it knows it.
model::kafka::wire::StartLogin scram_from_environment();

}  // namespace redeliver::bridge
