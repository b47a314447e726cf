#include "cli/syntax/help.h"

namespace redeliver::cli::help {

const std::string_view program =
    "redeliver checks whether a message is lost, or processed twice, under faults.\n"
    "It simulates whole systems with brokers, workers and databases, or tests your real worker.\n"
    "\n"
    "A story is a scenario file, a trial is one simulation of it, and a promise is a property\n"
    "that must hold. The same story and seed always give the same trial.";

const std::string_view after_program = R"(Begin with:
  redeliver list
      list the included systems and their stories
  redeliver run
      run them all, and explain each unexpected result
  redeliver replay four-promises --seed 7
      show one trial step by step: a worker dies between its work and its XACK
  redeliver replay crash-before-xack --seed 7 --at 60
      show the stream, the pending list and the tables after step 60, with changes marked
  redeliver explain crash-before-xack
      shrink a failing trial, show its cause, and suggest fixes
  redeliver report crash-before-xack --out page
      write the trial as an HTML page, page/report.html
  redeliver run poison-to-dead-letter --set worker.poison_threshold=5
      run a story with one setting changed
  redeliver init
      write mine.json, a commented story of a small system for you to edit
  redeliver mine.json
      run that story; pass a folder to run all stories in it
  redeliver explore four-promises --only crash
      try a crash at every step of the protocol; without --only, every kind of fault
  redeliver sweep standard --vary worker.idle_threshold=30s..10m
      compare the values of a setting
  redeliver merge shards
      combine a search that 'run' or 'explore' split over machines with --shard I/N --out shards
  redeliver course --out course
      write the course on at-least-once delivery, course/index.html
  redeliver test -- python3 worker.py
      inject faults into your own worker
  redeliver serve --port 6380
      run the broker for a real client: redis-cli -p 6380 XADD chat '*' user ada

Exit codes:
  0    every test passed, or every story gave its expected result
  1    a promise that should hold broke, another expectation was not met, or a replay differs
  2    inconclusive: nothing failed, but a required path was not reached or a trial hit a limit
  64   the command line or a file is invalid; one line says what is wrong and where
  70   redeliver itself failed, or could not write its output
  130  stopped by Ctrl-C (143: by SIGTERM); 'run' prints and writes its results so far

Read on: docs/README.md is the index of the manual, with three tutorials.
Run 'redeliver <command> --help' for help with a command.)";

const std::string_view after_list = R"(Examples:
  redeliver list                the included systems, and some stories of each
  redeliver list orders         all stories of one system
  redeliver list dead letter    the stories about a subject
  redeliver list jobs ordering  the same, in one system
  redeliver list promises       the promises that a story can expect to hold or to break
  redeliver list paths          the rare paths (coverage points) that a story can require
  redeliver list faults         the random faults of stories, and the single faults of explore
  redeliver list jobs settings  the settings that --set can change, with limits and defaults)";

const std::string_view after_init =
    R"(The story lists the important settings. Comments say what each one stands for in your code, which
values are allowed, and what the default is. Change the settings that differ in your system.

Examples:
  redeliver init
      write mine.json; run it with: redeliver run mine.json
  redeliver init stories/payments.json
  redeliver init worker
      write worker.json for a worker in any language; run it with: redeliver test worker.json
  redeliver init worker --compose deploy/compose.yaml
      draft the test of an application; a compose file in this folder needs no option
  redeliver init worker ci/billing.json --effects 'cat charged.txt' -- python3 worker.py
      save these options of 'redeliver test' in the file)";

const std::string_view after_run =
    R"(Each story says which promises must hold, which must break, and which rare paths (coverage points)
must be reached. A story is a FAIL (exit code 1) if it misses an expectation, and UNPROVEN (2) if an
expectation was not tested.

Examples:
  redeliver run
      run all included stories, except the benchmark 'long', and sum them up on one screen
  redeliver run --verbose
      the same, with a row for each story
  redeliver run crash-before-xack mine/story.json --seeds 1000
      run two stories with the seeds 1 to 1,000
  redeliver run orders
      run all stories of one system; 'redeliver list' shows the systems
  redeliver run stories/ findings/standard/31/case.json
      run every story in a folder and its subfolders, and the trial that a case file stores
  redeliver run standard --set worker.idle_threshold=5s --out findings
      change one setting; findings/report.html shows the results and links to each failure
  redeliver run --bugs --out findings
      run all included stories, then search once for each planted bug to measure the search
  redeliver run --json | jq '.stories[] | select(.as_expected | not) | .name'

