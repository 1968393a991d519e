import { colocated, group, multiPaxos, stateMachine } from '@synod/core';
import { between } from '@synod/core/internal/simulation';
import { crashes, type History, type KeyValueInvocation, keyValueStore, partitions, rough, type Subject } from '@synod/core/simulation';
import { KeyValueMachine } from '@synod/redis-store';
import { logStorage } from '@synod/storage-file/log';
import { oneWayCuts } from '../../packages/core/dist/simulation/faults/network.js';
import { blackouts, pauses } from '../../packages/core/dist/simulation/faults/process.js';
import { type Draw, onOneKey, onSomeKeys, type StoreClient, storeWorkload } from '../simulator/src/store-workload.js';

/** Three nodes that replicate the Redis store, checked against a model that shares no code with it. */
const store = (draw: Draw<KeyValueInvocation>, machine: () => KeyValueMachine): Subject<StoreClient> => ({
  topology: colocated(['a', 'b', 'c']),
  group: () => group('store', multiPaxos({ snapshot: { slots: 40, bytes: 1 << 20 }, tail: 10 }), stateMachine(machine)),
  storage: ({ disk }) => logStorage({ disk, segmentBytes: 16_384 }),
  workload: storeWorkload(draw),
  invariants: [],
  model: keyValueStore(),
});

const FAULTS = { faults: [crashes, crashes, blackouts, partitions, oneWayCuts, pauses], network: rough };
const sound = () => new KeyValueMachine();

/** A history with few operations, many of which touch several keys, so that it is checked as a whole. */
export const severalKeys = (seed: number, machine = sound): Subject<StoreClient> & History => ({
  ...store(onSomeKeys, machine),
  ...FAULTS,
  seed,
  duration: 6000,
  think: between(50, 350),
});

/** A history with many single-key operations, which is checked key by key. */
export const singleKeys = (seed: number, machine = sound): Subject<StoreClient> & History => ({
  ...store(onOneKey, machine),
  ...FAULTS,
  seed,
  duration: 5000,
  clients: 6,
  think: between(0, 30),
});
