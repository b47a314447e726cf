#pragma once

// Everything you need to write your own broker or store for a redeliver::System.
// Include it as <redeliver/part.h>.
#include "model/actor_steps.h"
#include "model/part.h"
#include "scenarios/own/system.h"
#include "sim/inbox.h"
#include "sim/ticket.h"
#include "sim/world.h"
