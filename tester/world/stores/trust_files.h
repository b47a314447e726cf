#pragma once

#include <string>
#include <vector>

#include "bridge/cryptography.h"
#include "tester/world/process/child.h"
#include "tester/world/process/private_folder.h"

namespace redeliver::tester {

/// Makes programs trust a CA, without a change to any of the user's files.
class TrustFiles {
public:
    /// `words` are those of the programs' commands, and show where their packages are. `ca_files`
    /// are more files in which the programs must find the CA. Throws NotTestable.
    TrustFiles(const bridge::CertificateAuthority& authority, const PrivateFolder& folder,
               const std::vector<std::string>& words, const std::vector<std::string>& ca_files);

    /// Without a fence, the command gets only variables.
    void apply_to(Child::Command& command) const;

private:
    std::string pem_;
    std::string java_store_;
    std::vector<Mount> mounts_;
};

}  // namespace redeliver::tester
