#include "tester/world/sources/source_lines.h"

#include <fnmatch.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <fstream>
#include <optional>
#include <sstream>

namespace redeliver::tester {
namespace {

namespace fs = std::filesystem;

/// The frames of a stack that are in the user's files, innermost first.
using Chain = std::vector<std::pair<std::string, std::uint32_t>>;

struct Origin {
    Chain chain;
    std::set<std::string> libraries;
    /// The innermost frame of a package that is no mere client, and the path of its file.
    SourceLine sender = {};
    std::string sender_path = {};
};

bool has_text(std::string_view text, std::string_view part) { return text.contains(part); }

/// Those that call the user's code. A client, which the user's code calls, is none.
void add_libraries(std::string_view frame, std::set<std::string>& libraries) {
    static constexpr auto known = std::to_array<std::pair<std::string_view, std::string_view>>(
        {{"-packages/celery/", "Celery"},
         {"-packages/rq/", "RQ"},
         {"-packages/dramatiq/", "Dramatiq"},
         {"-packages/huey/", "Huey"},
         {"-packages/arq/", "arq"},
         {"-packages/saq/", "SAQ"},
         {"-packages/taskiq", "Taskiq"},
         {"-packages/faststream/", "FastStream"},
         {"-packages/procrastinate/", "Procrastinate"},
         {"node_modules/bullmq/", "BullMQ"},
         {"node_modules/bee-queue/", "Bee-Queue"},
         {"node_modules/pg-boss/", "pg-boss"},
         {"node_modules/graphile-worker/", "graphile-worker"},
         {"/gems/sidekiq-", "Sidekiq"},
         {"org.springframework.data.redis.stream.", "Spring Data Redis"},
         {"org.springframework.kafka.listener.", "Spring Kafka"},
         {"org.springframework.amqp.rabbit.listener.", "Spring AMQP"}});
    for (const auto& [part, name] : known)
        if (has_text(frame, part)) libraries.emplace(name);
}

/// Drivers, ORMs and event loops send only what their callers ask for.
bool is_client(std::string_view package) {
    static constexpr std::array prefixes = {
        "aio",          "amqp",       "anyio",           "asgiref",       "asyncpg",
        "billiard",     "boto",       "confluent_kafka", "django/db",     "django/core",
        "django/utils", "eventlet",   "gevent",          "httpcore",      "httpx",
        "kafka/",       "kombu",      "mysql",           "opentelemetry", "pika",
        "psycopg",      "pymongo",    "pymysql",         "redis/",        "requests",
        "sentry_sdk",   "sqlalchemy", "urllib3",         "vine"};
    return std::ranges::any_of(prefixes,
                               [&](const char* each) { return package.starts_with(each); });
}

/// Nothing for a client or the standard library. Only Python's stacks are whole enough to trust a
/// package that is no known job library.
std::optional<SourceLine> sender_at(const std::string& path, std::uint32_t line) {
    std::set<std::string> known;
    add_libraries(path, known);
    for (const std::string_view folder : {"-packages/", "node_modules/", "/gems/"}) {
        const std::size_t at = path.rfind(folder);
        if (at == std::string::npos) continue;
        const std::string file = path.substr(at + folder.size());
        if (known.empty() && (!file.ends_with(".py") || is_client(file))) return {};
        return SourceLine{
            .line = line,
            .library = known.empty() ? file.substr(0, file.find_first_of("/.")) : *known.begin(),
            .library_file = file};
    }
    return {};
}

/// A launcher such as `bin/celery` has no extension.
bool is_script_file(const std::string& path) {
    static const std::set<std::string> extensions = {".py", ".rb",  ".js",  ".mjs", ".cjs",
                                                     ".ts", ".mts", ".cts", ".jsx", ".tsx"};
    return extensions.contains(fs::path(path).extension());
}

/// Whether the path leads through a folder that a runtime or its package manager fills.
bool is_in_library_folder(const fs::path& path) {
    // Each pattern is a folder with its parent.
    static constexpr std::array patterns = {
        "*/site-packages",   "*/dist-packages", "*/node_modules",
        "lib*/python[0-9]*", "gems/*-[0-9]*",   "bundler/gems",
        "ruby/[0-9].[0-9]*", "ruby/site_ruby",  "ruby/vendor_ruby"};
    for (fs::path folder = path.parent_path(); folder.has_filename();
         folder = folder.parent_path()) {
        const std::string end =
            folder.parent_path().filename().string() + "/" + folder.filename().string();
        for (const char* const pattern : patterns)
            if (::fnmatch(pattern, end.c_str(), 0) == 0) return true;
    }
    return false;
}

/// The files that pip has installed into this folder, as with `--target`, by their paths from
/// there.
std::set<std::string> files_from_pip(const fs::path& folder) {
    std::set<std::string> files;
    std::error_code error;
    for (fs::directory_iterator entry(folder, error); !error && entry != end(entry);
         entry.increment(error)) {
        if (entry->path().extension() != ".dist-info") continue;
        std::ifstream record(entry->path() / "RECORD");
        for (std::string line; std::getline(record, line);)
            files.insert(line.substr(0, line.find(',')));
    }
    return files;
}

std::uint32_t number_after(std::string_view text, std::size_t colon) {
    std::uint32_t number = 0;
    std::from_chars(text.data() + colon + 1, text.data() + text.size(), number);
    return number;
}

/// A task of an executor runs inside a future too, and does not wait for one.
bool waits_for_future(std::string_view stack) {
    return has_text(stack, "Future.get(") || has_text(stack, "Future.join(") ||
           has_text(stack, "FutureRecordMetadata.get(");
}

class StackReader {
public:
    explicit StackReader(fs::path project) : project_(std::move(project)) {}

