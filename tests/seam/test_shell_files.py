"""The man pages and the completion in bash agree with --help, also in a user's own program."""

import re
import subprocess
import unittest

from program import PROGRAM, ProgramTest

NAME = PROGRAM.name
only_redeliver = unittest.skipUnless(NAME == "redeliver", "needs the built-in systems")

# Calls the registered function as bash does on Tab, and prints the options that it sets as well.
PRESS_TAB = r"""
source "$1"
compopt() { echo "<$2>"; }
COMP_LINE=$2 COMP_POINT=${#2} COMP_WORDS=("${@:4}") COMP_CWORD=$(($# - 4))
read -r _ _ function _ < <(complete -p "${4##*/}")
"$function" "$4" "$3"
for word in "${COMPREPLY[@]}"; do echo "$word"; done
"""


class ShellFiles(ProgramTest):
    def setUp(self):
        super().setUp()
        self.call(0, "shell-files", "share")
        self.script = self.folder / "share/bash-completion/completions" / NAME

    def tab(self, line):
        words = re.findall(r"=|[^ =]+", line) + ([""] if line.endswith(" ") else [])
        replaced = re.split("[ =]", line)[-1]
        arguments = [self.script, f"{PROGRAM} {line}", replaced, PROGRAM, *words]
        done = subprocess.run(
            ["bash", "-c", PRESS_TAB, "bash", *arguments],
            cwd=self.folder,
            capture_output=True,
            text=True,
            check=True,
        )
        self.assertEqual(done.stderr, "")
        return set(done.stdout.splitlines())

    def page(self, name):
        text = (self.folder / "share/man/man1" / f"{name}.1").read_text(encoding="ascii")
        return re.sub(r"\\f[BIR]|\\&", "", text).replace("\\-", "-")

    def test_every_command_and_option_of_the_help_is_in_the_page_and_is_completed(self):
        table = self.call(0, "--help").split("Begin with:")[0]
        commands = set(re.findall(r"^  (\S+)  ", table, re.MULTILINE))
        self.assertIn("run", commands)
        self.assertNotIn("shell-files", commands)
        self.assertEqual(self.tab(" "), commands)
        for command in commands:
            with self.subTest(command):
                self.assertIn(f"{NAME}-{command}(1)", self.page(NAME))
                table = self.call(0, command, "--help", "--verbose")
                options = set(re.findall(r"^  (?:-h, )?(--[\w-]+)", table, re.MULTILINE))
                page = self.page(f"{NAME}-{command}")
                entries = re.findall(r"^\.TP\n(?:-h, )?(--[\w-]+)", page, re.MULTILINE)
                self.assertEqual(set(entries), options)
                self.assertEqual(self.tab(f"{command} --") - {"--"}, options)

    def test_stories_and_files_are_completed(self):
        (self.folder / "my story.json").touch()
        stories = {story["name"] for story in self.json(0, "list")["stories"]}
        self.assertEqual(self.tab("replay ") - stories, {"my story.json", "share", "<filenames>"})
        self.assertLess(stories, self.tab("run --seeds 3 "))
        self.assertEqual(self.tab("run --out "), {"<dirnames>"})
        self.assertEqual(self.tab("run --seeds "), set())

    def test_the_printed_script_is_the_installed_one(self):
        self.assertEqual(self.call(0, "completion", "bash"), self.script.read_text())
        self.assertIn("'bash'", self.call(64, "completion", "bsh"))

    @only_redeliver
    def test_values_are_completed(self):
        for line, expected in {
            "list ord": {"orders"},
            "lesson ack-f": {"ack-first", "<filenames>"},
            "explore standard --strategy=sw": {"swarm"},
            "explore standard --only lose_rep": {"lose_reply"},
            "report standard --format html,mer": {"html,mermaid"},
            "run three-jobs --set brok": {"broker=", "<nospace>"},
            "test --only killed-b": {"killed-before"},
            "init worker --brok": {"--broker"},
            "test --first -- python3 --": {"<default>"},
        }.items():
            with self.subTest(line):
                self.assertEqual(self.tab(line), expected)
        self.assertIn("bash", self.tab("test -- bas"))

    @only_redeliver
    def test_a_page_has_the_rest_of_the_help_and_its_examples_can_be_copied(self):
        page = self.page("redeliver-test")
        self.assertEqual(
            ", ".join(re.findall(r"^\.SH (.*)", page, re.MULTILINE)),
            "NAME, SYNOPSIS, DESCRIPTION, OPTIONS, NOTES, EXIT STATUS, EXAMPLES, SEE ALSO",
        )
        self.assertIn(r"--effects-output \(aq\(hacharged\(aq -- python3 worker.py", page)


if __name__ == "__main__":
    unittest.main()
