#pragma once

// Everything that a program with a system of its own needs: `#include <redeliver/redeliver.h>`.
#include "cli/own/check.h"
#include "cli/own/main.h"
#include "scenarios/own/database.h"
#include "scenarios/own/kafka.h"
#include "scenarios/own/redis.h"
#include "scenarios/own/server.h"
#include "scenarios/own/system.h"
