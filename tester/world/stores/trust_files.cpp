#include "tester/world/stores/trust_files.h"

#include <glob.h>

#include <cstdlib>
#include <filesystem>
#include <set>
#include <span>
#include <sstream>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace redeliver::tester {
namespace {

std::string variable_or_empty(const char* name) {
    const char* const value = std::getenv(name);
    return value == nullptr ? "" : value;
}

/// The folders above each `bin` that a command or PATH names, such as a virtual environment.
std::set<std::string> installation_prefixes(const std::vector<std::string>& words) {
    std::set<std::string> prefixes = {"/usr",
                                      "/usr/local",
                                      "venv",
                                      ".venv",
                                      variable_or_empty("VIRTUAL_ENV"),
                                      variable_or_empty("HOME") + "/.local"};
    std::string text = fmt::format("{} {}", fmt::join(words, " "), variable_or_empty("PATH"));
    for (char& c : text)
        if (std::string_view(":='\";(").contains(c)) c = ' ';
    std::istringstream parts(text);
    for (std::string part; parts >> part;)
        if (const std::size_t at = part.rfind("/bin"); at != std::string::npos)
            prefixes.insert(part.substr(0, at));
    for (const std::string& word : words)
        if (const std::size_t at = word.rfind("/bin/"); at != std::string::npos)
            prefixes.insert(word.substr(0, at));
    return prefixes;
}

/// The system's lists of CAs, and those that packages such as certifi and Stripe's SDKs carry.
std::set<std::string> ca_bundles(const std::vector<std::string>& words) {
    std::vector<std::string> patterns = {"/etc/ssl/certs/ca-certificates.crt", "/etc/ssl/cert.pem",
                                         "/etc/pki/tls/certs/ca-bundle.crt"};
    std::vector<std::string> packages = {"/var/lib/gems/*/gems/*/lib",
                                         "vendor/bundle/ruby/*/gems/*/lib", "vendor/*/*"};
    for (const std::string& root : installation_prefixes(words)) {
        packages.push_back(root + "/lib/python3*/*-packages/*");
        packages.push_back(root + "/lib/ruby/gems/*/gems/*/lib");
    }
    for (const std::string& package : packages)
        for (const char* const file : {"/cacert.pem", "/data/ca-certificates.crt"})
            patterns.push_back(package + file);
    std::set<std::string> files;
    for (const std::string& pattern : patterns) {
        ::glob_t found{};
        if (::glob(pattern.c_str(), 0, nullptr, &found) == 0)
            for (const char* const path : std::span(found.gl_pathv, found.gl_pathc)) {
                std::error_code error;
                if (const auto file = std::filesystem::canonical(path, error); !error)
                    files.insert(file);
            }
        ::globfree(&found);
    }
    return files;
}

}  // namespace

TrustFiles::TrustFiles(const bridge::CertificateAuthority& authority, const PrivateFolder& folder,
                       const std::vector<std::string>& words,
                       const std::vector<std::string>& ca_files)
    : pem_(folder.write("ca.pem", authority.pem())),
      java_store_(folder.write("ca.jks", authority.java_trust_store())) {
    for (const std::string& bundle : ca_bundles(words)) mounts_.push_back({pem_, bundle});
    for (const std::string& file : ca_files)
        mounts_.push_back({file.ends_with(".jks") ? java_store_ : pem_, file});
}

void TrustFiles::apply_to(Child::Command& command) const {
    for (const char* const name : {"REDELIVER_CA_FILE", "SSL_CERT_FILE", "REQUESTS_CA_BUNDLE",
                                   "CURL_CA_BUNDLE", "NODE_EXTRA_CA_CERTS", "AWS_CA_BUNDLE",
                                   "GRPC_DEFAULT_SSL_ROOTS_FILE_PATH", "PGSSLROOTCERT"})
        command.environment[name] = pem_;
    command.environment["JAVA_TOOL_OPTIONS"] = fmt::format(
        "{} '-Djavax.net.ssl.trustStore={}' -Djavax.net.ssl.trustStorePassword=changeit",
        variable_or_empty("JAVA_TOOL_OPTIONS"), java_store_);
    if (command.fence) command.mounts.insert(command.mounts.end(), mounts_.begin(), mounts_.end());
}

}  // namespace redeliver::tester
