// Writes for consumer.py.
import { createInterface } from "node:readline";
import { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import pg from "pg";
import copy from "pg-copy-streams";
import Cursor from "pg-cursor";

const db = new pg.Client(process.env.DATABASE_URL);
await db.connect();

const modes = {
  plain: (_, sql) => db.query(sql),
  simple: (text) => db.query(text.replace("$1", "5")),
  parameters: (text) => db.query(text, [5]),
  prepared: (text) => db.query({ name: "add", text, values: [5] }),
  binary: (text) => db.query({ text, values: [5], binary: true }),
  limited: (text) => db.query({ text, values: [5], rows: 1 }),
  cursor: async (text) => {
    const cursor = db.query(new Cursor(text, [5]));
    await cursor.read(1);
    await cursor.close();
  },
  copy: (_, order) => pipeline(Readable.from([`${order}\t5\n`]), db.query(copy.from("copy by_copy from stdin"))),
};

for await (const line of createInterface({ input: process.stdin })) {
  const [mode, ...words] = line.split(" ");
  const result = await modes[mode](`update by_${mode} set cents = cents + $1 returning cents`, words.join(" "));
  console.log(result?.rowCount ?? 0);
}
