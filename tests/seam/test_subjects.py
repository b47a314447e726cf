"""`redeliver list WORDS` finds a broken story and its repair by the subject's usual name."""

import unittest

from program import ProgramTest

PAIRS = (
    (("zombie", "epoch", "fenc"), "zombie-producer-commits", "epoch-fences-zombie-producer"),
    (("alert",), "dead-letters-go-unnoticed", "alert-on-dead-letter-depth"),
    (("point in time", "replay"), "rewind-repeats-replies", "rewind-fills-only-the-gap"),
    (("hot row",), "hot-row-serializes-workers", "hot-row-is-updated-last"),
    (("sorted set",), "sorted-set-misses-a-row", "sorted-set-is-reconciled"),
)


class Subjects(ProgramTest):
    def test_list_finds_both_stories_of_a_pair(self):
        for searches, broken, repaired in PAIRS:
            for words in searches:
                with self.subTest(words):
                    said = self.call(0, "list", words)
                    self.assertRegex(said, rf"(?m)^{broken} ")
                    self.assertRegex(said, rf"(?m)^{repaired} ")
                    self.assertRegex(said, rf"Repaired:\s+{repaired}\.")


if __name__ == "__main__":
    unittest.main()
