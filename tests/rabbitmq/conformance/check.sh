#!/usr/bin/env bash
# Compares `redeliver serve rabbitmq` with a real RabbitMQ, checks that the comparison catches wrong models,
# and runs pika's acceptance tests. Everything listens on free loopback ports.
#
#   tests/rabbitmq/conformance/check.sh REDELIVER [--short | --scripts COUNT] [--first SEED]
#
# With any option it only compares. It needs Debian's libfaketime, and either micromamba, which installs
# RabbitMQ 4 into the cache, or Debian's rabbitmq-server. RABBITMQ_PREFIX names another installation.
set -euo pipefail
redeliver=$(realpath "${1:?usage: $0 REDELIVER [--short | --scripts COUNT] [--first SEED]}")
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."

readonly here=tests/rabbitmq/conformance environment=build/rabbitmq/conformance
readonly cache=${XDG_CACHE_HOME:-$HOME/.cache}/redeliver
readonly rabbitmq_version=4.2.5 pika_version=1.3.2
readonly pika=$cache/pika-$pika_version

fail() {
    echo "check.sh: $*" >&2
    exit 1
}

# The package on PyPI has no tests. This leaves the machine's configuration of apt as it is.
fetch_pika() {
    mkdir -p "$cache"
    work=$(mktemp -d "$cache/fetching.XXXXXX")
    trap 'rm -rf "$work"' EXIT
    mkdir -p "$work"/{lists,archives}/partial
    local apt=(apt-get -qq -o "Dir::Etc::sourcelist=$work/sources.list" -o Dir::Etc::sourceparts=/dev/null
        -o "Dir::State::lists=$work/lists" -o "Dir::Cache=$work" -o APT::Sandbox::User=)
    local mirror
    # shellcheck disable=SC2016  # apt-get fills this in.
    mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | sed -n 1p)
    [[ -n $mirror ]] || fail "apt knows no Debian mirror: run apt-get update"
    echo "deb-src [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg]" \
        "$mirror trixie main" >"$work/sources.list"
    "${apt[@]}" update
    (cd "$work" && "${apt[@]}" source --download-only python-pika)
    tar -xf "$work/python-pika_$pika_version.orig.tar.gz" -C "$work"
    mv "$work/pika-$pika_version" "$pika"
}

if [[ -n ${RABBITMQ_PREFIX-} ]]; then
    prefix=$RABBITMQ_PREFIX
elif command -v micromamba >/dev/null; then
    prefix=$cache/rabbitmq-$rabbitmq_version
    [[ -e $prefix/bin/rabbitmq-server ]] ||
        micromamba create --quiet --yes --prefix "$prefix" --channel conda-forge "rabbitmq-server=$rabbitmq_version"
elif [[ -e /usr/lib/rabbitmq/bin/rabbitmq-server ]]; then
    prefix=/usr
else
    fail "there is no RabbitMQ: install micromamba, or run apt-get install rabbitmq-server"
fi

if ! cmp --silent "$here/requirements.txt" "$environment/installed"; then
    python3 -m venv --clear "$environment"
    "$environment/bin/pip" install --quiet --requirement "$here/requirements.txt"
    cp "$here/requirements.txt" "$environment/installed"
fi

"$environment/bin/python" -B -u "$here/compare.py" "$prefix" "$redeliver" "${@:2}"
if [[ $# -eq 1 ]]; then
    [[ -d $pika ]] || fetch_pika
    "$environment/bin/python" -B -u "$here/acceptance.py" "$pika" "$redeliver"
fi
