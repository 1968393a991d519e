import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { colocated, memoryStorage, type RunningNode, startNode } from '@synod/core';
import { tcpTransport } from '@synod/transport-tcp';
import { zmqTransport } from '@synod/transport-zmq';
import { expect, onTestFinished, test } from 'vitest';
import { freePorts } from '../../packages/redis-store/src/cluster/reserve-ports.js';
import { type KvConfig, parseConfig } from '../../packages/redis-store/src/config.js';
import { defaultConfig } from '../../packages/redis-store/src/default-config.js';
import { transportOfMembers, writeTransportMarker, writeTransportMarkerIfNew } from '../../packages/redis-store/src/default-transport.js';
import { counters } from '../support/counters.js';
import { directory } from '../support/machine.js';

/** Simulates a run of a node of `npm start`, which records its transport and creates its data directory. */
const runs = (config: KvConfig, transport = config.transport): void => {
  const [self] = config.nodes as [KvConfig['nodes'][number]];
  writeTransportMarkerIfNew({ ...config, transport }, self);
  mkdirSync(join(config.data, self.id), { recursive: true });
  writeTransportMarker({ ...config, transport }, self);
};

test('a new store uses TCP, also after a restart', async () => {
  const place = await directory();
  expect(defaultConfig(place).transport).toBe('tcp');
  runs(defaultConfig(place));
  expect(defaultConfig(place).transport).toBe('tcp');
});

test('a store created by an earlier version keeps ZeroMQ until it is started once with TCP', async () => {
  const place = await directory();
  mkdirSync(join(place, '.synod', 'b'), { recursive: true });
  const config = defaultConfig(place);
  expect(config).toMatchObject({ transport: 'zmq', nodes: [{ client: 'tcp://127.0.0.1:7201' }, {}, {}] });
  runs(config);
  expect(defaultConfig(place).transport).toBe('zmq');
  runs(config, 'nats');
  expect(defaultConfig(place).transport).toBe('zmq');
  runs(config, 'tcp');
  expect(defaultConfig(place).transport).toBe('tcp');
});

test('a store created with NATS uses TCP if the next start names no servers', async () => {
  const place = await directory();
  runs(defaultConfig(place), 'nats');
  expect(defaultConfig(place).transport).toBe('tcp');
});

const TRANSPORTS = { tcp: (bind: string) => tcpTransport({ listen: bind }), zmq: (bind: string) => zmqTransport({ bind }) };

test.each(['tcp', 'zmq'] as const)('a joining node detects that the members use %s, and remembers it', async (transport) => {
  const [unused, port] = (await freePorts(2)) as [number, number];
  const at = `tcp://127.0.0.1:${port}`;
  const member: RunningNode = await startNode(
    { self: 'a', cluster: colocated(['a']) },
    TRANSPORTS[transport](at),
    memoryStorage(),
    counters,
  );
  onTestFinished(() => member.stop());
  const data = await directory();
  const places = [`tcp://127.0.0.1:${unused}`, at];
  expect(await transportOfMembers(places, data, 'd')).toBe(transport);
  const address = `tcp://127.0.0.1:${unused}`;
  runs(parseConfig({ cluster: 'demo', transport, data, nodes: [{ id: 'd', address }] }, 'the options', '/'));
  expect(await transportOfMembers([], data, 'd')).toBe(transport);
});
