/** `@synod/durable-actors/testing`: runs durable actors in one process, in virtual time. */

export { type ActorTestBed, type AdvanceOptions, type TestActorsOptions, testActors } from './actor-test-bed.js';
