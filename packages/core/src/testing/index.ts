export { stateMachineSuite } from './state-machine-suite.js';
export type { StateMachinePlace, StateMachineUnderTest } from './state-machine-under-test.js';
export { storageSuite } from './storage-suite.js';
export type { StoragePlace, StorageUnderTest } from './storage-under-test.js';
export type { TestRunner } from './test-runner-interface.js';
export { type TestValue, type TestValueOptions, testValue } from './test-value.js';
export { type TransportDriverTestOptions, transportDriverUnderTest } from './transport-driver-under-test.js';
export { transportSuite } from './transport-suite.js';
export type { Broker, TransportNetwork, TransportSetting, TransportUnderTest } from './transport-under-test.js';
