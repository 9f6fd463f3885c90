// The entry "@firndb/client/testing", for Node.js and any test runner.

export {
  type AdvanceOptions,
  type Idle,
  type TestControls,
  testControls,
} from "./testing/controls.js";
export { type GivenOptions, given } from "./testing/given.js";
export { type StartOptions, startFirn, type TestFirn } from "./testing/server.js";
