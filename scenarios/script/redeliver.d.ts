// What a script of redeliver can use. Keep this file beside your scripts, and your editor completes and checks them.
// docs/guides/script.md has the details.

/** Milliseconds, or a text such as "30s". */
type Time = number | `${number}${"us" | "ms" | "s" | "m" | "h"}`;

/** A message of the workload, with the fields that `messages` or `publish` gave it. */
interface Message {
    /** Such as "message-1". */
    id: string;
    /** The ordering key, such as "key-1". */
    key: string;
    [field: string]: any;
}

interface Delivery extends Message {
    /** The number of this delivery, from 1. */
    readonly attempt: number;
    ack(): Promise<void>;
    nack(): Promise<void>;
    /** Restarts the message's timeout. Only on SQS and Redis. */
    extend(): Promise<void>;
}

/** What a failed call throws. */
interface CallError extends Error {
    /** With "refused", nothing was sent. With "no_answer", the call may have taken effect. */
    kind: "refused" | "no_answer" | "error";
    /** PostgreSQL's error code, such as "23505". */
    code?: string;
    constraint?: string;
}

// ------------------------------------------------------------------ declarations

/** Each default is true or false, a whole number, a time such as "30s", or a list of words that starts with the default. */
declare function settings(defaults: Record<string, boolean | number | Time | string[]>): void;
/** The values of the settings. Times are milliseconds. */
declare const cfg: Record<string, any>;

declare function broker(kind: "redis" | "sqs" | "pulsar"): void;
declare function broker(kind: "rabbitmq", options?: {confirms?: boolean}): void;
declare function broker(kind: "rocketmq", options?: {flush?: "async" | "sync"}): void;
declare function broker(
    kind: "kafka",
    options?: {
        brokers?: number;
        acks?: "all" | "1" | "0";
        min_insync_replicas?: number;
        flush?: "async" | "sync";
        rebalance?: "eager" | "cooperative" | "consumer";
        session_timeout?: Time;
        metadata_age?: Time;
        delivery_timeout?: Time;
        buffer?: number;
        max_block?: Time;
    },
): void;

interface QueueOptions {
    /** How long a consumer may hold a message. */
    timeout?: Time;
    /** The deliveries before the broker dead-letters a message. */
    attempts?: number;
    /** The queue that gets those dead letters. */
    dead?: string;
    /** Whether this queue holds dead letters. */
    dead_letters?: boolean;
    partitions?: number;
    ordered?: boolean;
    retry_delay?: Time;
}
declare function queues(all: Record<string, QueueOptions>): void;

declare function database(options: {replication?: "asynchronous" | "synchronous"; timeout?: Time}): void;
/** CREATE TABLE, CREATE INDEX, and INSERT for the first rows. */
declare function schema(sql: string): void;

declare function workload(load: {
    runs?: number;
    sessions?: number;
    hot_session_percent?: number;
    span?: Time;
    poison?: number;
    killers?: number;
    flaky?: number;
    failures?: number;
    duplicates?: number;
    arrivals?: object;
    messages?: object[];
}): void;
/** The fields of message `n`, from 1. */
declare function messages(payload: (n: number) => object): void;

type ServiceHandler = (request: any, state: any) => unknown;
interface ServiceOptions {
    state?: object;
    time?: Time | {from: Time; to: Time};
    fails?: `${number}%`;
    capacity?: number;
    overload?: "queue" | "refuse";
    honours_keys?: boolean;
    key_lifetime?: Time;
}
/** A third party. Each call is atomic, and an error that the handler throws is the call's error. */
declare function service(name: string, handler?: ServiceHandler): void;
declare function service(name: string, options: ServiceOptions, handler?: ServiceHandler): void;

/** Returning accepts the message. After a failed call, the user tries again. */
declare function onRequest(handler: (message: Message) => unknown): void;
declare function onRequest(options: {count?: number}, handler: (message: Message) => unknown): void;
declare function consume(queue: string, handler: (message: Delivery) => unknown): void;
declare function consume(
    queue: string,
    options: {count?: number; batch?: number; group?: string},
    handler: (message: Delivery) => unknown,
): void;
/** Runs `round` again and again. It gets the name of its process, such as "worker-1". */
declare function loop(name: string, round: (me: string) => unknown): void;
declare function loop(name: string, options: {count?: number; pause?: Time}, round: (me: string) => unknown): void;

// ------------------------------------------------------------------ calls

