#include "tester/verdict/endings/repeatable_mails.h"

#include <algorithm>
#include <set>

namespace redeliver::tester {
namespace {

using MailRules = std::set<std::pair<std::size_t, Rule>>;

/// Only a write of its sender can keep a mail from being sent again, and only if that sender runs.
void add_mails_at(std::size_t position, const PlannedFault& fault, const Record& record,
                  const std::vector<WritingStep>& steps, MailRules& mails) {
    // A deployment holds the step while other services go on, so its mail is sent after their
    // steps.
    while (fault.fault == Fault::deployment && position < record.steps.size() &&
           record.steps[position].service != fault.at.service)
        ++position;
    const bool hits_all = fault.fault == Fault::short_outage || fault.fault == Fault::long_outage;
    std::map<std::string, std::optional<std::size_t>> last_writes;
    for (const WritingStep& each : steps)
        if (each.position <= position) last_writes[each.service] = each.mail;
    for (const auto& [service, mail] : last_writes)
        if (mail && (hits_all || service == fault.at.service))
            mails.emplace(*mail, Rule::unrecorded_mail);
    // The database goes down after the job was fetched, so the mail cannot be recorded either.
    for (const WritingStep& each : steps)
        if (hits_all && each.mail && each.position == position + 1 &&
            each.service == fault.at.service && !record.steps.at(position).repeats(fault.at))
            mails.emplace(*each.mail, Rule::unrecorded_mail);
    if (fault.fault != Fault::second_replica && fault.fault != Fault::slow_work) return;
    const auto next = std::ranges::find_if(steps, [&](const WritingStep& each) {
        return each.position > position && each.mail && each.service == fault.at.service;
    });
    if (next != steps.end()) mails.emplace(next->mail.value(), Rule::stalled_mail);
}

}  // namespace

std::multimap<std::size_t, Rule> repeatable_mails(const TrialPlan& plan, const Record& record,
                                                  const TrialWrites& writes) {
    MailRules mails;
    for (const PlannedFault& fault : faults_of(plan))
        for (const std::size_t position : record.fault_positions)
            if (fault.fault != Fault::requests_overlap &&
                record.steps.at(position - 1).repeats(fault.at))
                add_mails_at(position, fault, record, writes.writing_steps, mails);
    return {mails.begin(), mails.end()};
}

}  // namespace redeliver::tester
