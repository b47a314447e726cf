#pragma once

// What you need to write a broker or a store for a redeliver::System: `#include
// <redeliver/part.h>`.
#include "model/actor_steps.h"
#include "model/part.h"
#include "scenarios/own/system.h"
#include "sim/inbox.h"
#include "sim/ticket.h"
#include "sim/world.h"