Files in the --out folder:
  report.html      all stories on one HTML page
  report.json      the output of --json
  junit.xml        a test case for each expectation, for CI
  summary.md       a step summary for GitHub Actions
  annotations.txt  job annotations for GitHub Actions
  STORY/SEED/      for an unexpected result: case.json for replay and explain; for the first seed
                   also shrunk.json, trace.jsonl and report.html; STORY-2 for a repeated name

Ctrl-C stops the run and prints the results so far. A second Ctrl-C exits at once.

Columns: the number of seeds; the messages that were lost, that took effect twice, and that were
processed again; the median and 99th percentile of the time until a message takes effect; the
outcome. The effect depends on the system: a reply, a charge or a finished job.)";

const std::string_view after_sweep =
    R"(Runs the same seeds with every combination of the values, and prints a row for each.

Columns, and their names in conditions:
  lost, twice, redone      lost, answered_twice, worked_twice: numbers of messages, over all seeds
  p50, p99                 wait_p50, wait_p99: the median and 99th percentile of the time until a
                           message takes effect; a lost message counts as an infinite wait
  recovery                 recovery: how long the messages of a crashed worker wait until work on
                           them resumes (99th percentile)
  backlog                  backlog: the peak number of unread or unacknowledged messages
  stream                   stream_length: the peak length of the longest stream, topic or
                           queue, including acknowledged messages
  drain                    drain: the time from the last new message until the backlog is gone

If the backlog reaches 10 messages, a plot below the table shows it over time (the lag).

A condition is a name, one of = < <=, and a number, a share (0.5%) or a duration. redeliver
recommends the cheapest values that meet all conditions: fewest actors, then least repeated work,
then shortest waits. It first tests them with other seeds, and with each value 10 % lower and
higher. They must also keep the story's promises under every single fault in which the servers keep
their data. A condition that something must never happen is checked under all single faults. If no
value survives them all, it recommends the best one, names the faults that break it, and exits with 1.

Examples:
  redeliver sweep standard --vary worker.idle_threshold=30s..10m
      try both ends, and round values between them
  redeliver sweep mine.json --vary worker.idle_threshold=1m,5m --vary worker.batch=1,5,20 --out swept
      try six combinations; swept/sweep.svg shows the cost of faster recovery
  redeliver sweep mine.json --vary worker.idle_threshold=30s..10m --want 'answered_twice=0, wait_p99<2m'
      recommend a value that meets both conditions
  redeliver sweep delays-under-crashes --vary mechanism=redis,table --per-message requests
      compare two designs; 'redeliver list delays --settings' shows the settings of this system

Exit codes: 0 done, and a combination meets the conditions, if any; 1 no combination meets them
and keeps the promises.
Ctrl-C stops the sweep and keeps the results so far.)";

const std::string_view after_replay = R"(Examples:
  redeliver replay crash-before-xack --seed 7
      show the trial of one seed, and the verdict on every promise
  redeliver replay findings/standard/31/case.json
      replay a case; it stores the plan and seed, so it survives changes to redeliver; the last
      lines say whether the trial matches the recording
  redeliver replay crash-before-xack --seed 7 --at 60
      show all tables after step 60: + added, - removed, ~ changed, with the old value in [ ]
  redeliver replay crash-before-xack --seed 7 --all
      also show every request and reply
  redeliver replay crash-before-xack --seed 7 --chart
      draw a sequence diagram in ASCII, with a column for each node and time running downward

The marks in a timeline (ASCII if the locale is not UTF-8):
  ✂ ! crash     ↻ ^ restart    ‖ = pause     ✗ x lost        ⇉ % claim       ⚑ * promise broken
  ● o stored    ○ . absorbed   † d dead letter   ⌫ < forgotten   ╪ # network or clock
  ✚ + faults end)";

const std::string_view after_explain =
    R"(Shrinks a failing trial for as long as the same promise breaks in the same way. It drops faults,
