export {
  type Broker,
  type StateMachinePlace,
  type StateMachineUnderTest,
  type StoragePlace,
  type StorageUnderTest,
  stateMachineSuite,
  storageSuite,
  type TestRunner,
  type TransportNetwork,
  type TransportSetting,
  type TransportUnderTest,
  transportSuite,
} from '@synod/core/testing';
