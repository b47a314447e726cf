// For the type checker only, so that the files that students get need no such line.
/// <reference path="../../examples/chat-backend/packages.d.ts" />