messages and actors, moves faults earlier, and rounds times. It then prints the chain of causes,
checks which faults are needed, and changes one setting at a time to find fixes. With --out, each
result comes with the command that replays it. A fix that changes several lines is saved as a
story of its own, out/STORY/repaired.json, and comes with the command that checks it.

If a story has no faults and its seeds break nothing, explain first tries single faults in it, as
'explore' does, within --budget-trials and --seconds.

Examples:
  redeliver explain crash-before-xack
      explain the first seed that breaks a promise
  redeliver explain crash-before-xack --out small.json
      also save the shrunk case after each improvement
  redeliver explain standard --set worker.deduplicate=none --set database.unique_reply=absent
      change two settings first
  redeliver explain findings/standard/31/case.json --out small.json --json
      explain a case that 'run --out' wrote

Exit codes: 0 the story expects the promise to break, or does not mention it; 1 the story expects it
to hold; 2 nothing broke, or a budget ran out before shrinking finished.)";

const std::string_view after_explore =
    R"(Strategies:
  enumerate   removes the story's own faults, runs a baseline trial, and tries every kind of fault at
              every point of every step; with --faults 2, also a second fault at each later step
  random      runs one seed after another with the story's pinned and random faults, as 'run' does
  swarm       like random, but each seed turns off about half of the kinds of fault
  priority    reorders events without faults, by random priorities that change at random steps
  mutate      starts like random, then varies the plans that reached something new or rare
  exhaustive  tries every order of concurrent steps in a tiny story, without faults and with each
              single fault

Examples:
  redeliver explore crash-before-xack
      try all single faults, and print the verdict, the reason and a fix
  redeliver explore stories --only crash --out found
      try a crash at every step of each story in a folder; found/junit.xml has the results for CI
  redeliver explore four-promises --faults 2
      also try pairs of crash, lose_request, lose_reply and crash_server, or of the kinds in --only
  redeliver explore standard --strategy swarm --seconds 60 --out found
      search for a minute; found/report.html shows the results, and the first trial that breaks a
      promise is saved in found/standard/<promise>/case.json

A promise under "holds" must hold in every trial, whatever is under "breaks". A fix that changes
several lines is saved as STORY/repaired.json, in the --out folder or else in out/.

{kinds}
Reordering: message arrivals, ends of work and process starts can overtake each other if they are
due within --slack (default 5ms, or 1us for exhaustive). Each connection stays first in, first out.

docs/explanation/search.md describes each strategy and what it covers.)";

const std::string_view after_review =
    R"(The test of an application stores its evidence in its output folder. 'review' judges that again,
with the accept file as it is now, and rewrites the reports. It has the exit codes of 'test', and
exits with 2 if the verdict needs a trial that was not run.

In a terminal, it first asks the open questions, offers the new findings, and saves your replies.
Without a terminal, it takes replies from a pipe.

Examples:
  redeliver review
  redeliver review --verbose
  redeliver review out --accept accept.txt
  yes | redeliver review)";

const std::string_view after_merge =
    R"(Give every shard the same 'run' or 'explore' command, with its own --shard I/N. Each writes a
journal, and the same command continues it after a kill. A shard exits with 0 when it is done,
whatever it found. 'merge' prints what one machine would have printed, and has its exit code. It
needs the same build of the program, and the story files under the same paths.

The shards of 'test' are merged in the same way, by default into the folder 'out'. Such a shard
exits with the code for its own part, and starts from the beginning after a kill.

Examples:
  redeliver run standard --seeds 100000 --shard 1/2 --out shards
  redeliver run standard --seeds 100000 --shard 2/2 --out shards
  redeliver merge shards --out findings

docs/guides/ci.md has recipes for GitHub Actions, GNU parallel, Slurm and Kubernetes.)";

const std::string_view after_report =
    R"(Writes the trial as a trace, DIR/trace.jsonl, and generates every format from it. Also writes
DIR/case.json, which you can pass to replay and explain.

Formats:
  html         report.html, a self-contained HTML page
  json         trace.json, the trace as one JSON document
  mermaid      sequence.mmd, a sequence diagram for GitHub and GitLab
  perfetto     perfetto.json, slices, flows and counters for ui.perfetto.dev
  shiviz       shiviz.log, every step with its vector clock, for ShiViz
  csv          ledger.csv, one row with the outcome of each message
  ascii        chart.txt, a sequence diagram in ASCII, for a terminal
  junit        junit.xml, a test case for each promise, for CI
  summary      summary.md, a step summary for GitHub Actions
  annotations  annotations.txt, job annotations for GitHub Actions

