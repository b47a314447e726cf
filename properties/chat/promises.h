#pragma once

#include <tuple>

#include "properties/chat/exactly_one_reply.h"
#include "properties/chat/known_runs.h"
#include "properties/chat/no_acknowledgement_before_effect.h"
#include "properties/chat/no_run_lost.h"
#include "properties/chat/no_user_gives_up.h"
#include "properties/chat/nothing_healthy_is_dead_lettered.h"
#include "properties/chat/one_run_per_intention.h"
#include "properties/chat/pending_list_drains.h"
#include "properties/chat/poison_is_isolated.h"
#include "properties/chat/poison_work_is_bounded.h"
#include "properties/chat/replies_keep_session_order.h"
#include "properties/chat/stream_growth_is_bounded.h"
#include "properties/chat/work_is_executed_once.h"
#include "properties/chat/work_never_overlaps.h"

namespace redeliver::properties {

/// All promises of the chat system. The four main ones come first.
using Promises = std::tuple<ExactlyOneReply, NoRunLost, PoisonIsIsolated, RepliesKeepSessionOrder,
                            NothingHealthyIsDeadLettered, WorkIsExecutedOnce, WorkNeverOverlaps,
                            PendingListDrains, StreamGrowthIsBounded, NoAcknowledgementBeforeEffect,
                            OneRunPerIntention, AnsweredRunsExist, PublishedRunsExist,
                            NoUserGivesUp, PoisonWorkIsBounded>;

}  // namespace redeliver::properties
