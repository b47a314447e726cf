#pragma once

#include <vector>

#include "tester/campaign/confirming/campaign.h"

namespace redeliver::tester {

/// The first confirmed finding of each window. A campaign confirms some on copies that become part
/// of its result only at its end, so a result from before that needs these too.
class ConfirmedFindings {
public:
    /// The campaign must outlive this object.
    explicit ConfirmedFindings(const CampaignResult& campaign) : campaign_(campaign) {}

    /// Returns false if its window has a finding already.
    bool add(const Finding& finding);
    const std::vector<Finding>& all() const { return findings_; }
    /// Adds those whose windows have no confirmed finding among `findings`.
    void add_to(std::vector<Finding>& findings) const;

private:
    using Position = std::vector<Finding>::iterator;
    Position find_same_window(const Finding& finding, std::vector<Finding>& others) const;

    const CampaignResult& campaign_;
    std::vector<Finding> findings_;
};

}  // namespace redeliver::tester