Examples:
  redeliver report crash-before-xack --out page
      write page/report.html
  redeliver report findings/standard/31/case.json --out page
      report a case that 'run --out' wrote
  redeliver report long --out page --around 4000000 --steps 5000
      keep only the 5,000 steps around one step of a long trial
  redeliver report page/trace.jsonl --out page --format json
      convert an existing trace from any machine
  redeliver report no-reply-key --out ci --format junit,summary,annotations
      write the files for CI

docs/reference/reports.md describes traces, and how to open each format.)";

const std::string_view after_bench =
    R"(A planted bug is one wrong value in a small system that has no other flaw. Each is a mistake from
real systems. A trial finds the bug if the bug's promise breaks, and the same plan and seed keep
that promise once the bug is removed.

Strategies:
  random, swarm   one seed after another with the small system's random faults; see explore --help
  priority        other orders of events, each with one random fault
  mutate          starts like random, then varies the plans that reached something new or rare
  enumerate-1     every single fault at every step
  enumerate-2     single faults, then pairs, of crash, long_pause, lose_request, lose_reply and
                  lose_server; only for bugs that need two faults

Examples:
  redeliver bench --bugs
      search for every bug, twenty times each
  redeliver bench --bugs --repeats 1
      check in a minute or two that all bugs are found
  redeliver bench --bugs --only lease-without-fencing --out found
      search for one bug; found/lease-without-fencing/case.json is its smallest case, for replay and
      explain, and found/report.html has the table

Exit codes: 0 all bugs were found, and each is as hard to find as the catalogue says; 1 if not.
docs/results.md compares the strategies.)";

const std::string_view after_serve =
    R"(Runs the simulated broker on a socket, with the real clock. It writes nothing to disk. Stop it with
Ctrl-C, or Redis also with SHUTDOWN.

Redis supports streams, consumer groups, the other commands that workers need, RESP2 and RESP3.
Kafka is one node with both group protocols, idempotent producers and transactions. It creates
topics on first use. --redis-version, --max-clients, --max-output, --max-request and
--enable-debug-command are only for Redis.
RabbitMQ is one node that speaks AMQP 0-9-1. SQS speaks the JSON protocol, and its --queue also
takes attributes: NAME:Attribute=value,...

The default port is 6379 for Redis, 9092 for Kafka, 5672 for RabbitMQ and 9324 for SQS.

Examples:
  redeliver serve
      listen on 127.0.0.1:6379, and behave like redis-server 7.0.15
  redeliver serve --port 0 --redis-version 7.2
      listen on a free port, which the first line of output shows
  redeliver serve --address 0.0.0.0 --allow-remote
      accept connections from the whole network; there is no password
  redeliver serve kafka --topic orders:3
      be a Kafka broker on 127.0.0.1:9092, with a topic of three partitions
  redeliver serve sqs --queue orders:VisibilityTimeout=60
      be SQS on 127.0.0.1:9324, with one queue

docs/guides/serve.md lists what each broker supports.)";

const std::string_view after_test =
    R"(Runs your worker unchanged, in any language, against a Redis, Kafka, RabbitMQ or SQS of its own.
At every step of its protocol the worker is killed, paused or disconnected, one fault in each trial.
redeliver then counts the effects: no message may be lost or processed twice. The summary lists what
was not tested.

The worker finds Redis in REDIS_URL, or in REDIS_HOST and REDIS_PORT, and Kafka in
KAFKA_BOOTSTRAP_SERVERS or KAFKA_BROKERS. In its arguments, {host} and {port} become the broker's
address, {kafka} becomes Kafka's, {name} becomes worker-1, worker-2 and so on, and {service} becomes
the URL of an HTTP stub that stands in for a payment or mail service. RabbitMQ is in AMQP_URL
and {amqp}. With --broker sqs, the queue is in QUEUE_URL and {queue}.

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
  redeliver test --topic orders:3 --message '{"order": "o-{n}"}' -- python3 consumer.py
      Kafka, with three partitions and JSON records
  redeliver test --procfile Procfile --postgres empty --request './place-order {key}'
      a whole application; after each trial, its data must equal that of a trial without faults
  redeliver test --faults 2 --seconds 600 -- python3 worker.py
      pairs of faults too, for at most ten minutes
  redeliver test --case out/twice-o-2.json -- python3 worker.py
      one trial again, step by step
  redeliver test worker.json
      options from a file that 'redeliver init worker' wrote

