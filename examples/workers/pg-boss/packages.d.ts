// Lets the type check read this folder when the packages are not installed.
declare module "node:process";
declare module "pg";
declare module "pg-boss";
