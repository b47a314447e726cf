// Consumers on kafkajs: node worker.mjs right|no_await
import {setTimeout as sleep} from "node:timers/promises";
import {Kafka, logLevel} from "kafkajs";

const habit = process.argv[2];

async function tryToCharge({key, value}) {
    try {
        const request = {method: "POST", headers: {"Idempotency-Key": String(key)}, body: value};
        const response = await fetch(`${process.env.REDELIVER_SERVICE_URL}/charges`, request);
        await response.arrayBuffer();
        return response.ok;
    } catch {
        return false;
    }
}

async function charge(message) {
    while (!(await tryToCharge(message))) await sleep(500);
}

const handlers = {
    right: ({message}) => charge(message),
    // kafkajs commits as soon as the handler returns.
    no_await: async ({message}) => void charge(message),
};

const kafka = new Kafka({brokers: process.env.KAFKA_BROKERS.split(","), logLevel: logLevel.WARN});
const consumer = kafka.consumer({groupId: "payment"});
await consumer.connect();
await consumer.subscribe({topic: "orders"});
await consumer.run({eachMessage: handlers[habit]});
