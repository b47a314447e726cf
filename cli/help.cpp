#include "cli/help.h"

namespace redeliver::cli::help {

const std::string_view program =
    "redeliver runs gateways, a Redis stream, workers and a database on one simulated clock,\n"
    "breaks them on purpose, and judges what became of every message.\n"
    "\n"
    "A run is one message of a user; a trial is one simulation. A trial is decided by its story\n"
    "and its seed alone, so whatever happened can be seen again.";

const std::string_view after_program = R"(Begin with:
  redeliver list
      every story, with its one sentence
  redeliver run
      all of them; one line per story, and why for each that is not as expected
  redeliver replay crash-before-xack --seed 7
      one trial, step by step: a worker dies between its work and its XACK
  redeliver replay crash-before-xack --seed 7 --at 60
      stream, pending list and tables as they are after step 60, changes marked
  redeliver explain crash-before-xack
      the smallest trial that still breaks its promise, why it does, and what would keep it
  redeliver report crash-before-xack --out page
      the trial as a page for a browser: page/report.html
  redeliver run poison-to-dead-letter --set worker.poison_threshold=5
      the same story with one thing changed
  redeliver init
      writes mine.json, a commented story of a small system, to make your own of
  redeliver mine.json
      runs it; a folder runs all that are in it
  redeliver explore crash-before-xack
      every kind of fault at every step of the protocol, one at a time, all of them
  redeliver sweep standard --vary worker.idle_threshold=30s..10m
      what each value costs, and which to take
  redeliver serve --port 6380
      the broker alone, for a real client: redis-cli -p 6380 XADD chat '*' user ada

Exit codes:
  0   everything as the stories expect
  1   a promise broke that was to hold, an expectation was not met, or a replay differs
  2   nothing was wrong, but something was not shown (a path not reached, a cap)
  64  the command line or a file cannot be used; one line says what and where
  70  redeliver itself failed, or its answer could not be written
  130 Ctrl-C ended it (143: SIGTERM); 'run' has told and written what there was by then

Read on: docs/start.md for the timeline and how to write a story of your own;
'redeliver <command> --help' for each command.)";

const std::string_view after_list = R"(Examples:
  redeliver list                the stories that come with redeliver
  redeliver list --promises     what a story can expect to hold or to break
  redeliver list --paths        rare paths, which a story can insist on reaching
  redeliver list --faults       kinds of fault that a story can draw
  redeliver list --settings     what --set can change, with limits and defaults)";

const std::string_view after_init =
    R"(The story has the settings that matter, each with what it stands for in your code, what is allowed,
and the value that counts without its line. Change what is different in your system; 'run' says
what has no effect here.

Examples:
  redeliver init
      writes mine.json; then: redeliver run mine.json
  redeliver init stories/payments.json
  redeliver init worker
      writes worker.json, for a worker in any language; then: redeliver test worker.json
  redeliver init worker ci/billing.json --effects 'cat charged.txt' -- python3 worker.py
      with what would otherwise be typed behind 'redeliver test')";

const std::string_view after_run =
    R"(Each story says which promises hold, which break, and which rare paths must be reached.
A story that does not do as it says is a FAIL (exit code 1) or UNPROVEN (2).

Examples:
  redeliver run
      the whole catalogue ('long' excepted, which is for measuring)
  redeliver run crash-before-xack mine/story.json --seeds 1000
      these two, with the seeds 1 to 1,000
  redeliver run stories/ findings/standard/31/case.json
      every story in a folder, and the one trial of a case
  redeliver run standard --set worker.idle_threshold=5s --out findings
      with one thing changed; findings/report.html shows what came of it, and leads to the page of
      what broke
  redeliver run --bugs --out findings
      the catalogue, then every planted bug once: how good is the search?
  redeliver run --json | jq '.stories[] | select(.as_expected | not) | .name'

In the folder of --out:
  report.html      all stories on one page, for a browser
  report.json      what --json prints
  junit.xml        a test case for each thing that a story expects, for CI
  summary.md       for the summary of a step of GitHub Actions
  annotations.txt  workflow commands for a job of GitHub Actions
  STORY/SEED/      of what is unexpected: case.json for replay and explain; of the first seed also
                   shrunk.json, trace.jsonl and report.html; STORY-2 where two have one name

Ctrl-C ends early and tells what there is so far; a second one ends at once.

Columns: the seeds tried; of their messages how many were lost, answered twice and worked on twice;
within what time half of them and 99 % had their answer; what came of it.)";

const std::string_view after_sweep =
    R"(Runs the same seeds with every combination of the values, and prints a line for each.

Columns, and their names in conditions:
  lost, twice, redone      lost, answered_twice, worked_twice: messages, of all seeds
  p50, p99                 wait_p50, wait_p99: within what time half of them and 99 % had their
                           answer; one that never has it waits for ever
  recovery                 recovery: how long what a crashed worker had in its hands waits until
                           somebody works on it again, 99 % of it
  backlog                  backlog: the most entries at a time that were unread or unacknowledged
  stream                   stream_length: the longest that the stream became

