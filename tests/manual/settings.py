"""The keys in docs/reference/stories.md against the program's own defaults and the schema."""

import json
import re
import subprocess
import tempfile
from pathlib import Path
from typing import Any

from markdown import ROOT

STORY = {"name": "usual", "story": "Everything as it is when a story says nothing."}


def defaults(program: Path) -> dict[str, Any]:
    """A case spells its whole story out."""
    with tempfile.TemporaryDirectory() as folder:
        (Path(folder) / "usual.json").write_text(json.dumps(STORY))
        command = [str(program), "report", "./usual.json", "--out", "usual", "--format", "csv"]
        subprocess.run(command, cwd=folder, check=True, stdout=subprocess.DEVNULL)
        scenario = json.loads((Path(folder) / "usual/case.json").read_text())["scenario"]
    assert isinstance(scenario, dict)
    return scenario


def as_written(value: Any) -> str:
    return f"`{value if isinstance(value, str) else json.dumps(value)}`"


def left_out(row: str, section: str, schema: dict[str, Any], value: Any) -> list[str]:
    """What a row, or of words its section, does not say of a setting."""
    wanted = [as_written(value)] if value is not None else []
    if "maximum" in schema:
        wanted.append(f"{schema['minimum']:,} to {schema['maximum']:,}")
    words = [f"`{word}`" for word in schema.get("enum", [])]
    return [each for each in wanted if each not in row] + [word for word in words if word not in section]


def wrong_settings(program: Path) -> list[str]:
    page = (ROOT / "docs/reference/stories.md").read_text()
    sections = dict(re.findall(r"^### `([a-z]+)`[^\n]*\n(.*?)(?=^#|\Z)", page, re.M | re.S))
    schema = json.loads((ROOT / "docs/schemas/scenario.schema.json").read_text())
    definitions = schema["definitions"]
    usual = defaults(program)
    parts = {}
    for name in ("workload", "faults", "message", "schedule"):
        parts[name] = (definitions[name]["properties"], usual.get(name, {}))
    parts["expect"] = (definitions["expectations"]["properties"], usual["expect"])

    found: list[str] = []
    for name, (settings, values) in parts.items():
        for setting, meaning in settings.items():
            section = sections.get(name, "")
            row = re.search(rf"^\| `{setting}` \|.*$", section, re.M)
            if row is None:
                found.append(f"docs/reference/stories.md: {name}.{setting} is missing")
                continue
            for missing in left_out(row[0], section, meaning, values.get(setting)):
                found.append(f"docs/reference/stories.md: {name}.{setting} does not say {missing}")
    return found
