// Logs the call stack behind each write to a TCP socket, in Python, Ruby and the JVM. It is
// preloaded only in processes that never get a fault. `stack_log.h` describes the format.
//
// The runtimes' functions are looked up by name, so that no header of theirs is needed.

#include <dlfcn.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <sched.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cstring>

namespace {

constexpr int most_frames = 200;

/// One line of the log. It is too large for the stack of a thread.
struct Line {
    std::array<char, 262'144> bytes;
    std::size_t size;

    void add(const char* text) {
        for (; *text != 0 && size + 2 < bytes.size(); ++text)
            bytes[size++] = *text == '\n' ? ' ' : *text;
    }
    void add(int number) {
        std::array<char, 16> digits{};
        std::snprintf(digits.data(), digits.size(), "%d", number);
        add(digits.data());
    }
    void add_frame(const char* file, int number) {
        add("\t");
        add(file);
        add(":");
        add(number);
    }
};

template <class Result, class... Arguments>
Result call(const char* name, Arguments... arguments) {
    return reinterpret_cast<Result (*)(Arguments...)>(::dlsym(RTLD_DEFAULT, name))(arguments...);
}

bool has_symbol(const char* name) { return ::dlsym(RTLD_DEFAULT, name) != nullptr; }

void add_python_stack(Line& line) {
    if (!has_symbol("PyFrame_GetCode") || call<void*>("PyGILState_GetThisThreadState") == nullptr)
        return;
    const int state = call<int>("PyGILState_Ensure");
    void* frame = call<void*>("PyEval_GetFrame");
    call<void>("Py_IncRef", frame);
    for (int depth = 0; frame != nullptr && depth < most_frames; ++depth) {
        void* const code = call<void*>("PyFrame_GetCode", frame);
        void* const file = call<void*>("PyObject_GetAttrString", code, "co_filename");
        if (const char* const name =
                file == nullptr ? nullptr : call<const char*>("PyUnicode_AsUTF8", file))
            line.add_frame(name, call<int>("PyFrame_GetLineNumber", frame));
        void* const caller = call<void*>("PyFrame_GetBack", frame);
        for (void* const object : {file, code, frame}) call<void>("Py_DecRef", object);
        frame = caller;
    }
    call<void>("Py_DecRef", frame);
    call<void>("PyGILState_Release", state);
}

/// These functions are made for profilers, so they need no lock.
void add_ruby_stack(Line& line) {
    if (!has_symbol("rb_profile_frames") || call<int>("ruby_native_thread_p") == 0) return;
    std::array<std::uintptr_t, most_frames> frames{};
    std::array<int, most_frames> numbers{};
    const int count = call<int>("rb_profile_frames", 0, most_frames, frames.data(), numbers.data());
    for (std::size_t i = 0; i < static_cast<std::size_t>(count); ++i) {
        // A frame of C code has no line. Asking for its path would allocate without Ruby's lock.
        if (numbers[i] <= 0) continue;
        auto path = call<std::uintptr_t>("rb_profile_frame_absolute_path", frames[i]);
        // nil is one of the small values that are no address.
        constexpr std::uintptr_t lowest_address = 256;
        if (path >= lowest_address)
            line.add_frame(call<const char*>("rb_string_value_ptr", &path), numbers[i]);
    }
}

/// A thread's JNI environment. The numbers are positions in its table, which the specification
/// fixes.
struct Jni {
    void*** table = nullptr;