Conditions are a name, one of = < <=, and a number, a share (0.5%) or a duration. Values that meet
all of them are named with the cheapest first: fewest actors, least work done twice, shortest waits.
Before one is named it is tried with other seeds, with each value a tenth less and more, and, where
something must never happen, under every single fault.

Examples:
  redeliver sweep standard --vary worker.idle_threshold=30s..10m
      both ends, and the round values between them
  redeliver sweep mine.json --vary worker.idle_threshold=1m,5m --vary worker.batch=1,5,20 --out swept
      six combinations; swept/sweep.svg shows what recovering sooner costs
  redeliver sweep mine.json --vary worker.idle_threshold=30s..10m --want 'answered_twice=0, wait_p99<2m'
      and which to take

Exit codes: 0 done, and what was wanted is there; 1 no combination does what is wanted.
Ctrl-C ends early and leaves what there is so far.)";

const std::string_view after_replay = R"(Examples:
  redeliver replay crash-before-xack --seed 7
      the trial of one seed, and what became of every promise
  redeliver replay findings/standard/31/case.json
      a case: plan and seed are in the file, so it survives changes of redeliver, and the last
      lines say whether it went as recorded
  redeliver replay crash-before-xack --seed 7 --at 60
      all tables after step 60: + added, - removed, ~ changed, with the old value in [ ]
  redeliver replay crash-before-xack --seed 7 --all
      every request and every answer as well
  redeliver replay crash-before-xack --seed 7 --chart
      who sends what to whom: a column for each node, time downward, in ASCII

The marks of a timeline (in ASCII where the locale is not UTF-8):
  ✂ ! crash     ↻ ^ restart    ‖ = pause     ✗ x lost        ⇉ % claim       ⚑ * promise broken
  ● o stored    ○ . absorbed   † d dead letter   ⌫ < forgotten   ✚ + heal   ╪ # network or clock)";

const std::string_view after_explain =
    R"(Drops faults, messages and actors, or keeps only one or two, moves faults earlier and rounds times,
as long as the same promise breaks in the same way. Then tells what is left, tries it without each fault, and with
single values of the system changed. With --out every line of what it found comes with the command
that shows it.

Examples:
  redeliver explain crash-before-xack
      the first seed in which something breaks; nothing is written
  redeliver explain crash-before-xack --out small.json
      the same; the shrunk case is kept, and again with each improvement
  redeliver explain standard --set worker.deduplicate=none --set database.unique_reply=absent
      after a change
  redeliver explain findings/standard/31/case.json --out small.json --json
      a case that 'run --out' wrote

Exit codes: 0 the story expects this promise to break, or says nothing of it; 1 it was to hold;
2 nothing broke, or a budget ended before the case was as small as it can be.)";

const std::string_view after_explore =
    R"(The strategy decides what is tried:
  enumerate  takes the story's own faults away, lets it run once without any, and tries every
             kind of fault at every point of every step of that; with --faults 2 also each later
             step of each trial that one fault has changed
  random     seed after seed with the faults that the story pins and draws, as 'run' does
  swarm      the same, with about half of the kinds of fault switched off in each seed
  priority   no fault, but other orders: actors go by drawn priorities that change at drawn steps
  mutate     begins as random does, and changes the plans that reached something new or rare
  exhaustive every order of concurrent steps of a tiny story, without a fault and with each single
             one

Examples:
  redeliver explore crash-before-xack
      all single faults, in a table: operation, point, kind of fault
  redeliver explore crash-before-xack --faults 2
      pairs as well, of crash, lose_request, lose_reply and crash_server unless --only names others
  redeliver explore standard --strategy swarm --seconds 60 --out found
      for a minute; found/report.html shows what came of it, and the first attempt that breaks a
      promise is in found/standard/<promise>/case.json

{kinds}
What an order is: messages that arrive, work that ends and processes that start may overtake each
other when they are due within --slack (5ms; of exhaustive 1us); each connection stays first in,
first out.

docs/search.md tells what each is, and how complete 'all' is.)";

const std::string_view after_report =
    R"(The trial becomes a trace first, DIR/trace.jsonl; everything else is made of that. Beside it stands
DIR/case.json, which replay and explain take.

Formats:
  html         report.html, a page for a browser, whole in one file
  json         trace.json, the trace as one JSON document
  mermaid      sequence.mmd, a sequence diagram that GitHub and GitLab draw
  perfetto     perfetto.json, slices, flows and counters for ui.perfetto.dev
  shiviz       shiviz.log, every step with its vector clock, for ShiViz
  csv          ledger.csv, what became of every run, a row each
  ascii        chart.txt, a space-time chart for a terminal, in ASCII
  junit        junit.xml, a test case for each promise, for CI
  summary      summary.md, what happened, for the summary of a step of GitHub Actions
  annotations  annotations.txt, workflow commands for a job of GitHub Actions

