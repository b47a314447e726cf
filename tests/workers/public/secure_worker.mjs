// Like ../secure_worker.py, on amqplib, kafkajs and ioredis, and with fetch or pg for the effect.
import amqp from "amqplib";
import {Redis} from "ioredis";
import kafkajs from "kafkajs";
import pg from "pg";

const [broker, effect] = process.argv.slice(2).map((each) => new URL(each));

async function record(order) {
    if (effect.protocol.startsWith("http")) return (await fetch(effect, {method: "POST", body: order})).text();
    const database = new pg.Client(effect.href);
    await database.connect();
    await database.query("insert into paid values ($1)", [order]);
    return database.end();
}

if (broker.protocol.startsWith("amqp")) {
    const channel = await (await amqp.connect(broker.href)).createChannel();
    await channel.assertQueue("orders");
    await channel.consume("orders", async (message) => {
        await record(JSON.parse(message.content).order);
        channel.ack(message);
    });
} else if (broker.protocol === "kafka:") {
    const sasl = {mechanism: broker.username.toLowerCase(), username: "shop", password: broker.password};
    const kafka = new kafkajs.Kafka({brokers: [broker.host], ...(broker.password ? {ssl: true, sasl} : {})});
    const consumer = kafka.consumer({groupId: "payment"});
    await consumer.connect();
    await consumer.subscribe({topic: "orders", fromBeginning: true});
    await consumer.run({eachMessage: ({message}) => record(JSON.parse(message.value).order)});
} else {
    const redis = new Redis(broker.href);
    await redis.xgroup("CREATE", "orders", "payment", "$", "MKSTREAM").catch(console.error);
    for (;;) {
        const read = await redis.xreadgroup("GROUP", "payment", "only", "BLOCK", 1000, "STREAMS", "orders", ">");
        const [, claimed] = await redis.xautoclaim("orders", "payment", "only", 60_000, "0");
        for (const [entry, [, order]] of [...(read?.[0][1] ?? []), ...claimed]) {
            await record(order);
            await redis.xack("orders", "payment", entry);
        }
    }
}
