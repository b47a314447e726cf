#!/usr/bin/env bash
# The short test of the packages, which CI runs after `./dev package --quick`. It needs root.
# tests/packages/judge.sh is the long test.
#
#   tests/package_runs.sh [PACKAGE_FOLDER]
set -euo pipefail
packages=$(realpath "${1:-${BASH_SOURCE[0]%/*}/../build/package}")
# shellcheck source=tests/packages/clean_root.sh
source "${BASH_SOURCE[0]%/*}/packages/clean_root.sh"

# These take as long as all the rest, so they run beside it.
{
    "$clone/tests/packages/python/check.sh" "$packages" --short &&
        "$clone/tests/packages/npm/check.sh" "$packages" --short
} >"$work/helpers.log" 2>&1 &
helpers=$!

echo "=== $archive.tar.gz"
tar --extract --file "$packages/$archive.tar.gz" --directory "$work"
# This root has no C library, so only a static program starts in it.
quietly chroot "$work/$archive" /redeliver run /mine.json
check_notices "$work/$archive/NOTICES"

echo "=== $deb"
new_root python
quietly as_root dpkg --install "/packages/$deb"
check_notices "$root/usr/share/doc/redeliver/copyright"
for file in man/man1/redeliver{,-test}.1.gz bash-completion/completions/redeliver \
    zsh/vendor-completions/_redeliver fish/vendor_completions.d/redeliver.fish redeliver/docs/install.md; do
    [[ -s $root/usr/share/$file ]] || fail "$deb does not install /usr/share/$file"
done
use_package /usr/bin /usr/share/redeliver/examples
quietly as_root dpkg --purge redeliver
left=$(find "$root/usr" -iname '*redeliver*')
[[ -z $left ]] || fail "removing $deb leaves $left"

echo "=== $dev_deb"
dpkg-deb --contents "$packages/$dev_deb" >"$work/contents"
for file in include/redeliver/redeliver.h libredeliver_own.a cmake/redeliver/redeliverConfig.cmake; do
    grep --quiet "/$file\$" "$work/contents" || fail "$dev_deb has no $file"
done

echo "=== a library without a notice is refused"
mkdir -p "$work/build/packaging" "$work/vendor"
echo 'int main() {}' >"$work/build/main.cpp"
touch "$work/vendor/unknown.h"
# notices.py takes everything in its own clone for ours, and $work is in the clone.
cp "$clone/packaging/notices.py" "$work/build/packaging"
cat >"$work/build/build.ninja" <<'NINJA'
rule compile
  command = c++ -MD -MF main.d -include ../vendor/unknown.h -c $in -o $out
  depfile = main.d
  deps = gcc
rule link
  command = c++ -static -Wl,--dependency-file=$out.inputs $in -o $out
build main.o: compile main.cpp
build redeliver_static: link main.o
NINJA
quietly ninja -C "$work/build"
if said=$("$work/build/packaging/notices.py" "$work/build" 2>&1) || [[ $said != *"no notice for "*/unknown.h* ]]; then
    fail "notices.py does not refuse a header that belongs to no package: ${said:0:200}"
fi

echo "=== the wheel and the npm package"
wait "$helpers" || fail "the test of a helper failed:"$'\n'"$(<"$work/helpers.log")"