Kinds of fault: killed-before and killed-after (SIGKILL), request-lost and answer-lost (the
connection breaks), paused, terminated (SIGTERM), renamed (killed, and restarted under another
{name}), failed (HTTP 503), outage (a server is down for 3 s and for a minute; or name short-outage
or long-outage), published-twice, rolling-deployment and break-during-recovery. These run only if
--with or --only names them: slow (a late HTTP response), call-never-answered, forgotten (a failover
loses the step), memory-full and empty-restart. Kafka adds killed-late (after an auto-commit),
expelled, joined, slow and leader-moves, and with --with no-committed-offset and offset-out-of-range.
RabbitMQ adds timed-out, cancelled, broker-restarts and blocked, and SQS failed-in-part, ignored,
delivered-twice and blocked. silent-connection needs --with, except on Kafka and RabbitMQ. An
application also gets retries, overlaps, second-replica, deployment and backlog.

The clocks of Python, Node, Ruby, JVM and Go workers skip ahead together with the broker's, so you
can test with your production timeouts.

Exit codes: 0 every planned fault fired and nothing broke; 1 a violation was confirmed;
2 inconclusive, because something essential was not tested; 64 the command cannot be tested.

The manual is docs/reference/workers.md, and docs/tutorials/first-worker.md is a tutorial.)";

const std::string_view short_test =
    R"(Kills, pauses and disconnects your unchanged code at every step of its protocol,
and checks that no message or request is lost or processed twice. All of it runs
in a sandbox, which keeps your real files and servers safe.

A worker finds its broker in REDIS_URL, KAFKA_BROKERS, AMQP_URL or QUEUE_URL:
  --broker NAME           redis, kafka, rabbitmq or sqs; only sqs needs this
  --message FIELDS        a message; {n} is its number (default order=o-{n})
  --publish COMMAND       enqueue {keys} with your own queue library
  --effects COMMAND       a command or query that lists the keys of done work
  --effects-output REGEX  a line that the worker prints when its work is done
  --postgres URL          a database of which the workers get a private copy

An application's data is compared after each fault:
  --procfile FILE         its services
  --flow COMMAND          a script that uses it over HTTP; {key} is a new word
  --request COMMAND       one command that gives it work, in place of a flow
  --postgres empty        a new database; also --mysql and --mongodb
  --set-up COMMAND        run once before the services, such as migrations
  --host NAME:PORT        answer for an outside host, such as a payment API
  --ignore TABLE          leave a table or a column out of the comparison

The run:
  --first                 stop at the first finding
  --seconds N             stop after this long
  --only KIND             inject only this kind of fault
  --accept FILE           findings and answers that you accept
  --case FILE             replay one trial, step by step
  --json                  print one JSON document

Examples:
  redeliver test --effects-output '^charged' -- python3 worker.py
  redeliver test --procfile Procfile --postgres empty --flow 'sh buy.sh {key}'
  redeliver test worker.json

FILE holds the same options. 'redeliver init worker' writes one, and drafts it
from a compose file if the folder has one.

Exit codes: 0 passed, 1 failed, 2 inconclusive, 64 cannot be tested.

Run 'redeliver test --help --verbose' for all options and kinds of fault.
docs/tutorials/first-worker.md and first-application.md are tutorials.)";

const std::string_view after_completion =
    R"text(Tab then completes commands, options, files, and the names of stories, settings and faults. The
script asks the program for them, so it needs no update when you upgrade.

Add the line for your shell to its start-up file. In zsh, put it after compinit:
  ~/.bashrc                   eval "$({0} completion bash)"
  ~/.zshrc                    eval "$({0} completion zsh)"
  ~/.config/fish/config.fish  {0} completion fish | source)text";

}  // namespace redeliver::cli::help
