/**
 * Executable specifications of the protocols as the papers state them, in TypeScript. They can be read, model-checked in small models, and
 * used to validate the traces of real roles. This module also runs in a browser.
 */

export { type BoundedModel, type Bounds, type Explored, explore, type Found, randomWalk } from './model-checker.js';
export {
  type Action,
  brokenRule,
  missing,
  type Properties,
  type Rules,
  rulesOf,
  type Specification,
  type StepOf,
  without,
} from './specification.js';
export { fingerprint } from './state-helpers.js';
export { describeStep, TraceValidator } from './trace-validator.js';
