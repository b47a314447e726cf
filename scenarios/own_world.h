#pragma once

// Where programs include it, installed or as a part of their project.
#include "scenarios/released/own_world.h"
