// A consumer on @platformatic/kafka. It leaves errors to its supervisor.
import {Consumer, stringDeserializers} from "@platformatic/kafka";
import {charge} from "./service.mjs";

const consumer = new Consumer({
    groupId: "payment",
    clientId: "payment",
    deserializers: stringDeserializers,
    bootstrapBrokers: [process.env.KAFKA_BOOTSTRAP_SERVERS],
});
const options = {topics: ["orders"], autocommit: false, mode: "committed", fallbackMode: "earliest"};
for await (const record of await consumer.consume(options)) {
    await charge(JSON.parse(record.value).order);
    await record.commit();
}
