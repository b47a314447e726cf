// A consumer on rabbitmq-client whose call has no timeout.
import {request} from "node:http";
import library from "rabbitmq-client";

const Connection = library.Connection ?? library.default ?? library;

function charge({body}) {
    const {order} = Buffer.isBuffer(body) ? JSON.parse(body) : body;
    const options = {method: "POST", agent: false, headers: {"Idempotency-Key": order}};
    return new Promise((resolve, reject) => {
        request(`${process.env.REDELIVER_SERVICE_URL}/charges`, options, (reply) => {
            reply.resume();
            if (reply.statusCode === 200) resolve();
            else reject(new Error(reply.statusMessage));
        })
            .on("error", reject)
            .end(order);
    });
}

const log = (error) => console.log(error.message);
const rabbit = new Connection(process.env.AMQP_URL).on("error", log);
const settings = {queue: "orders", queueOptions: {durable: true}, qos: {prefetchCount: 2}, requeue: true};
rabbit.createConsumer(settings, charge).on("error", log);
