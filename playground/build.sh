#!/usr/bin/env bash
# Builds build/playground/playground.html. `./dev playground` installs the Debian packages and runs this.
#
# Emscripten comes from conda-forge, because that of Debian 12 has too old a Clang. Binaryen and CodeMirror come
# from npm. All stay in build/.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

readonly emscripten_version=4.0.9
readonly emscripten=$PWD/build/emscripten out=build/playground
readonly toolchain=$emscripten/lib/emscripten-$emscripten_version/cmake/Modules/Platform/Emscripten.cmake

# step WHAT COMMAND...: shows what the command printed only if it fails.
step() {
    echo "playground: $1" >&2
    "${@:2}" >"$out/step.log" 2>&1 </dev/null || {
        tail --lines=40 "$out/step.log" >&2
        echo "playground: failed while $1; $out/step.log has all output" >&2
        exit 1
    }
}

mkdir -p "$out"
if [[ ! -e $toolchain ]]; then
    conda=$(command -v micromamba || command -v mamba || command -v conda) || {
        echo "playground: Emscripten comes from conda-forge; install micromamba, mamba or conda first" >&2
        exit 64
    }
    step "installing Emscripten" "$conda" create --yes --prefix "$emscripten" --override-channels \
        --channel conda-forge "emscripten=$emscripten_version"
fi
if ! cmp --silent playground/package-lock.json "$out/installed"; then
    cp playground/{package.json,package-lock.json} "$out"
    step "installing Binaryen and CodeMirror" npm ci --prefix "$out" --ignore-scripts --no-audit --no-fund
    cp playground/package-lock.json "$out/installed"
fi

export PATH=$emscripten/bin:$PATH CONDA_PREFIX=$emscripten
[[ -e build/wasm/build.ninja ]] || step "configuring build/wasm" cmake --preset wasm --toolchain "$toolchain"
step "compiling, which takes about 7 minutes the first time" \
    ninja -C build/wasm -j "${CMAKE_BUILD_PARALLEL_LEVEL:-$(nproc)}" simulator

if [[ ! $out/simulator.wasm -nt build/wasm/simulator.wasm ]]; then
    # No fiber waits while QuickJS is on the stack. Asyncify cannot see that through function pointers, and its
    # code would make scripts slower and their frames larger.
    llvm-nm --defined-only build/wasm/libredeliver_quickjs.a | awk '$2 ~ /^[Tt]$/ {print $3}' >"$out/never-waiting"
    # The features are those that Emscripten compiles with. sim/wasm/fiber.cpp explains Asyncify.
    step "adding fibers, which takes about 2 minutes" node "$out/node_modules/binaryen/bin/wasm-opt" \
        --enable-{exception-handling,bulk-memory,bulk-memory-opt,sign-ext,nontrapping-float-to-int} \
        --enable-{mutable-globals,reference-types,multivalue} \
        --asyncify --pass-arg=asyncify-ignore-imports --pass-arg="asyncify-removelist@@$out/never-waiting" \
        -O1 --strip-debug \
        build/wasm/simulator.wasm --output "$out/simulator.new"
    mv "$out/simulator.new" "$out/simulator.wasm"
fi
# People pass the page on by itself, so it holds the notices of the libraries in it.
{
    tail --lines=+1 /usr/share/doc/{libfmt-dev,libxxhash-dev,nlohmann-json3-dev}/copyright
    (cd "$emscripten/lib" &&
        tail --lines=+1 "emscripten-$emscripten_version"/{LICENSE,system/lib/{libc/musl/COPYRIGHT,libcxx/LICENSE.TXT}})
    printf '\n==> QuickJS <==\n'
    cat build/quickjs/LICENSE
    node playground/bundle.mjs "$out"
} >"$out/NOTICES"
node playground/pack.mjs "$out/simulator.wasm" "$out/codemirror.js" "$out/NOTICES" "$out/playground.html"
echo "$out/playground.html"
