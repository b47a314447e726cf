// taskforcesh/bullmq#2464: a child that has stalled twice does not fail its parent.
// With keys as its arguments, it adds a flow for each. Without, it is the worker.
import process from "node:process";
import {FlowProducer, Worker} from "bullmq";
import {Redis} from "ioredis";

const connection = new Redis(process.env.REDIS_URL, {maxRetriesPerRequest: null, keepAlive: 60_000}).on("error", () => {});
const orders = process.argv.slice(2);
if (orders.length > 0) {
    const flows = new FlowProducer({connection});
    for (const order of orders) {
        const child = {name: "packed", queueName: "orders", data: {order}, opts: {failParentOnFailure: true}};
        await flows.add({name: "shipped", queueName: "orders", data: {order}, children: [child]});
    }
    await connection.quit();
} else {
    const worker = new Worker("orders", (job) => connection.set(`${job.name}:${job.data.order}`, 1), {connection});
    worker.on("error", () => {});
    process.on("SIGTERM", () => worker.close().then(() => process.exit()));
}
