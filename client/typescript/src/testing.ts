// The entry "@firndb/client/testing", for Node.js and any test runner.

export { given } from "./testing/given.js";
export { type StartOptions, startFirn, type TestFirn } from "./testing/server.js";
