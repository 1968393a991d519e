export { type ActorTestBed, type AdvanceOptions, type TestActorsOptions, testActors } from '@synod/durable-actors/testing';
