// `redis`, with the arguments and replies of ioredis.

const redisCommands = `xadd xlen xrange xrevrange xdel xtrim xread xreadgroup xack xpending xclaim xautoclaim xgroup xinfo
    xsetid watch unwatch set get del exists expire pexpire expireat pexpireat ttl pttl persist rename type flushall setnx
    setex psetex getset mget incr decr incrby decrby zadd zrem zcard zscore zcount zrange zrangebyscore zrevrangebyscore
    zpopmin zremrangebyscore hset hmset hsetnx hget hmget hgetall hkeys hvals hlen hexists hdel hincrby lpush rpush lpop
    rpop lrange llen sadd srem sismember smembers scard`.split(/\s+/);

/** @param {string} name */
function unknownCommand(name) {
    const found = `found the Redis command ${name}, which the model does not have`;
    if (/^(eval|script|fcall|definecommand)/i.test(name)) return `${found}; write the script in redis.atomic(r => ...)`;
    if (/^(multi|exec|discard)$/i.test(name)) return `found a lone ${name}; write redis.multi().set(...).exec()`;
    if (/^b[lrz]/i.test(name)) return `${found}; poll with the form that does not block`;
    return found + advice(name.toLowerCase(), redisCommands);
}

/**
 * Rewrites the forms of arguments that only ioredis has. interpreter.cpp flattens arrays and converts the rest to text.
 * @param {string} name
 * @param {any[]} given
 */
function redisArguments(name, given) {
    const last = given[given.length - 1];
    if (typeof last === "function") refuse(`found a callback for redis.${name}; await the call instead`);
    if ((name !== "hset" && name !== "hmset") || given.length !== 2 || typeof last !== "object" || last === null) return given;
    if (Array.isArray(last)) return given;
    return [given[0], ...(last instanceof Map ? last : Object.entries(awaited(last)))];
}

/**
 * @param {string} name
 * @param {any} reply
 */
function redisReply(name, reply) {
    if (name !== "hgetall" || !Array.isArray(reply)) return reply;
    return Object.fromEntries(reply.flatMap((field, at) => (at % 2 ? [] : [[field, reply[at + 1]]])));
}

/**
 * Gives `client` a method for each command, and `call`. They are created on first use, because a restart copies every
 * function that exists.
 * @param {Record<string, any>} client
 * @param {(name: string, given: any[]) => any} run
 */
function withCommands(client, run) {
    const command = (/** @type {string} */ name) => {
        if (!redisCommands.includes(name)) return () => refuse(unknownCommand(name));
        return (/** @type {any[]} */ ...given) => run(name, redisArguments(name, given));
    };
    client.call = (/** @type {string} */ name, /** @type {any[]} */ ...given) => command(String(name).toLowerCase())(...given);
    const methods = {
        get(/** @type {object} */ base, /** @type {string | symbol} */ name) {
            if (typeof name !== "string" || name in base || name === "then" || name === "toJSON") return base[name];
            return Object.defineProperty(client, name, {value: command(name)})[name];
        },
    };
    return Object.setPrototypeOf(client, new Proxy({}, methods));
}

/** @param {boolean} isAtomic Whether the commands are wrapped in MULTI and EXEC. */
function redisBatch(isAtomic) {
    const site = host.site();
    ask(verbs.visit, site);
    /** @type {string[][]} */
    const queued = [];
    /** @param {any[]} replies */
    const pairs = (replies) =>
        replies.map((reply, at) => (reply instanceof Error ? [reply] : [null, redisReply(queued[at][0], reply)]));
    const batch = {
        async exec() {
            const commands = isAtomic ? [["multi"], ...queued, ["exec"]] : queued;
            // Each command ends with a null.
            const replies = await send(verbs.redis_batch, site, ...commands.flatMap((words) => [...words, null]));
            if (!isAtomic) return pairs(replies);
            if (replies.at(-1) instanceof Error) throw replies.at(-1);
            return replies.at(-1) && pairs(replies.at(-1));
        },
    };
    return withCommands(batch, (name, given) => queued.push([name, ...given.flat().map((word) => String(word ?? ""))]) && batch);
}

/** @type {Map<string, {body: Function, line: number, result?: unknown, error?: unknown}>} */
const atomics = new Map();
let lastAtomic = 0;
const insideAtomic = withCommands({}, (name, given) => redisReply(name, ask(verbs.redis, 0, name, given)));

/**
 * Runs on the server, each time that the request arrives there.
 * @param {string} id
 */
function runAtomic(id) {
    const call = atomics.get(id);
    if (!call) return "";
    try {
        call.error = undefined;
        call.result = call.body(insideAtomic);
    } catch (error) {
        call.error = error;
    }
    if (call.result instanceof Promise)
        refuse("found an async function for redis.atomic; its commands return at once, so remove async and await", call.line);
    return json(call.result);
}

const redis = withCommands(
    {
        multi: (/** @type {any[][]} */ commands = []) =>
            [...commands].reduce((batch, words) => batch.call(...words), redisBatch(true)),
        pipeline: (/** @type {any[][]} */ commands = []) =>
            [...commands].reduce((batch, words) => batch.call(...words), redisBatch(false)),
        async atomic(/** @type {Function} */ body) {
            const id = String(++lastAtomic);
            atomics.set(id, {body: expect(body, "function", "redis.atomic"), line: host.line()});
            await send(verbs.atomic, 0, id);
            const {result, error} = atomics.get(id);
            atomics.delete(id);
            if (error) throw error;
            return result;
        },
    },
    (name, given) => {
        const reply = send(verbs.redis, 0, name, given);
        return name === "hgetall" ? reply.then((fields) => redisReply(name, fields)) : reply;
    },
);
