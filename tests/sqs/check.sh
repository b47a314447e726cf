#!/usr/bin/env bash
# Compares `redeliver serve sqs` with two emulators, moto and ElasticMQ, through boto3, and checks that the
# comparison catches wrong brokers. Everything listens on free loopback ports, and nothing calls AWS.
#
#   tests/sqs/check.sh REDELIVER [--short | --scripts COUNT]
#
# It needs Python, Maven and a JDK. --short needs only Python, and checks redeliver against fixed expectations.
set -euo pipefail
[[ $# == 1 || ($# == 2 && $2 == --short) || ($# == 3 && $2 == --scripts) ]] ||
    { echo "usage: $0 REDELIVER [--short | --scripts COUNT]" >&2; exit 64; }
redeliver=$(realpath "$1")
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
readonly here=tests/sqs environment=$PWD/build/sqs

# install FILE COMMAND...: runs the command, unless it has already run for this version of the file.
install() {
    cmp --silent "$here/$1" "$environment/$1" && return
    "${@:2}"
    cp "$here/$1" "$environment/$1"
}

fetch_jars() {
    rm -rf "$environment/jars"
    mvn --quiet --batch-mode --file "$here/pom.xml" dependency:copy-dependencies \
        -DoutputDirectory="$environment/jars"
}

pip=("$environment/bin/pip" install --quiet --requirement)
[[ -x $environment/bin/pip ]] || python3 -m venv "$environment"
install requirements.txt "${pip[@]}" "$here/requirements.txt"
if [[ ${2-} != --short ]]; then
    install requirements-moto.txt "${pip[@]}" "$here/requirements-moto.txt"
    install pom.xml fetch_jars
fi

"$environment/bin/python" -B -u "$here/compare.py" "$redeliver" "$environment/jars" "${@:2}"
