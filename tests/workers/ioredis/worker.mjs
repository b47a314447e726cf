// A worker on a group of a Redis stream that charges cards:  worker.mjs MISTAKE NAME
//
//   none                one charge for each order, by an idempotency key
//   acknowledges_first  XACK, then the charge
//   no_unique_key       charges without that key
//   marks_first         SET NX, then the charge: whoever comes next takes it for done
//   swallows_errors     acknowledges what has failed
//   reads_only_new      never looks at what it had in hand when it died
//   short_threshold     claims what others are still at work on
//   deletes_consumer    at shutdown, with what that has in hand
//   keeps_dead_letters  sets a message aside, and leaves it pending
//   ends_when_cut       at the first lost connection

import Redis from 'ioredis';
import { setTimeout as sleep } from 'node:timers/promises';

const [mistake, name] = process.argv.slice(2);
const has = (other) => mistake === other;
const stream = 'orders';
const group = 'billing';
const redis = new Redis(process.env.REDIS_URL, { keepAlive: 60_000, ...(has('ends_when_cut') ? { retryStrategy: null } : {}) });
redis.on('error', (error) => console.log(error.message));

let isStopping = false;
process.on('SIGTERM', () => (isStopping = true));

async function charge(order) {
    const answer = await fetch(`${process.env.REDELIVER_SERVICE_URL}/charges`, {
        method: 'POST',
        headers: has('no_unique_key') ? {} : { 'Idempotency-Key': order },
        body: JSON.stringify({ order })
    });
    if (!answer.ok) throw new Error(`the service answers ${answer.status}`);
}

async function work(id, order, cents) {
    if (has('acknowledges_first')) await redis.xack(stream, group, id);
    if (has('short_threshold')) await sleep(100);
    if (isNaN(cents)) {
        await redis.xadd('dead', '*', 'order', order);
        if (has('keeps_dead_letters')) return;
    } else if (!has('marks_first') || (await redis.set(`seen:${order}`, 1, 'NX'))) {
        await charge(order);
    }
    await redis.xack(stream, group, id);
}

async function workOn(entries) {
    for (const [id, fields] of entries) {
        if (isStopping) return;
        if (!fields) continue; // Trimmed since.
        const { order, cents } = Object.fromEntries(fields.flatMap((_, i) => (i % 2 ? [] : [fields.slice(i, i + 2)])));
        try {
            await work(id, order, cents);
        } catch (error) {
            console.log(error.message);
            if (has('ends_when_cut')) throw error;
            // Otherwise it stays pending, and whoever claims it tries again.
            if (has('swallows_errors')) await redis.xack(stream, group, id);
        }
    }
}

async function read(from, ...options) {
    const found = await redis.xreadgroup('GROUP', group, name, 'COUNT', 2, ...options, 'STREAMS', stream, from);
    return found?.[0][1] ?? [];
}

try {
    await redis.xgroup('CREATE', stream, group, '0', 'MKSTREAM');
} catch (error) {
    if (!error.message.startsWith('BUSYGROUP')) throw error;
}
if (!has('reads_only_new')) await workOn(await read('0'));
while (!isStopping) {
    if (!has('reads_only_new')) {
        const threshold = has('short_threshold') ? 10 : 30000;
        await workOn((await redis.xautoclaim(stream, group, name, threshold, '0'))[1]);
    }
    await workOn(await read('>', 'BLOCK', 2000));
}
if (has('deletes_consumer')) await redis.xgroup('DELCONSUMER', stream, group, name);
redis.disconnect();