Examples:
  redeliver report crash-before-xack --out page
      open page/report.html
  redeliver report findings/standard/31/case.json --out page
      of a case that run --out wrote
  redeliver report long --out page --around 4000000 --steps 5000
      of a long trial, the 5,000 steps round one
  redeliver report page/trace.jsonl --out page --format json
      of a trace, wherever it was made
  redeliver report no-reply-key --out ci --format junit,summary,annotations
      for continuous integration

docs/reports.md says what is in a trace, and who opens which format.)";

const std::string_view after_bench =
    R"(A planted bug is a mistake that real systems make, as one value of a small system that is right
otherwise. It counts as found when the promise it is known for breaks, and the very same plan and
seed keep that promise with the mistake taken back.

Strategies:
  random, swarm   seed after seed with the faults that the small system draws; see explore --help
  priority        other orders, each with a single fault somewhere
  mutate          begins as random does, and changes the plans that reached something new or rare
  enumerate-1     every single fault at every step
  enumerate-2     singles, then pairs, of crash, long_pause, lose_request, lose_reply and
                  lose_server; only of bugs that need two faults

Examples:
  redeliver bench --bugs
      all of them, twenty times each
  redeliver bench --bugs --repeats 1
      whether all are found, in a minute or two
  redeliver bench --bugs --only lease-without-fencing --out found
      one; found/lease-without-fencing/case.json is the smallest case for replay and explain, and
      found/report.html the table as a page

Exit codes: 0 all are found, and are as hard to find as the catalogue says; 1 not so.
docs/results.md tells how the strategies compare.)";

const std::string_view after_serve =
    R"(The broker that the stories run on, behind a socket, with the real clock: streams, groups, the
few other commands that workers need, RESP2 and RESP3. Nothing is written to disk. Ends at Ctrl-C
or SHUTDOWN.

Examples:
  redeliver serve
      on 127.0.0.1:6379, as redis-server 7.0.15 would answer
  redeliver serve --port 0 --redis-version 7.2
      on a free port, which the first line names
  redeliver serve --address 0.0.0.0 --allow-remote
      for the whole network; there is no password

docs/modelled.md tells what is there and what is not.)";

const std::string_view after_test =
    R"(Runs your worker unchanged, in any language, against a Redis of its own. At every step of its
protocol the worker is killed, paused or disconnected, one fault in each trial. redeliver then counts
the effects: no message may be lost or processed twice. The summary lists what was not tested.

The worker finds Redis in REDIS_URL, or in REDIS_HOST and REDIS_PORT. In its arguments, {host} and
{port} become that address, {name} becomes worker-1, worker-2 and so on, and {service} becomes the
URL of an HTTP stub that stands in for a payment or mail service.

Examples:
  redeliver test --effects-output '^charged' -- python3 worker.py
      two workers and three messages like order=o-1; an effect is a printed line with the key o-1
  redeliver test -- python3 worker.py
      effects are the worker's HTTP calls and what it writes to Redis
  redeliver test --effects 'cat charged.txt' --message 'id=p-{n} cents=999' -- node worker.js
      an effect is a line of this file with the key p-1
  redeliver test --postgres "$DATABASE_URL" --effects 'select id from payments' -- ./worker {name}
      an effect is a row, and faults are also injected around INSERT and COMMIT
  redeliver test --publish 'node publish.js {keys}' --effects-in paid -- node worker.js
      a library keeps the queue, and your command enqueues the messages
  redeliver test --workers 1 --message 'order=o-{n} account=a-{k}' -- python3 worker.py
      the messages of one account must be processed in order
  redeliver test --faults 2 --seconds 600 -- python3 worker.py
      pairs of faults too, for at most ten minutes
  redeliver test --case out/twice-o-2.json -- python3 worker.py
      one trial again, step by step
  redeliver test worker.json
      options from a file that 'redeliver init worker' wrote

Kinds of fault: killed-before and killed-after (SIGKILL), request-lost and answer-lost (the
connection breaks), paused, terminated (SIGTERM), renamed (killed, and restarted under another
{name}), failed (HTTP 503), outage (a server is down for 3 s and for a minute; or name short-outage
or long-outage) and published-twice. These run only if --with or --only names them: slow (a late
HTTP response), forgotten (a failover loses the step), memory-full and empty-restart.

The clocks of Python, Node, Ruby and JVM workers skip ahead together with the broker's, so you can
test with your production timeouts.

Exit codes: 0 every planned fault fired and nothing broke; 1 a violation was confirmed;
2 inconclusive, because something essential was not tested; 64 the command cannot be tested.

The manual is docs/real-workers.md.)";

}  // namespace redeliver::cli::help
