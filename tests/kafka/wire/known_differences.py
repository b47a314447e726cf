"""Where our broker answers in a different way than Kafka, and why. Any other difference fails the test."""

from __future__ import annotations

import re
from dataclasses import dataclass

from comparison import Difference


@dataclass(frozen=True)
class Known:
    """`api` and `label` must match as a whole, and `field` at the end of the path. All are patterns."""

    api: str
    label: str
    field: str
    reason: str

    def covers(self, difference: Difference) -> bool:
        return bool(
            re.fullmatch(self.api, difference.api)
            and re.fullmatch(self.label, difference.label)
            and re.fullmatch(rf"(.*\.)?({self.field})", difference.field)
        )


ANY = ".*"
KNOWN = [
    Known("ApiVersions", ANY, "ApiKeys|.*Features.*", "We serve fewer requests, and have no feature flags."),
    Known("SaslAuthenticate", "wrong password|after authentication", "ErrorCode", "Any login is accepted."),
    Known(
        "DescribeCluster", "with authorized operations", "ClusterAuthorizedOperations", "There are no ACLs."
    ),
    Known("Metadata", "creating a topic", "ErrorCode|Partitions|TopicId", "A new topic is ready at once."),
    Known("CreateTopics", "three replicas", ANY, "Production settings must work on one node."),
    Known("CreateTopics", "unknown setting", ANY, "Settings are stored without a list of valid names."),
    Known("CreateTopics", ANY, "Configs", "The response does not list the settings of the topic."),
    Known("CreateTopics", "only validated|defaults|assigned", "TopicId", "A validated topic gets no id."),
    Known("DescribeConfigs", ANY, "ReadOnly|ConfigType", "Settings have only a name, a value and a source."),
    Known("Produce", "duplicate.*", "LogAppendTimeMs", "Kafka returns the create time of the original here."),
    Known("Fetch", "asking for a session", "SessionId", "There are no fetch sessions."),
    Known("OffsetFetch", "with a leader epoch", "CommittedLeaderEpoch", "The leader epoch is not stored."),
    Known("ConsumerGroupHeartbeat", "regular expression", ANY, "The broker evaluates no patterns."),
    Known(
        "ConsumerGroupDescribe",
        "reconciling",
        r"TargetAssignment\..*",
        "The assignment is shown as the target.",
    ),
]
