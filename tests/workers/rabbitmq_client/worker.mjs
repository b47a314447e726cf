// A correct worker on rabbitmq-client, whose socket uses Nagle's algorithm. Its handshake has two writes in a row.
import library from "rabbitmq-client";

const Connection = library.Connection ?? library.default ?? library;

async function charge({ body }) {
    const { order } = Buffer.isBuffer(body) ? JSON.parse(body) : body;
    const reply = await fetch(`${process.env.REDELIVER_SERVICE_URL}/charges`, {
        method: "POST",
        headers: { "Idempotency-Key": order },
        body: order,
    });
    if (!reply.ok) throw new Error(await reply.text());
}

const log = (error) => console.log(error.message);
const rabbit = new Connection(process.env.AMQP_URL).on("error", log);
rabbit.createConsumer({ queue: "orders", queueOptions: { durable: true }, requeue: true }, charge).on("error", log);
