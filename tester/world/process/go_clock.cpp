#include "tester/world/process/go_clock.h"

#include <elf.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <cstring>
#include <string>
#include <string_view>
#include <thread>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "tester/world/process/process_tree.h"

namespace redeliver::tester {
namespace {

#if defined(__x86_64__)
constexpr bool is_supported = true;
#else
constexpr bool is_supported = false;
#endif

/// clock_gettime(edi, rsi). The offsets of the wall clock and the monotonic one follow at byte 64.
constexpr std::array<std::uint8_t, 64> replacement = {
    0xb8, 0xe4, 0x00, 0x00, 0x00,              //       mov  eax, SYS_clock_gettime
    0x0f, 0x05,                                //       syscall
    0x85, 0xc0,                                //       test eax, eax
    0x75, 0x29,                                //       jnz  done
    0x83, 0xff, 0x01,                          //       cmp  edi, CLOCK_MONOTONIC
    0x77, 0x24,                                //       ja   done
    0x89, 0xff,                                //       mov  edi, edi
    0x48, 0x8d, 0x05, 0x27, 0x00, 0x00, 0x00,  //       lea  rax, [offsets]
    0x48, 0x8b, 0x04, 0xf8,                    //       mov  rax, [rax + 8 * rdi]
    0x48, 0x03, 0x46, 0x08,                    //       add  rax, [rsi + tv_nsec]
    0x31, 0xd2,                                //       xor  edx, edx
    0xb9, 0x00, 0xca, 0x9a, 0x3b,              //       mov  ecx, 1000000000
    0x48, 0xf7, 0xf1,                          //       div  rcx
    0x48, 0x01, 0x06,                          //       add  [rsi + tv_sec], rax
    0x48, 0x89, 0x56, 0x08,                    //       mov  [rsi + tv_nsec], rdx
    0x31, 0xc0,                                //       xor  eax, eax
    0xc3,                                      // done: ret
};
using Offsets = std::array<std::int64_t, 2>;

template <typename T>
bool read_at(const Descriptor& file, std::uint64_t at, T* data, std::size_t count = 1) {
    return std::cmp_equal(::pread(file.get(), data, sizeof(T) * count, static_cast<::off_t>(at)),
                          sizeof(T) * count);
}

template <typename T>
bool write_at(const Descriptor& file, std::uint64_t at, const T& data) {
    return std::cmp_equal(::pwrite(file.get(), &data, sizeof data, static_cast<::off_t>(at)),
                          sizeof data);
}

/// An ELF image that starts at `base` in a file or in a process's memory.
struct Image {
    const Descriptor& file;
    std::uint64_t base = 0;
    Elf64_Ehdr header = {};
    /// Empty if it is no 64-bit ELF image.
    std::vector<Elf64_Shdr> sections = {};

    Image(const Descriptor& source, std::uint64_t start) : file(source), base(start) {
        if (!read_at(file, base, &header) || std::memcmp(header.e_ident, ELFMAG, SELFMAG) != 0 ||
            header.e_ident[EI_CLASS] != ELFCLASS64)
            return;
        sections.resize(header.e_shnum);
        if (!read_at(file, base + header.e_shoff, sections.data(), sections.size()))
            sections.clear();
    }

    std::string content(std::size_t section) const {
        constexpr std::size_t longest = 65'536;
        if (section >= sections.size() || sections[section].sh_size > longest) return {};
        std::string bytes(sections[section].sh_size, 0);
        if (!read_at(file, base + sections[section].sh_offset, bytes.data(), bytes.size()))
            return {};
        return bytes;
    }

