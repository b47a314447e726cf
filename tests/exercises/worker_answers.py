"""Known answers to the exercises with code: edits to a starter, and the parts that they earn."""

REPLY = '        post("/replies", {"run": run, "reply": reply})\n'
KEY = (REPLY, REPLY.replace("})", "}, idempotency_key=run)"))
CLAIM = (
    "    streams = ",
    """    if claimed := redis("XAUTOCLAIM", STREAM, GROUP, NAME, 30000, 0, "COUNT", 1)[1]:
        return claimed
    streams = """,
)
MARK_FIRST = (
    REPLY,
    f'        if redis("SET", "seen:" + run, 1, "NX"):\n    {REPLY}',
)
ACK_FIRST = (
    '    run = fields["run"]\n',
    '    run = fields["run"]\n    redis("XACK", STREAM, GROUP, entry_id)\n',
)


def dead_letter(deliveries):
    return (
        "        print(error)\n",
        f"""        if redis("XPENDING", STREAM, GROUP, entry_id, entry_id, 1)[0][3] >= {deliveries}:
            redis("MULTI")
            redis("SET", "status:" + run, "failed")
            redis("XADD", "runs:dead", "*", "run", run)
            redis("XACK", STREAM, GROUP, entry_id)
            redis("EXEC")
""",
    )


NODE_LAB = [
    ("{run, reply})", "{run, reply}, run)"),
    (
        "    const streams = ",
        """    const [, claimed] = await redis("XAUTOCLAIM", STREAM, GROUP, NAME, 30000, 0, "COUNT", 1);
    if (claimed.length > 0) return claimed;
    const streams = """,
    ),
    (
        "        console.log(error.message);\n",
        """        const [row] = await redis("XPENDING", STREAM, GROUP, entryId, entryId, 1);
        if (row[3] >= 3) {
            await redis("MULTI");
            await redis("SET", `status:${run}`, "failed");
            await redis("XADD", "runs:dead", "*", "run", run);
            await redis("XACK", STREAM, GROUP, entryId);
            await redis("EXEC");
        }
""",
    ),
]

SUBTRACT = "await db.query(`UPDATE payments SET credit = credit - $1 WHERE id = 'p'`, [m.total]);"


def read_then_write(condition, lock=""):
    return (
        SUBTRACT,
        f"""await db.transaction(async () => {{
            const {{rows: [{{refunded}}]}} = await db.query(`SELECT refunded FROM payments {lock}`);
            if ({condition}) await db.query(
                `UPDATE payments SET refunded = $1, credit = credit - $2`, [m.total, m.total - refunded]);
        }});""",
    )


EARLY_ACK = ("    await m.ack();\n", "")
LATE_ACK = ("[m.id]);\n", "[m.id]);\n    await m.ack();\n")
STABLE_KEY = ("uuid()", "m.id")
SKIP_DUPLICATE = ("VALUES ($1)", "VALUES ($1) ON CONFLICT DO NOTHING")


def give_up(after, then="return m.ack();"):
    return (
        "    const {ok}",
        f"""    if (m.attempt > {after}) {{
        await db.query(`INSERT INTO failed_orders VALUES ($1, $2) ON CONFLICT DO NOTHING`, [m.id, m.attempt]);
        {then}
    }}
    const {{ok}}""",
    )


WORKER_ANSWERS = {
    "acknowledge-last.js": {
        "starter": ([], []),
        "repair": ([EARLY_ACK, LATE_ACK], "all"),
        "never": ([EARLY_ACK], []),
    },
    "harmless-repeat.js": {
        "starter": ([], []),
        "repair": ([STABLE_KEY, SKIP_DUPLICATE], "all"),
        "only-key": ([STABLE_KEY], []),
        "only-insert": ([SKIP_DUPLICATE], []),
    },
    "three-deliveries.js": {
        "starter": ([], []),
        "repair": ([give_up(3)], "all"),
        "no-ack": ([give_up(3, "return;")], []),
        "at-once": ([give_up(1)], []),
        "too-late": ([give_up(4)], ["faults"]),
    },
    "running-total.js": {
        "starter": ([], []),
        "repair": ([read_then_write("m.total > refunded", "FOR UPDATE")], "all"),
        "no-lock": ([read_then_write("m.total > refunded")], ["repeat", "order"]),
        "one-worker": (
            [read_then_write("m.total > refunded"), ("count: 2", "count: 1")],
            ["repeat", "order"],
        ),
        "any-order": ([read_then_write("true", "FOR UPDATE")], ["repeat"]),
        "knows-the-answer": ([(SUBTRACT, "await db.query(`UPDATE payments SET credit = 970`);")], []),
        "own-promise": ([("if (!allowed.includes(credit))", "if (false)")], []),
    },
    "lab.py": {
        "starter": ([], ["ack", "share"]),
        "repair": ([KEY, CLAIM, dead_letter(3)], "all"),
        "gives-up-at-once": ([KEY, CLAIM, dead_letter(1)], []),
        "marks-first": ([MARK_FIRST, CLAIM], []),
        "acknowledges-first": ([KEY, ACK_FIRST], []),
    },
    "lab.mjs": {
        "starter": ([], ["ack", "share"]),
        "repair": (NODE_LAB, "all"),
    },
    "fresh-key.py": {
        "starter": ([], []),
        "repair": ([("os.urandom(16).hex()", 'fields["order"]')], "all"),
        "entry-id": ([("os.urandom(16).hex()", "entry_id")], ["retry"]),
        "customer": ([("os.urandom(16).hex()", 'fields["customer"]')], []),
    },
    "fresh-key.mjs": {
        "starter": ([], []),
        "repair": ([("randomUUID())", "fields.order)")], "all"),
    },
}
