import type { GroupStatus } from '@synod/core';
import { expect, onTestFinished, test, vi } from 'vitest';
import { parseConfig } from '../../../../packages/redis-store/src/config.js';
import { AvailabilityCheck } from '../../../../packages/redis-store/src/server/availability-check.js';
import {
  encodePeerMessage,
  ObservedMachine,
  PeerChannel,
  type PeerMessage,
} from '../../../../packages/redis-store/src/server/peers/peer-channel.js';
import { PeerTable } from '../../../../packages/redis-store/src/server/peers/peer-table.js';
import { PubSub } from '../../../../packages/redis-store/src/server/pub-sub.js';
import { Session } from '../../../../packages/redis-store/src/server/session.js';
import { addressesOf } from '../../../../packages/redis-store/src/settings-from-config.js';
import { GlobMatcher } from '../../../../packages/redis-store/src/store/glob-matcher.js';
import { backendOf, LocalClient, STATUS } from '../../support/local-client.js';
import { RawClient } from '../../support/raw-client.js';
import { startServer } from '../../support/server.js';
import { Replica } from '../../support/store.js';

test('restoring a snapshot reports a gap, whether it is restored at once or in chunks', () => {
  const channel = new PeerChannel();
  const gap = vi.fn();
  channel.gaps$.subscribe(gap);
  const machine = new ObservedMachine(undefined, channel);
  const pieces = [...machine.snapshot()];
  machine.restore(pieces);
  const restoring = machine.restoring();
  for (const piece of pieces) restoring.add(piece);
  expect(gap).toHaveBeenCalledTimes(1);
  restoring.finish();
  expect(gap).toHaveBeenCalledTimes(2);
});

test('a copy of the state machine does not replace the replica as the source of counts', () => {
  const channel = new PeerChannel();
  const replica = new ObservedMachine(undefined, channel);
  new ObservedMachine(undefined, channel);
  const message: PeerMessage = { type: 'subscriptions', node: 'b', run: 'r', sequence: 1, sync: true, payload: ['channels', 'news', '1'] };
  replica.apply(encodePeerMessage(message), { index: 0, time: 1 });
  expect(channel.countedNodes()).toMatchObject([{ node: 'b', run: 'r' }]);
});

test('the counts of a node are void while it is down, and after it has restarted', () => {
  const table = new PeerTable();
  const announce = (run: string, sequence: number, ...payload: readonly string[]) =>
    table.update({ type: 'subscriptions', node: 'b', run, sequence, sync: sequence === 1, payload });
  const observe = (answers: boolean) => table.updateLiveness([{ node: 'b', roles: [], answers }]);
  const counts = () => Array.from(table.livePeers(), ([, each]) => each.receivers('news', new GlobMatcher()));
  announce('first', 3, 'channels', 'news', '2');
  announce('first', 2, 'channels', 'news', '9');
  expect(counts()).toEqual([2]);
  expect([observe(false), counts()]).toEqual([false, []]);
  expect([observe(true), counts()]).toEqual([true, []]);
  announce('first', 4);
  expect(counts()).toEqual([2]);
  announce('second', 1, 'patterns', 'n*', '1');
  expect(counts()).toEqual([1]);
});

test('PUBLISH in a script returns the counts of the log, also after a snapshot', () => {
  const replica = new Replica();
  const send = (message: PeerMessage) => replica.runAll(...encodePeerMessage(message));
  const counts = (node: string, run: string, sequence: number, ...payload: readonly string[]) =>
    ({ type: 'subscriptions', node, run, sequence, sync: false, payload }) as const;
  const publish = (on = replica) => on.run('EVAL', "return redis.call('PUBLISH', ARGV[1], 'x')", 0, 'n\xe9ws');
  // Below log format 8, DEBUG carried the messages, and the state ignores them.
  replica.run('DEBUG', 'PEER', JSON.stringify(counts('old', 'first', 1)), 'patterns', '*', '100');
  send(counts('a', 'first', 2, 'channels', 'n\xe9ws', '2'));
  send(counts('b', 'first', 1, 'patterns', 'n*', '3'));
  const copy = new Replica();
  copy.machine.restore([...replica.machine.snapshot()]);
  for (const each of [replica, copy]) each.runAll(...encodePeerMessage(counts('a', 'first', 1, 'channels', 'n\xe9ws', '9')));
  expect([publish(), publish(copy)]).toEqual([5, 5]);
  send(counts('a', 'second', 1, 'patterns', '*', '1'));
  send({ type: 'down', node: 'a', run: 'first', payload: [] });
  expect(publish()).toBe(4);
  send({ type: 'down', node: 'b', run: 'first', payload: [] });
  expect(publish()).toBe(1);
});

test('a subscriber whose pattern is too slow is disconnected, and the others get the message', () => {
  const pubsub = new PubSub();
  const lines = [`*${'a'.repeat(10_000)}b`, 'a*'].map((pattern, id) => {
    const line = { end: vi.fn(), destroy: vi.fn(), push: vi.fn(), evict: vi.fn(), bufferedBytes: () => ({ received: 0, unsent: 0 }) };
    void pubsub.changeSubscriptions(new Session(id, '', '', 'default', line), 'subscribe', 'patterns', [pattern]);
    return line;
  });
  pubsub.deliver('a'.repeat(1 << 20), 'hello');
  expect(lines.map(({ end, push }) => [end.mock.calls.length, push.mock.calls.length])).toEqual([
    [1, 1],
    [0, 2],
  ]);
});

