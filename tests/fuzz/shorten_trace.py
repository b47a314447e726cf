"""Copies a trace from standard input to standard output, and keeps only the start of its long lists.

The fuzzer needs each field once, and a whole trace has hundreds of kilobytes.
"""

import json
import sys

about = json.loads(sys.stdin.readline())
for key in ("reached", "knobs", "neighbours", "runs"):
    del about[key][1:]
for neighbour in about["neighbours"]:
    del neighbour["shown"][2:]
about["promises"] = sorted(about["promises"], key=lambda promise: promise["verdict"] != "violated")[:2]
if "test" in about:
    about["test"] = about["test"][:40]
print(json.dumps(about, separators=(",", ":")))
sys.stdout.writelines(sys.stdin)