    Origin origin_of(const std::string& stack) {
        Origin origin;
        std::vector<Origin> threads;
        std::istringstream frames(stack);
        for (std::string frame; std::getline(frames, frame, '\t');) {
            const std::size_t colon = frame.rfind(':');
            if (frame.starts_with('[')) {
                if (threads.empty() || waits_for_future(frame))
                    threads.push_back(java_thread(frame));
                continue;
            }
            if (colon == std::string::npos) continue;
            const std::string path = frame.substr(0, colon);
            // What lies below an event loop has started the loop, and not this task.
            if (path.ends_with("/asyncio/events.py") || path.ends_with("/asyncio/runners.py"))
                break;
            if (!library_paths_.contains(path)) library_paths_[path] = library_path(path);
            if (const std::string& library = library_paths_[path]; !library.empty()) {
                add_libraries(library, origin.libraries);
                const auto sender = sender_at(library, number_after(frame, colon));
                if (!sender || !origin.sender.library.empty()) continue;
                origin.sender = *sender;
                origin.sender_path = path;
            } else if (is_script_file(path)) {
                origin.chain.emplace_back(path, number_after(frame, colon));
            }
        }
        if (threads.empty()) return origin;
        // The writer comes first. If it only serves others, a single one must be waiting for it.
        const auto is_caller = [](const Origin& each) {
            return !each.chain.empty() || !each.libraries.empty();
        };
        if (is_caller(threads.front())) return threads.front();
        const auto has_own_code = [](const Origin& each) { return !each.chain.empty(); };
        if (std::ranges::count_if(threads, has_own_code) == 1)
            return *std::ranges::find_if(threads, has_own_code);
        return std::ranges::count_if(threads, is_caller) == 1
                   ? *std::ranges::find_if(threads, is_caller)
                   : Origin();
    }

private:
    /// Where the file would be if it were installed in the default way. Empty for the user's own.
    std::string library_path(const std::string& file) {
        const fs::path path = (project_ / file).lexically_normal();
        // The folders above the project say nothing about a file inside it.
        const fs::path inside = path.lexically_relative(project_);
        if (is_in_library_folder(inside.empty() || *inside.begin() == ".." ? path : inside))
            return path;
        if (path.extension() != ".py") return "";
        for (fs::path folder = path.parent_path(); folder.has_filename();
             folder = folder.parent_path()) {
            if (!pip_files_.contains(folder)) pip_files_[folder] = files_from_pip(folder);
            if (const std::string name = path.lexically_relative(folder);
                pip_files_[folder].contains(name))
                return "site-packages/" + name;
        }
        return "";
    }

    /// `[app//shop.Billing.charge(Billing.java:41), …]`
    Origin java_thread(const std::string& stack) {
        Origin origin;
        std::istringstream frames(stack.substr(1));
        for (std::string frame; std::getline(frames >> std::ws, frame, ',');) {
            add_libraries(frame, origin.libraries);
            // Hibernate sends the user's changes at the commit, after the user's method has
            // returned.
            std::string& sender = origin.sender.library;
            if (sender.empty() && has_text(frame, "org.hibernate.")) sender = "Hibernate";
            if (sender.empty() && !origin.libraries.empty()) sender = *origin.libraries.begin();
            const std::size_t open = frame.find('(');
            const std::size_t colon = frame.find(':', open);
            if (colon == std::string::npos) continue;
            std::string package = frame.substr(0, open);
            package.erase(0, package.rfind('/') + 1);
            for (int i = 0; i < 2; ++i)
                package.resize(package.rfind('.') == std::string::npos ? 0 : package.rfind('.'));
            std::ranges::replace(package, '.', '/');
            if (const auto file = java_file(package, frame.substr(open + 1, colon - open - 1)))
                origin.chain.emplace_back(*file, number_after(frame, colon));
        }
        return origin;
    }

