// Lets the type check read the example worker without installing its client.
declare module "ioredis";
