#pragma once

// The main header for testing your own redeliver::System. Include it as <redeliver/redeliver.h>.
#include "cli/own/check.h"
#include "cli/own/main.h"
#include "scenarios/own/database.h"
#include "scenarios/own/kafka.h"
#include "scenarios/own/redis.h"
#include "scenarios/own/server.h"
#include "scenarios/own/system.h"
