// Lets the type check read this folder when the packages are not installed.
declare module "graphile-worker";
declare module "node:process";