test('DEBUG TALLY is refused in a transaction, whose reply must be equal on all replicas', async () => {
  const client = await RawClient.to(await startServer());
  client.send('MULTI\r\nSET a 1\r\ndebug tally\r\nEXEC\r\nEXISTS a\r\nDEBUG TALLY\r\nQUIT\r\n');
  expect(await client.rest()).toMatch(/QUEUED\r\n-ERR DEBUG TALLY is not allowed.*\r\n-EXECABORT.*\r\n:0\r\n\*3\r\n/);
});

test('a message touches only the subscribers of its channel', () => {
  const pubsub = new PubSub();
  const touched = new Set<number>();
  for (let id = 0; id < 1_000; id++) {
    const line = { end: vi.fn(), destroy: vi.fn(), push: () => {}, evict: vi.fn(), bufferedBytes: () => ({ received: 0, unsent: 0 }) };
    const session = new Proxy(new Session(id, '', '', 'default', line), {
      get: (target, key) => touched.add(id) && Reflect.get(target, key),
    });
    pubsub.changeSubscriptions(session, 'subscribe', 'channels', [`user:${id}`]);
  }
  touched.clear();
  pubsub.deliver('user:7', 'hello');
  expect([pubsub.countReceivers('user:7'), [...touched]]).toEqual([1, [7]]);
});

test('a node is not ready until reads are fast, although its status no longer shows that it is behind', async () => {
  let now = 0;
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => now);
  onTestFinished(() => clock.mockRestore());
  const store = new LocalClient();
  const kv: GroupStatus = { roles: ['learner'], leader: 'b' };
  const availability = new AvailabilityCheck({
    ...backendOf(store),
    peers: new PeerChannel(),
    status: () => ({ ...STATUS, groups: { kv } }),
  });
  const probe = async (ms: number, times: number): Promise<boolean> => {
    store.before = () => {
      now += ms;
    };
    for (let i = 0; i < times; i++) {
      availability.check(false);
      await new Promise(setImmediate);
    }
    return availability.probeFailure === undefined;
  };
  expect([await probe(0, 0), await probe(2_000, 3), await probe(5, 7), await probe(5, 1)]).toEqual([false, false, false, true]);
  store.sent.length = 0;
  await probe(5, 20);
  expect(store.sent).toEqual([]);
});

test('a node without a replica refuses subscribers, except those of Sentinel events', async () => {
  const client = await RawClient.to(await startServer({}, undefined, { peers: new PeerChannel() }));
  client.send('SUBSCRIBE news\r\nSUBSCRIBE +switch-master\r\n');
  await client.expect('-ERR this node has no replica');
  await client.pass('+switch-master\r\n:1\r\n');
  expect(client.socket.destroyed).toBe(false);
});

test.each([{ noVote: 'it is no member yet' }, { catchingUp: 'it lacks 900 slots' }])(
  'a node that is not ready is no master: %j',
  async (trouble) => {
    const status = () => ({ ...STATUS, groups: { kv: { roles: [], leader: 'b', ...trouble } } });
    const client = await RawClient.to(await startServer({}, undefined, { status }));
    client.send('SENTINEL GET-MASTER-ADDR-BY-NAME synod\r\nROLE\r\nQUIT\r\n');
    expect(await client.rest()).toMatch(/^\*-1\r\n\*5\r\n\$5\r\nslave/);
  },
);

test('INFO takes any combination of sections', async () => {
  const sections = async (words: string) => {
    const client = await RawClient.to(await startServer());
    client.send(`INFO ${words}\r\nQUIT\r\n`);
    return (await client.rest()).match(/^# \w+/gm);
  };
  expect(await sections('cpu default')).toEqual(await sections(''));
  expect(await sections('ALL nothing')).toEqual(await sections(''));
  expect(await sections('CPU server cpu nothing')).toEqual(['# Server', '# CPU']);
});

const configWith = (...nodes: readonly object[]) =>
  parseConfig(
    { cluster: 'shop', data: '.', nodes: nodes.map((node, i) => ({ id: `n${i}`, address: `tcp://peer-${i}:7101`, ...node })) },
    'kv.json',
    '/',
  );

test('a node announces its configured address, or the host name at which it listens', () => {
  const config = configWith(
    { redis: 'kv.test:7001' },
    { redis: '0.0.0.0:7002', announce: '[::1]:17002' },
    { redis: '0.0.0.0:7003', announce: 'outside.test' },
    { redis: '0.0.0.0:7004' },
  );
  expect(config.nodes.map((node) => addressesOf(config, node).announce?.host)).toEqual(['kv.test', '::1', 'outside.test', undefined]);
  expect(addressesOf(config, config.nodes[0]!).others).toEqual([
    { id: 'n1', host: '::1', port: 17002 },
    { id: 'n2', host: 'outside.test', port: 7003 },
    { id: 'n3', host: 'peer-3', port: 7004 },
  ]);
});

test.each(['0.0.0.0', 'kv:0', 'kv:70000', 'redis://kv', ''])('the announced address %j is refused', (announce) => {
  expect(() => configWith({ redis: '0.0.0.0:7001', announce })).toThrow('nodes[0].announce');
});
