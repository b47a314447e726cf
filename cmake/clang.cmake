# The toolchain of the builds with Clang. By itself, Clang would take the C++ library of Debian's GCC, which is too
# old. So it gets the library of the g++ in the PATH, which the release build uses too.
set(CMAKE_CXX_COMPILER clang++-22)
set(CMAKE_C_COMPILER clang-22)

function(folder_of_gcc_file result name)
    execute_process(COMMAND g++ -print-file-name=${name}
        OUTPUT_VARIABLE file OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
    file(REAL_PATH ${file} file)
    cmake_path(GET file PARENT_PATH ${result})
    return(PROPAGATE ${result})
endfunction()

folder_of_gcc_file(gcc_folder crtbegin.o)
folder_of_gcc_file(gcc_runtime_folder libstdc++.so)
set(CMAKE_CXX_FLAGS_INIT --gcc-install-dir=${gcc_folder})
set(CMAKE_C_FLAGS_INIT ${CMAKE_CXX_FLAGS_INIT})
set(CMAKE_EXE_LINKER_FLAGS_INIT -Wl,-rpath,${gcc_runtime_folder})