interface QueryResult {
    command: string;
    rowCount: number | null;
    /** As in node-postgres, a bigint, a count and a sum are strings. */
    rows: Record<string, any>[];
}
interface Queryable {
    query(sql: string | {text: string; values?: unknown[]}, values?: unknown[]): Promise<QueryResult>;
}
declare const db: Queryable & {
    /** Each db.query in `body` is part of the transaction. An error rolls it back. */
    transaction<T>(body: (db: Queryable) => Promise<T>): Promise<T>;
    /** Takes a connection out of the pool. */
    connect(): Promise<Queryable & {release(): void}>;
};

type RedisCommand =
    | `x${"add" | "len" | "range" | "revrange" | "del" | "trim" | "read" | "readgroup" | "ack" | "pending"}`
    | `x${"claim" | "autoclaim" | "group" | "info" | "setid"}`
    | ("watch" | "unwatch" | "set" | "get" | "del" | "exists" | "persist" | "rename" | "type" | "flushall")
    | `${"" | "p"}${"expire" | "expireat" | "ttl" | "setex"}`
    | ("setnx" | "getset" | "mget" | `${"incr" | "decr"}${"" | "by"}`)
    | `z${"add" | "rem" | "card" | "score" | "count" | "range" | "popmin" | `${"" | "rev" | "rem"}rangebyscore`}`
    | `h${"set" | "mset" | "setnx" | "get" | "mget" | "getall" | "keys" | "vals" | "len" | "exists" | "del" | "incrby"}`
    | ("lpush" | "rpush" | "lpop" | "rpop" | "lrange" | "llen" | "sadd" | "srem" | "sismember" | "smembers" | "scard");
type RedisCommands<Reply> = Record<RedisCommand | "call", (...words: unknown[]) => Reply>;
interface RedisBatch extends RedisCommands<RedisBatch> {
    /** Null if a watched key has changed. */
    exec(): Promise<[error: Error | null, reply?: any][] | null>;
}
declare const redis: RedisCommands<Promise<any>> & {
    multi(commands?: unknown[][]): RedisBatch;
    pipeline(commands?: unknown[][]): RedisBatch;
    /** Stands for a Lua script. `body` runs on the server, where each command returns at once. */
    atomic<T>(body: (server: RedisCommands<any>) => T): Promise<T>;
};

/** `key` orders messages, and `id` is the deduplication id of an SQS FIFO queue. */
declare function publish(queue: string, body?: object, options?: {key?: string | number; after?: Time; id?: string}): Promise<void>;
/** `key` is the idempotency key. */
declare function http(service: string, body?: unknown, options?: {key?: string | number; timeout?: Time}): Promise<any>;
/** Takes time, and fails for a poison message. */
declare function work(id: string | Message, time: Time): Promise<void>;
declare function sleep(time: Time): Promise<void>;
/** The clock of the process, in milliseconds since 1970. */
declare function now(): number;
declare function uuid(): string;
declare function random(): number;
/** Says which message the next calls are for. */
declare function about(id: string | Message): void;
/** Records an effect for promises and timelines. */
declare function note(id: string | Message, what: string): void;

interface Timer {
    ref(): Timer;
    unref(): Timer;
}
declare function setTimeout(callback: (...given: any[]) => unknown, time?: number, ...given: unknown[]): Timer;
declare function setInterval(callback: (...given: any[]) => unknown, time?: number, ...given: unknown[]): Timer;
declare function clearTimeout(timer: Timer | undefined): void;
declare function clearInterval(timer: Timer | undefined): void;
/** Prints nothing. */
declare var console: Record<"log" | "info" | "warn" | "error" | "debug", (...values: unknown[]) => void>;

// ------------------------------------------------------------------ promises

/** Besides these, each table is a list of its committed rows, and each service is its state. */
interface State {
    accepted: Message[];
    /** The messages whose users have given up. They may have taken effect all the same. */
    abandoned: Message[];
    notes: {message: string; what: string}[];
    /** By key: a string, an array for a list or a set, and an object for a hash or a sorted set. */
    redis: Record<string, any>;
    [tableOrService: string]: any;
}

/** A phrase if the promise is broken. */
type Finding = string | false | null | undefined | void;

declare const promise: {
    /** `effect` is a table, a service or a note. */
    atMostOnce(effect: string): void;
    noneLost(effect: string): void;
    exactlyOnce(effect: string): void;
    inOrder(effect: string): void;
    /** Checked at the end, for each accepted message. */
    each(name: string, check: (message: Message, state: State) => Finding): void;
    /** Checked after every change of the state. */
    always(name: string, check: (state: State) => Finding): void;
};
