import type { Member } from '@synod/core';
import { expect, test, vi } from 'vitest';
import { PeerChannel } from '../../../packages/redis-store/src/server/peers/peer-channel.js';
import type { PushReply } from '../../../packages/redis-store/src/server/resp-encoder.js';
import { toResp } from '../../../packages/redis-store/src/server/resp-encoder.js';
import { SENTINEL } from '../../../packages/redis-store/src/server/sentinel-commands.js';
import { ServerState } from '../../../packages/redis-store/src/server/server-state.js';
import { Session } from '../../../packages/redis-store/src/server/session.js';
import { DEFAULT_SETTINGS } from '../../../packages/redis-store/src/server/settings.js';
import { backendOf, LocalClient } from '../support/local-client.js';

/** The Redis server of node a, whose peers b and c are up until the test changes `peers`. */
const nodeA = () => {
  const store = new LocalClient();
  const peers = new Map(Object.entries({ b: true, c: true }));
  const backend = backendOf(store);
  const list = (): Member[] => Array.from(peers, ([node, answers]) => ({ node, roles: [], answers }));
  const others = [...peers.keys()].map((id) => ({ id, host: id, port: 7001 }));
  const server = new ServerState(
    { ...backend, members: { ...backend.members, list }, peers: new PeerChannel() },
    { ...DEFAULT_SETTINGS, announce: { host: 'a', port: 7001 }, others },
  );
  const whyNotServing = vi.spyOn(server.availability, 'whyNotServing', 'get').mockReturnValue(undefined);
  /** Subscribes a new client, and returns the payloads that it receives from then on. */
  const subscribe = (kind: 'channels' | 'patterns' = 'channels', name = '+switch-master', masterName?: string): string[] => {
    const received: string[] = [];
    const push = (reply: unknown) =>
      void received.push(
        toResp(reply as PushReply, 2)
          .split('\r\n')
          .at(-2)!,
      );
    const connection = { push, end() {}, destroy() {}, evict() {}, bufferedBytes: () => ({ received: 0, unsent: 0 }) };
    const session = new Session(1, 'client:1', 'a:7001', 'default', connection);
    if (masterName !== undefined) void SENTINEL.run(['GET-MASTER-ADDR-BY-NAME', masterName], session, server);
    void server.pubsub.changeSubscriptions(session, 'subscribe', kind, [name], true);
    received.length = 0;
    return received;
  };
  return { store, peers, server, whyNotServing, subscribe };
};

test('each loss of another node is announced once, whether it fails or is removed', async () => {
  const { peers, server, subscribe } = nodeA();
  const received = subscribe();
  const afterChecks = async (): Promise<readonly string[]> => {
    await Promise.all([server.failover.announceLostNodes(), server.failover.announceLostNodes()]);
    await server.failover.announceLostNodes();
    return received.splice(0);
  };
  expect(await afterChecks()).toEqual([]);
  for (let i = 0; i < 2; i++) {
    peers.set('b', false);
    expect(await afterChecks()).toEqual(['synod b 7001 a 7001']);
    peers.set('b', true);
    expect(await afterChecks()).toEqual([]);
  }
  peers.delete('c');
  expect(await afterChecks()).toEqual(['synod c 7001 a 7001']);
});

test('a node names itself only once it serves and reaches a majority', async () => {
  const { store, peers, server, whyNotServing, subscribe } = nodeA();
  const received = subscribe();
  peers.set('b', false).set('c', false);
  store.before = () => Promise.reject(new Error('no majority'));
  await server.failover.announceLostNodes();
  store.before = () => {};
  peers.set('c', true);
  whyNotServing.mockReturnValueOnce('this node is catching up');
  await server.failover.announceLostNodes();
  expect(received).toEqual([]);
  await server.failover.announceLostNodes();
  expect(received).toEqual(['synod b 7001 a 7001']);
});

test('the event has the master name that the client asked for, and does not reach wildcard patterns', async () => {
  const { peers, server, subscribe } = nodeA();
  const clients = [subscribe('channels', '+switch-master', 'mymaster'), subscribe('patterns'), subscribe('patterns', '*')];
  peers.set('b', false);
  await server.failover.announceLostNodes();
  expect(clients).toEqual([['mymaster b 7001 a 7001'], ['synod b 7001 a 7001'], []]);
});

test('a node that stalls names a node that is up, before it disconnects its subscribers', () => {
  const { peers, server, subscribe, whyNotServing } = nodeA();
  const received = subscribe();
  peers.set('b', false);
  whyNotServing.mockReturnValue('stalled');
  vi.spyOn(server.availability, 'isStalled', 'get').mockReturnValueOnce(false).mockReturnValue(true);
  server.checkAvailability();
  expect([received, server.pubsub.sessions.size]).toEqual([['synod a 7001 c 7001'], 0]);
});
