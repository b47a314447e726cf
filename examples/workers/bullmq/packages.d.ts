// Lets the type check read this folder when the packages are not installed.
declare module "bullmq";
declare module "ioredis";
declare module "node:process";