    template <class Result, class... Arguments>
    Result at(int position, Arguments... arguments) const {
        return reinterpret_cast<Result (*)(void*, Arguments...)>((*table)[position])(
            static_cast<void*>(table), arguments...);
    }
    void* find_class(const char* name) const { return at<void*>(6, name); }
    void* invoke(void* object, const char* type, const char* name, const char* signature) const {
        return at<void*>(36, object, at<void*>(33, find_class(type), name, signature), nullptr);
    }
    void* invoke_static(const char* type, const char* name, const char* signature,
                        void* argument = nullptr) const {
        void* const found = find_class(type);
        return at<void*>(116, found, at<void*>(113, found, name, signature), &argument);
    }
    /// Adds a stack as `Arrays.toString` prints it, if that has the word.
    void add_stack(Line& line, void* stack, const char* word) const {
        void* const text = invoke_static("java/util/Arrays", "toString",
                                         "([Ljava/lang/Object;)Ljava/lang/String;", stack);
        const char* const letters = at<const char*>(169, text, nullptr);
        if (std::strstr(letters, word) != nullptr) {
            line.add("\t");
            line.add(letters);
        }
        at<void>(170, text, letters);
    }
};

/// Many clients write from a thread of their own, while their caller waits for a future. So the
/// stacks of such threads follow that of the writer.
void add_java_stacks(Line& line) {
    void*** machine = nullptr;
    int count = 0;
    if (!has_symbol("JNI_GetCreatedJavaVMs") ||
        call<int>("JNI_GetCreatedJavaVMs", &machine, 1, &count) != 0 || count == 0)
        return;
    constexpr int version = 0x10006;
    Jni jni;
    if (Jni{machine}.at<int>(6, &jni.table, version) != 0 || jni.at<unsigned char>(228) != 0 ||
        jni.at<int>(19, 1000) != 0)
        return;
    void* const own =
        jni.invoke_static("java/lang/Thread", "currentThread", "()Ljava/lang/Thread;");
    jni.add_stack(
        line,
        jni.invoke(own, "java/lang/Thread", "getStackTrace", "()[Ljava/lang/StackTraceElement;"),
        "");
    // The caller needs a moment to reach its wait.
    for (int i = 0; i < 2000; ++i) ::sched_yield();
    void* const all =
        jni.invoke_static("java/lang/Thread", "getAllStackTraces", "()Ljava/util/Map;");
    void* const values = jni.invoke(all, "java/util/Map", "values", "()Ljava/util/Collection;");
    void* const stacks =
        jni.invoke(values, "java/util/Collection", "toArray", "()[Ljava/lang/Object;");
    for (int i = 0; i < jni.at<int>(171, stacks); ++i)
        jni.add_stack(line, jni.at<void*>(173, stacks, i), "Future");
    jni.at<void*>(20, nullptr);
}

/// 0 unless it is a TCP socket.
int local_port(int descriptor) {
    ::sockaddr_in6 address{};
    ::socklen_t size = sizeof address;
    if (::getsockname(descriptor, reinterpret_cast<::sockaddr*>(&address), &size) != 0) return 0;
    // The port is at the same place for both families.
    return address.sin6_family == AF_INET || address.sin6_family == AF_INET6
               ? ntohs(address.sin6_port)
               : 0;
}

void log_stack(int descriptor) {
    __attribute__((tls_model("initial-exec"))) static thread_local bool is_logging = false;
    const int error = errno;
    const int port = is_logging ? 0 : local_port(descriptor);
    const char* const path = port == 0 ? nullptr : std::getenv("REDELIVER_STACK_LOG");
    const long file =
        path == nullptr ? -1 : ::syscall(SYS_openat, AT_FDCWD, path, O_RDWR | O_APPEND | O_CLOEXEC);
    char is_on = 0;
    if (file >= 0) ::syscall(SYS_pread64, file, &is_on, 1, 0);
    if (auto* const line = is_on == '1' ? static_cast<Line*>(std::malloc(sizeof(Line))) : nullptr) {
        is_logging = true;
        line->size = 0;
        line->add(port);
        const std::size_t empty = line->size;
        add_python_stack(*line);
        add_ruby_stack(*line);
        add_java_stacks(*line);
        line->bytes[line->size] = '\n';
        if (line->size > empty) ::syscall(SYS_write, file, line->bytes.data(), line->size + 1);
        std::free(line);
        is_logging = false;
    }
    if (file >= 0) ::syscall(SYS_close, file);
    errno = error;
}

template <class... Arguments>
::ssize_t pass_on(const char* name, void*& original, int descriptor, Arguments... arguments) {
    if (original == nullptr) original = ::dlsym(RTLD_NEXT, name);
    log_stack(descriptor);
    return reinterpret_cast<::ssize_t (*)(int, Arguments...)>(original)(descriptor, arguments...);
}

std::array<void*, 5> originals;

}  // namespace

// NOLINTBEGIN(readability-inconsistent-declaration-parameter-name)
extern "C" {

::ssize_t write(int descriptor, const void* bytes, std::size_t size) {
    return pass_on("write", originals[0], descriptor, bytes, size);
}
::ssize_t writev(int descriptor, const ::iovec* parts, int count) {
    return pass_on("writev", originals[1], descriptor, parts, count);
}
::ssize_t send(int descriptor, const void* bytes, std::size_t size, int flags) {
    return pass_on("send", originals[2], descriptor, bytes, size, flags);
}
::ssize_t sendto(int descriptor, const void* bytes, std::size_t size, int flags,
                 const ::sockaddr* to, ::socklen_t length) {
    return pass_on("sendto", originals[3], descriptor, bytes, size, flags, to, length);
}
::ssize_t sendmsg(int descriptor, const ::msghdr* message, int flags) {
    return pass_on("sendmsg", originals[4], descriptor, message, flags);
}
}
// NOLINTEND(readability-inconsistent-declaration-parameter-name)