    /// 0 if there is no such symbol.
    std::uint64_t address_of(std::string_view name) const {
        const auto table =
            std::ranges::find(sections, Elf64_Word{SHT_DYNSYM}, &Elf64_Shdr::sh_type);
        if (table == sections.end()) return 0;
        const std::string names = content(table->sh_link);
        for (std::uint64_t at = 0; at < table->sh_size; at += sizeof(Elf64_Sym)) {
            Elf64_Sym symbol{};
            if (!read_at(file, base + table->sh_offset + at, &symbol)) return 0;
            if (symbol.st_name < names.size() && &names[symbol.st_name] == name)
                return base + symbol.st_value;
        }
        return 0;
    }
};

/// Writes a jump at `entry`, at a moment when no thread is in the middle of those bytes.
bool redirect(pid_t process, const Descriptor& memory, std::uint64_t entry, std::uint64_t target) {
    std::array<std::uint8_t, 5> jump = {0xe9};
    const auto distance = static_cast<std::int32_t>(target - (entry + jump.size()));
    std::memcpy(&jump[1], &distance, sizeof distance);
    const auto is_within = [&](std::uint64_t at) { return at > entry && at < entry + jump.size(); };
    bool is_written = false;
    ::kill(process, SIGSTOP);
    constexpr int attempts = 5000;
    for (int i = 0; i < attempts; ++i) {
        const auto positions = instructions_of_stopped(process);
        if (positions && std::ranges::none_of(*positions, is_within)) {
            is_written = write_at(memory, entry, jump);
            break;
        }
        if (positions) ::kill(process, SIGCONT);
        std::this_thread::sleep_for(std::chrono::microseconds{500});
        if (positions) ::kill(process, SIGSTOP);
    }
    ::kill(process, SIGCONT);
    return is_written;
}

}  // namespace

bool is_go_program(pid_t process) {
    const Descriptor file(
        ::open(fmt::format("/proc/{}/exe", process).c_str(), O_RDONLY | O_CLOEXEC));
    const Image program(file, 0);
    return program.content(program.header.e_shstrndx).contains(".go.buildinfo");
}

GoClock::GoClock(pid_t process, Descriptor memory, std::uintptr_t offsets, Duration ahead)
    : process_(process), memory_(std::move(memory)), offsets_(offsets), ahead_at_start_(ahead) {}

std::optional<GoClock> GoClock::install(pid_t process, Duration ahead) {
    const auto vdso = is_supported ? mapping_of(process, "[vdso]") : std::nullopt;
    if (!vdso) return {};
    Descriptor memory(::open(fmt::format("/proc/{}/mem", process).c_str(), O_RDWR | O_CLOEXEC));
    const std::uint64_t entry = Image(memory, vdso->begin).address_of("__vdso_clock_gettime");

    // The new code goes into the padding at the end of the vDSO's last page.
    std::array<std::uint8_t, 2 * replacement.size()> padding{};
    const std::uint64_t code = vdso->end - padding.size();
    const std::uint64_t offsets = code + replacement.size();
    if (entry <= vdso->begin || entry >= code || !read_at(memory, code, &padding) ||
        padding != decltype(padding){} || !write_at(memory, code, replacement) ||
        !write_at(memory, offsets, Offsets{ahead.count(), 0}) ||
        !redirect(process, memory, entry, code))
        return {};
    return GoClock(process, std::move(memory), offsets, ahead);
}

void GoClock::set_ahead(Duration ahead) const {
    write_at(memory_, offsets_, Offsets{ahead.count(), (ahead - ahead_at_start_).count()});
}

void GoClock::wake() const {
    // Reading fails once the process has ended, so no signal goes to another one with its id.
    if (Offsets offsets{}; !read_at(memory_, offsets_, &offsets)) return;
    // Go uses this signal itself. An interrupted wait works out its timeout again.
    update_threads();
    for (const auto& [thread, file] : threads_)
        if (!system_call_of(thread).waits_for_family()) ::tgkill(process_, thread, SIGURG);
    // A thread that has just ended may have been replaced.
    if (has_ended_thread_ && !threads_.empty()) {
        list_threads();
        for (const auto& [thread, file] : threads_) ::tgkill(process_, thread, SIGURG);
    }
}

std::optional<GoClock::Duration> GoClock::next_deadline() const {
    if (threads_.contains(last_poller_))
        if (const auto timeout = epoll_timeout_of(last_poller_)) return timeout;
    update_threads();
    for (const auto& [thread, file] : threads_)
        if (const auto timeout = epoll_timeout_of(thread)) {
            last_poller_ = thread;
            return timeout;
        }
    // No thread waits for the timers while one of them has just fired.
    return is_working() ? std::optional(Duration::zero()) : std::nullopt;
}

bool GoClock::is_working() const {
    // The scheduler pauses for 3 microseconds. The runtime's monitor sleeps for at least 20.
    constexpr long shortest_sleep_ns = 20'000;
    update_threads();
    return std::ranges::any_of(threads_, [&](const auto& thread) {
        const SystemCall call = system_call_of(thread.first);
        ::timespec length{};
        return call.is_running ||
               (call.number == SYS_nanosleep && read_at(memory_, call.arguments[0], &length) &&
                length.tv_sec == 0 && length.tv_nsec < shortest_sleep_ns);
    });
}

void GoClock::update_threads() const {
    // The folder has a link for each thread, besides its own two.
    struct ::stat folder = {};
    if (has_ended_thread_ || ::stat(fmt::format("/proc/{}/task", process_).c_str(), &folder) != 0 ||
        folder.st_nlink != threads_.size() + 2)
        list_threads();
}

void GoClock::list_threads() const {
    has_ended_thread_ = false;
    std::map<pid_t, Descriptor> before = std::exchange(threads_, {});
    for (const pid_t thread : thread_ids_of(process_)) {
        Descriptor& file = threads_[thread] = std::move(before[thread]);
        if (!file.is_open())
            file =
                Descriptor(::open(fmt::format("/proc/{}/task/{}/syscall", process_, thread).c_str(),
                                  O_RDONLY | O_CLOEXEC));
    }
}

SystemCall GoClock::system_call_of(pid_t thread) const {
    std::array<char, 256> line{};
    has_ended_thread_ |= ::pread(threads_.at(thread).get(), line.data(), line.size() - 1, 0) <= 0;
    return SystemCall(line.data());
}

std::optional<GoClock::Duration> GoClock::epoll_timeout_of(pid_t thread) const {
    const SystemCall call = system_call_of(thread);
    if (call.number != SYS_epoll_pwait || !call.may_time_out()) return {};
    return std::chrono::milliseconds{static_cast<int>(call.arguments[3])};
}

}  // namespace redeliver::tester
