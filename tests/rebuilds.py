"""Checks that an edit of the engine compiles no file of the tester, the bridge or the protocols again.

    tests/rebuilds.py NINJA BUILD_FOLDER

It asks Ninja and not the sources, because a precompiled header can add what no source includes.
"""

import re
import subprocess
import sys

INDEPENDENT = re.compile(
    r"(tester|bridge|model/http)/CMakeFiles/|model/\w+/CMakeFiles/.*/unity_room_(wire|resp|dump)_"
)
# Value types and containers that both sides use. They know no world, process or step.
SHARED = {
    "alternative",
    "ascii",
    "byte_order",
    "choices",
    "ensure",
    "made",
    "names",
    "operation",
    "packed_page",
    "same_text",
    "time",
    "words",
}


def ninja(*words):
    return subprocess.check_output([sys.argv[1], "-C", sys.argv[2], "-t", *words], text=True)


objects = [name for name in ninja("inputs", "redeliver").split() if name.endswith(".o")]
objects = [name for name in objects if INDEPENDENT.match(name)]
for folder in ("tester", "bridge", "model/redis", "model/kafka", "model/rabbitmq", "model/sqs", "model/http"):
    assert any(name.startswith(folder) for name in objects), f"found no object of {folder}"

precompiled = set(re.findall(r"\S+\.[gp]ch$", ninja("query", *objects), re.MULTILINE))
failed = False
for name in objects + sorted(precompiled):
    headers = ninja("deps", name)
    assert "deps not found" not in headers, f"{name} was not built"
    if engine := set(re.findall(r"/sim/(\w+)\.h$", headers, re.MULTILINE)) - SHARED:
        print(f"{name} depends on these headers of sim/: {', '.join(sorted(engine))}")
        failed = True
sys.exit(failed)
