/// <reference path="./packages.d.ts" />
import process from "node:process";
import {Redis} from "ioredis";
import pg from "pg";

export const STREAM = "chat:messages";

export const redis = new Redis(process.env.REDIS_URL ?? "redis://127.0.0.1:6379", {keepAlive: 60_000});
redis.on("error", (error) => console.error("Redis:", error.message));

export const db = new pg.Pool({
    connectionString: process.env.DATABASE_URL ?? "postgres://127.0.0.1:5432/chat",
    connectionTimeoutMillis: 5000,
    query_timeout: 5000,
});
// An idle connection that breaks would otherwise end the process.
db.on("error", (error) => console.error("PostgreSQL:", error.message));
