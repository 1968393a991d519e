import { colocated, createNode, group, MemoryNetwork, memoryStorage, memoryTransport, multiPaxos, state } from '@synod/core';
import { fileStorage } from '@synod/storage-file';
import { levelStorage } from '@synod/storage-level';
import { natsTransport } from '@synod/transport-nats';
import { tcpTransport } from '@synod/transport-tcp';
import { zmqTransport } from '@synod/transport-zmq';
import { expect, test } from 'vitest';

const nothing = group('nothing', multiPaxos(), state({ initial: {}, apply: () => 0, read: () => 0 }));
const composed = (...parts: ReturnType<typeof memoryStorage>[]) => createNode({ self: 'a', cluster: colocated(['a']) }, ...parts, nothing);
const network = () => memoryTransport(new MemoryNetwork());

/** Calls a function without its options, as an untyped caller might. */
const without = <T>(part: (options: never) => T): T => (part as () => T)();

test.each<[name: string, compose: () => unknown, wanted: string]>([
  ['fileStorage', () => composed(network(), without(fileStorage)), 'directory'],
  ['levelStorage', () => composed(network(), without(levelStorage)), 'directory'],
  ['zmqTransport', () => composed(without(zmqTransport), memoryStorage()), 'bind'],
  ['tcpTransport', () => composed(without(tcpTransport), memoryStorage()), 'listen'],
  ['natsTransport', () => composed(without(natsTransport), memoryStorage()), 'servers'],
  ['createNode', () => without(createNode), 'node id'],
])('%s without options names the missing option', (_, compose, wanted) => {
  expect(compose).toThrow(expect.objectContaining({ name: 'ConfigurationError', message: expect.stringContaining(wanted) }));
});
