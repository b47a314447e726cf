#!/usr/bin/env bash
# Checks that the default plan has a trial of each finding that --all-steps finds, in each wrong application of the
# named tests.
#
#   tests/workers/compare_plans.sh BUILD_FOLDER ARGUMENT_OF_VERDICTS.SH...

set -euo pipefail
[[ $# -ge 2 ]] || { echo "usage: $0 BUILD_FOLDER NAME..." >&2; exit 64; }
build=$(realpath "$1")
shift
export REDELIVER_ALL_STEPS_LOG=$build/all-steps
rm -rf "$REDELIVER_ALL_STEPS_LOG"
cmake --build "$build" --target tester_quick_tests
"$(dirname "${BASH_SOURCE[0]}")/verdicts.sh" "$build/redeliver" "$@"
"$build/tester_quick_tests" --gtest_filter=Corpus.TheSampleHasATrialOfEachFinding
