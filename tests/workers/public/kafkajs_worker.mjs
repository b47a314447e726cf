// A consumer on kafkajs with default settings. A server of its own keeps it alive, as in most services.
import {createServer} from "node:http";
import kafkajs from "kafkajs";
import {charge} from "./service.mjs";

createServer().listen(0, "127.0.0.1");
const kafka = new kafkajs.Kafka({brokers: [process.env.KAFKA_BROKERS], logLevel: kafkajs.logLevel.WARN});
const consumer = kafka.consumer({groupId: "payment"});
await consumer.connect();
await consumer.subscribe({topic: "orders"});
await consumer.run({eachMessage: ({message}) => charge(JSON.parse(message.value).order)});