    /// A class is the user's if the project has exactly one source file for it.
    std::optional<std::string> java_file(const std::string& package, const std::string& name) {
        if (!files_) list_files();
        const std::string end = (package.empty() ? "" : "/" + package) + "/" + name;
        std::optional<std::string> found;
        for (auto [each, last] = files_.value().equal_range(name); each != last; ++each) {
            if (!each->second.ends_with(end)) continue;
            if (found) return {};
            found = each->second;
        }
        return found;
    }

    void list_files() {
        constexpr int most_entries = 200'000;
        files_.emplace();
        std::error_code error;
        fs::recursive_directory_iterator entry(
            project_, fs::directory_options::skip_permission_denied, error);
        for (int i = 0; i < most_entries && !error && entry != end(entry);
             ++i, entry.increment(error)) {
            const std::string name = entry->path().filename();
            if (name.starts_with('.') || name == "node_modules" || name == "target")
                entry.disable_recursion_pending();
            files_.value().emplace(name, entry->path());
        }
    }

    fs::path project_;
    std::map<std::string, std::string> library_paths_;
    std::map<fs::path, std::set<std::string>> pip_files_;
    std::optional<std::multimap<std::string, std::string>> files_;
};

/// A call that is spread over lines goes on until its brackets are closed.
std::string statement_at(const fs::path& path, std::uint32_t number) {
    constexpr std::size_t enough = 200;
    std::ifstream file(path);
    std::string line;
    for (std::uint32_t i = 1; i < number; ++i) std::getline(file, line);
    std::string code;
    while (code.size() < enough && std::getline(file >> std::ws, line)) {
        line.erase(line.find_last_not_of(" \t\r") + 1);
        code += (code.empty() || code.ends_with('(') || line.starts_with(')') ? "" : " ") + line;
        if (std::ranges::count(code, '(') <= std::ranges::count(code, ')')) break;
    }
    return code.substr(0, enough);
}

/// A helper that sends several kinds of step says less than the line that calls it.
std::size_t telling_frame(const Step& step, const std::map<Step, Origin>& origins) {
    const Chain& chain = origins.at(step).chain;
    std::size_t depth = 0;
    for (const auto& [other, origin] : origins) {
        const auto [own, theirs] = std::ranges::mismatch(chain, origin.chain);
        if (other.command != step.command && own != chain.end() && theirs != origin.chain.end())
            depth = std::max(depth, static_cast<std::size_t>(own - chain.begin()));
    }
    return depth;
}

}  // namespace

Sources sources_of(const Record& record, const fs::path& project) {
    StackReader reader(project);
    Sources sources;
    std::map<Step, Origin> origins;
    // The line that starts a library is on the stack of all that the library sends, such as its
    // polls.
    std::set<Chain> entries;
    for (const std::string& stack : record.poll_stacks)
        entries.insert(reader.origin_of(stack).chain);
    for (const auto& [step, stacks] : record.stacks) {
        std::set<Chain> chains;
        Origin origin;
        for (const std::string& stack : stacks) {
            Origin each = reader.origin_of(stack);
            chains.insert(origin.chain = each.chain);
            origin.libraries.merge(each.libraries);
            if (each.sender.library.empty()) continue;
            origin.sender = each.sender;
            origin.sender_path = each.sender_path;
        }
        sources.libraries[step.service].insert(origin.libraries.begin(), origin.libraries.end());
        // Several lines have written to the connection since its last request.
        if (chains.size() != 1) continue;
        if (record.traits.at(step).is_fetch) entries.insert(origin.chain);
        origins.emplace(step, std::move(origin));
    }
    for (const auto& [step, origin] : origins) {
        const Chain& chain = origin.chain;
        const auto is_called_from_here = [&](const auto& other) {
            const Chain& longer = other.second.chain;
            return longer.size() > chain.size() &&
                   std::equal(chain.rbegin(), chain.rend(), longer.rbegin());
        };
        const bool is_own_fetch = record.traits.at(step).is_fetch && origin.libraries.empty();
        const bool is_entry = !chain.empty() && ((entries.contains(chain) && !is_own_fetch) ||
                                                 std::ranges::any_of(origins, is_called_from_here));
        if (chain.empty() || is_entry) {
            if (origin.sender.library.empty()) continue;
            SourceLine& line = sources.lines[step] = origin.sender;
            if (line.line > 0) line.code = statement_at(project / origin.sender_path, line.line);
            continue;
        }
        const auto& [file, line] = chain.at(telling_frame(step, origins));
        const fs::path path = (project / file).lexically_normal();
        const fs::path inside = path.lexically_relative(project);
        sources.lines[step] = {inside.empty() || *inside.begin() == ".." ? path : inside, line,
                               statement_at(path, line)};
    }
    return sources;
}

}  // namespace redeliver::tester
