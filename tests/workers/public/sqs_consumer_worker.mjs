// A consumer on sqs-consumer. With `throws`, its error listener has a bug.
import {createServer} from "node:http";
import {Consumer} from "sqs-consumer";
import {charge} from "./service.mjs";

async function handleMessage(message) {
    await charge(JSON.parse(message.Body).order);
    return message;
}

createServer().listen(0, "127.0.0.1");
process.on("unhandledRejection", (error) => console.log(error.message));
const consumer = Consumer.create({queueUrl: process.env.QUEUE_URL, handleMessage});
consumer.on("error", (error) => {
    if (process.argv[2] === "throws") throw error;
});
consumer.start();
