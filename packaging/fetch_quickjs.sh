#!/usr/bin/env bash
# Puts the sources of QuickJS into FOLDER, unless they are there. Needs apt, but not root.
#
#   packaging/fetch_quickjs.sh FOLDER
#
# Debian 13 has the upstream archive, so this asks the machine's own Debian mirror for it, with a private list of
# sources. The hash below is what makes the archive trustworthy, because Debian 12 may lack the key of Debian 13.
set -euo pipefail

readonly version=2025.04.26
readonly sha256=ec81da5b3249ed648dbc7df4a1654988910e66a118d9b71cb63534216efcfbbe
readonly folder=$1
[[ ! -e $folder/VERSION ]] || exit 0

mkdir -p "$(dirname "$folder")"
work=$(realpath "$(mktemp --directory "$folder.XXXXXX")")
trap 'rm -rf "$work"' EXIT
# shellcheck disable=SC2016  # apt expands the field.
mirror=$(apt-get indextargets --no-release-info --format '$(REPO_URI)' | grep --max-count=1 '/debian/$' || true)
[[ -n $mirror ]] || {
    echo "apt's sources name no Debian mirror" >&2
    exit 1
}
mkdir -p "$work/lists/partial" "$work/cache" "$work/parts" "$work/sources"
echo "deb-src [trusted=yes] $mirror trixie main" >"$work/sources.list"
apt=(apt-get --quiet -o "Dir::Etc::SourceList=$work/sources.list" -o "Dir::Etc::SourceParts=$work/parts"
    -o "Dir::State::Lists=$work/lists" -o "Dir::Cache=$work/cache")
"${apt[@]}" update
(cd "$work" && "${apt[@]}" source --download-only quickjs)
archive=$work/quickjs_$version.orig.tar.xz
sha256sum --check --quiet <<<"$sha256  $archive"
tar --extract --no-same-owner --strip-components=1 --file "$archive" --directory "$work/sources"
mv --no-target-directory "$work/sources" "$folder"
