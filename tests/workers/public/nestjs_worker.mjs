// A NestJS microservice: node nestjs_worker.mjs kafka|rabbitmq
import "reflect-metadata";
import {Controller, Module} from "@nestjs/common";
import {NestFactory} from "@nestjs/core";
import {Ctx, EventPattern, Payload, Transport} from "@nestjs/microservices";
import {charge} from "./service.mjs";

const isKafka = process.argv[2] === "kafka";

class Payments {
    async pay({order}, context) {
        await charge(order);
        if (!isKafka) context.getChannelRef().ack(context.getMessage());
    }
}
class App {}

// Node has no decorators, so they are applied by hand.
EventPattern("orders")(Payments.prototype, "pay", Object.getOwnPropertyDescriptor(Payments.prototype, "pay"));
Reflect.defineMetadata("design:paramtypes", [Object, Object], Payments.prototype, "pay");
Payload()(Payments.prototype, "pay", 0);
Ctx()(Payments.prototype, "pay", 1);
Controller()(Payments);
Module({controllers: [Payments]})(App);

const settings = isKafka
    ? {transport: Transport.KAFKA, options: {client: {brokers: [process.env.KAFKA_BROKERS]}}}
    : {transport: Transport.RMQ, options: {urls: [process.env.AMQP_URL], queue: "orders", noAck: false}};
await (await NestFactory.createMicroservice(App, settings)).listen();
