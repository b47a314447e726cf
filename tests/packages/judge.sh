#!/usr/bin/env bash
# The long test of the packages in build/package: installs each in a clean Debian 12 root and uses it. It needs
# root, and the packages of `./dev package` with or without --no-profile. `./dev judge packages` does both.
#
#   tests/packages/judge.sh [PART...]
set -euo pipefail
packages=$(realpath --canonicalize-missing "${BASH_SOURCE[0]%/*}/../../build/package")
# shellcheck source=tests/packages/clean_root.sh
source "${BASH_SOURCE[0]%/*}/clean_root.sh"

readonly parts=(short deb archive wheel npm dev helpers aarch64 fetch_content)

apt_install() {
    quietly as_root apt-get update
    quietly as_root apt-get install --yes --no-install-recommends "$@"
}

test_short() { "$clone/tests/package_runs.sh" "$packages"; }

test_deb() {
    new_root python
    quietly as_root apt-get install --yes "/packages/$deb"
    [[ -z $(as_root dpkg --verify redeliver) ]] || fail "dpkg --verify finds changed files in $deb"
    use_package /usr/bin /usr/share/redeliver/examples --long
}

test_archive() {
    new_root python
    as_user tar --extract --file "/packages/$archive.tar.gz"
    use_package "/home/user/$archive" "/home/user/$archive/examples"
    # A worker that needs only Python.
    quietly as_user env --chdir="$archive" ./redeliver test --only killed-before --effects 'cat done.txt' -- \
        python3 tests/workers/worker.py none '{name}' .
}

# Follows docs/install.md on a Debian that has no Python yet.
test_wheel() {
    new_root bare
    # The root has no configuration for pip, so Debian's Python on this machine downloads the clients.
    quietly /usr/bin/python3 -m venv "$work/pip"
    quietly "$work/pip/bin/pip" download --dest "$root/packages/clients" \
        --constraint <(sed 's/\[.*\]//' "$clone/tests/workers/requirements.txt") redis confluent-kafka
    local began=$SECONDS status=0
    apt_install python3-venv
    echo "installing python3-venv took $((SECONDS - began)) s"

    began=$SECONDS
    as_user PIP_NO_INDEX=1 PIP_FIND_LINKS=/packages/clients bash -ec "
        python3 -m venv venv && . venv/bin/activate
        pip install /packages/redeliver-$version-*_$machine.whl redis
        python3 -m redeliver examples examples && cd examples/quickstart
        redeliver test --first -- python3 worker.py wrong" >"$work/first" 2>&1 || status=$?
    local took=$((SECONDS - began))
    { [[ $status == 1 ]] && grep --quiet '^TWICE ' "$work/first"; } || fail "no first finding: $(<"$work/first")"
    echo "installing the wheel and getting the first finding took $took s"
    ((took < 60)) || fail "the first finding must take less than a minute"

    quietly as_user venv/bin/pip install --no-index --find-links /packages/clients confluent-kafka
    use_package /home/user/venv/bin /home/user/examples
    check_notices "$root"/home/user/venv/lib/python3*/site-packages/redeliver-*.dist-info/NOTICES
}

test_npm() {
    new_root python
    apt_install npm
    local cpu=x64 installed=/home/user/node_modules
    [[ $machine == x86_64 ]] || cpu=arm64
    quietly as_user npm install --offline "/packages/redeliver-$version-linux-$cpu.tgz"
    use_package "$installed/.bin" "$installed/redeliver/examples"
    check_notices "$root$installed/redeliver/NOTICES"
}

# Only Depends may bring in the libraries, so recommended packages are left out.
test_dev() {
    new_root bare
    lend_toolchain
    apt_install "/packages/$deb" "/packages/$dev_deb" binutils make libgtest-dev
    local example
    for example in own-worker payments; do
        quietly as_user cmake -S "/usr/share/redeliver/examples/$example" -B "$example"
        quietly as_user cmake --build "$example"
    done
    quietly as_user own-worker/own-worker
    quietly as_user payments/payments_test
    quietly as_user payments/payments run
    # The examples do not include every header, so they cannot show that Depends covers them all.
    grep --recursive --no-filename --only-matching '^#include <[^>]*>' "$root/usr/include/redeliver" |
        grep --invert-match sanitizer/ | sort --unique >"$root/home/user/includes.cpp"
    quietly as_user g++ -std=c++23 -E includes.cpp -o /dev/null
}

test_helpers() {
    "$clone/tests/packages/python/check.sh" "$packages"
    "$clone/tests/packages/npm/check.sh" "$packages"
}

test_aarch64() {
    [[ $machine != aarch64 ]] || return 0
    local arm=$work/redeliver-$version-linux-aarch64
    tar --extract --file "$packages/$archive.tar.gz" --directory "$work"
    tar --extract --file "$packages/${arm##*/}.tar.gz" --directory "$work"
    check_notices "$arm/NOTICES"
    printf '#!/usr/bin/env bash\nexec qemu-aarch64 %q "$@"\n' "$arm/redeliver" >"$arm/emulated"
    chmod +x "$arm/emulated"
    "$clone/tests/fingerprints_agree.sh" --seeds 2 "$work/$archive/redeliver" "$arm/emulated"
    # `./dev package --quick` leaves the playground out, so only this part can look for it.
    quietly "$work/$archive/redeliver" course --out "$work/course"
    cmp <(grep --invert-match 'id="course"' "$work/course/playground.html") \
        <(grep --invert-match 'id="course"' "$clone/build/playground/playground.html") ||
        fail "the packaged program does not write the playground"
    grep --quiet Emscripten "$arm/NOTICES" || fail "NOTICES lacks the playground's libraries"
    # The clocks that it preloads may need nothing but the C library, which can be run as a program.
    local library libc=/usr/aarch64-linux-gnu
    for library in "$clone"/build/aarch64/tester/libredeliver_{worker,server}_clock_library.so; do
        [[ -e $library ]] || fail "$library is missing; run ./dev package first"
        quietly qemu-aarch64 -L $libc -E LD_BIND_NOW=1 -E LD_PRELOAD="$library" $libc/lib/libc.so.6
    done
}

test_fetch_content() { quietly "$clone/tests/packages/fetch_content.sh"; }

[[ $# -gt 0 ]] || set -- "${parts[@]}"
for part in "$@"; do
    [[ " ${parts[*]} " == *" $part "* ]] || fail "unknown part '$part'; the parts are ${parts[*]}"
done
for part in "$@"; do
    echo "=== $part"
    part_began=$SECONDS
    "test_$part"
    echo "=== $part passed in $((SECONDS - part_began)) s"
done
