"""What the tests of the manual need to know of a Markdown page."""

import re
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


@dataclass(frozen=True)
class Block:
    """A fenced block: `language` is the first word after the fence, `notes` are the others, which
    no reader sees."""

    line: int
    language: str
    notes: tuple[str, ...]
    lines: tuple[str, ...]
    before: str  # the paragraph above it


@dataclass(frozen=True)
class Page:
    path: Path
    blocks: tuple[Block, ...]
    prose: str  # everything else

    @property
    def name(self) -> str:
        return str(self.path.relative_to(ROOT))

    def spans(self) -> list[str]:
        """What stands between single backticks."""
        return re.findall(r"`([^`\n]+)`", self.prose)

    def anchors(self) -> set[str]:
        """What `#…` can point to, by GitHub's rule for headings."""
        headings = re.findall(r"^#+ (.+)$", self.prose, re.MULTILINE)
        plain = (re.sub(r"[^\w\- ]", "", heading.lower()) for heading in headings)
        return {words.replace(" ", "-") for words in plain}


def read_page(path: Path) -> Page:
    blocks: list[Block] = []
    prose: list[str] = []
    fence: list[str] | None = None
    inside: list[str] = []
    for number, line in enumerate(path.read_text().splitlines(), 1):
        if not line.startswith("```"):
            (prose if fence is None else inside).append(line)
        elif fence is None:
            fence, inside = line[3:].split(), []
        else:
            paragraph = "\n".join(prose).rstrip().rsplit("\n\n", 1)[-1]
            notes = tuple(fence[1:])
            blocks.append(Block(number - len(inside), "".join(fence[:1]), notes, tuple(inside), paragraph))
            fence = None
    return Page(path, tuple(blocks), "\n".join(prose))


def pages() -> list[Page]:
    beside_code = [*sorted(ROOT.glob("*/README.md")), ROOT / "tests/audit/README.md"]
    paths = [ROOT / "README.md", ROOT / "CONTRIBUTING.md", *sorted(ROOT.glob("docs/**/*.md")), *beside_code]
    return [read_page(path) for path in dict.fromkeys(paths)]
