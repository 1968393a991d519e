import { once } from 'node:events';
import { Redis } from 'ioredis';
import { expect, onTestFinished, test, vi } from 'vitest';
import { Cluster, EVENTUALLY } from '../support/cluster.js';
import { bulk, RawClient } from '../support/raw-client.js';

const confirmation = (word: string, name: string, count: number): string => `${bulk(word, name).replace('*2', '*3')}:${count}\r\n`;

const PUBLISH = "return redis.call('PUBLISH', 'news', 'hello')";

test.each(['multi-paxos', 'fast-paxos'] as const)('counts cover the subscribers of all nodes, with %s', async (protocol) => {
  const cluster = await Cluster.start(undefined, protocol);
  const [a, b, c] = cluster.ids.map((id) => cluster.client(id)) as [Redis, Redis, Redis];
  await Promise.all([a.subscribe('news', 'süß'), b.subscribe('news'), c.psubscribe('n*'), b.psubscribe('n*')]);
  const leaked = vi.fn();
  await cluster.client('a').on('pmessage', leaked).psubscribe('*');
  for (const id of cluster.ids) {
    const client = cluster.client(id);
    expect(await client.pubsub('NUMSUB', 'news', 'süß', 'other')).toEqual(['news', 2, 'süß', 1, 'other', 0]);
    expect((await client.pubsub('CHANNELS')).toSorted()).toEqual(['news', 'süß']);
    expect(await client.pubsub('NUMPAT')).toBe(2);
  }
  const client = cluster.client('c');
  expect(leaked).not.toHaveBeenCalled();
  expect(await client.publish('news', 'hello')).toBe(5);
  expect(await client.eval(PUBLISH, 0)).toBe(5);
  await a.unsubscribe('news');
  expect(await client.pubsub('NUMSUB', 'news')).toEqual(['news', 1]);
  b.disconnect();
  await expect.poll(() => client.publish('news', 'hello'), EVENTUALLY).toBe(2);
});

test('scripts do not count the subscribers of a node that has stopped', async () => {
  const cluster = await Cluster.start();
  const [leader, , follower] = cluster.byRole;
  await cluster.client(follower).subscribe('news');
  const client = cluster.client(leader);
  expect(await client.eval(PUBLISH, 0)).toBe(1);
  await cluster.node(follower).backend.node.stop();
  // The failure detector would take 30 s on this transport.
  const { members } = cluster.node(leader).backend;
  vi.spyOn(members, 'list').mockReturnValue(members.list().map((each) => ({ ...each, answers: each.node !== follower })));
  await expect.poll(() => client.eval(PUBLISH, 0), EVENTUALLY).toBe(0);
});

test('confirmations of a transaction keep their positions in the reply to EXEC', async () => {
  const cluster = await Cluster.start();
  const client = await RawClient.to(cluster.node('a').port);
  client.send('MULTI\r\nECHO a\r\nSUBSCRIBE news\r\nSUBSCRIBE sports\r\nUNSUBSCRIBE news\r\nECHO b\r\nEXEC\r\n');
  await client.expect(`+OK\r\n${'+QUEUED\r\n'.repeat(5)}*5\r\n$1\r\na\r\n`);
  await client.expect(
    confirmation('subscribe', 'news', 1) + confirmation('subscribe', 'sports', 2) + confirmation('unsubscribe', 'news', 1),
  );
  await client.expect('$1\r\nb\r\n');
  await cluster.client('b').publish('sports', 'goal');
  await client.expect(bulk('message', 'sports', 'goal'));
});

test('CLIENT LIST shows the clients of all nodes, under distinct ids', async () => {
  const cluster = await Cluster.start();
  const workers = cluster.ids.map((id) => cluster.client(id, `worker-${id}`));
  const ids = await Promise.all(workers.map((worker) => worker.client('ID')));
  expect(new Set(ids).size).toBe(3);
  const names = async (...args: readonly string[]) =>
    String(await workers[0]!.call('CLIENT', 'LIST', ...args))
      .match(/worker-\w/g)
      ?.sort();
  await expect.poll(() => names(), EVENTUALLY).toEqual(['worker-a', 'worker-b', 'worker-c']);
  await expect.poll(() => names('ID', String(ids[2])), EVENTUALLY).toEqual(['worker-c']);
});

test('pipelined subscriptions share log entries, and replies keep their order', async () => {
  const cluster = await Cluster.start();
  const { port, backend } = cluster.node('b');
  const submit = vi.spyOn(backend.client, 'submit');
  const client = await RawClient.to(port);
  const names = Array.from({ length: 200 }, (_, i) => `user:${i}`);
  client.send(`${names.map((name) => bulk('SUBSCRIBE', name)).join('')}PING\r\nUNSUBSCRIBE\r\nGET a\r\n`);
  await client.expect(names.map((name, i) => confirmation('subscribe', name, i + 1)).join(''));
  await client.expect(bulk('pong', ''));
  await client.expect(names.map((name, i) => confirmation('unsubscribe', name, 199 - i)).join(''));
  await client.expect('$-1\r\n');
  expect(submit.mock.calls.length).toBeLessThan(20);
});

test('a subscriber at a node that lags receives no message from before it subscribed', async () => {
  const cluster = await Cluster.start();
  const [leader, , lagging] = cluster.byRole;
  const [publisher, subscriber] = [cluster.client(leader), await RawClient.to(cluster.node(lagging).port)];
  cluster.isolated.add(lagging);
  for (let i = 0; i < 20; i++) await publisher.publish('news', 'old');
  subscriber.send('SUBSCRIBE news\r\n');
  cluster.isolated.clear();
  await subscriber.expect(confirmation('subscribe', 'news', 1));
  await publisher.publish('news', 'new');
  await subscriber.expect(bulk('message', 'news', 'new'));
});

test('after a gap in its log a node disconnects its subscribers, and learns the counts of the others again', async () => {
  const cluster = await Cluster.start();
  const [here, elsewhere] = [cluster.client('a'), cluster.client('b')];
  await Promise.all([here.subscribe('news'), elsewhere.subscribe('news')]);
  cluster.node('a').backend.peers!.gaps$.next();
  await once(here, 'end');
  for (const client of cluster.ids.map((id) => cluster.client(id)))
    await expect.poll(() => client.pubsub('NUMSUB', 'news'), EVENTUALLY).toEqual(['news', 1]);
});

test('a node that is cut off disconnects waiting clients and Sentinel clients, and no reply calls it the master', async () => {
  const cluster = await Cluster.start();
  const [leader, , lonely] = cluster.byRole;
  const sentinels = [lonely, leader].map((id) => ({ host: '127.0.0.1', port: cluster.node(id).port }));
  const routed = new Redis({ sentinels, name: 'synod' }).on('error', () => {});
  onTestFinished(() => routed.disconnect());
  const nodeOfRouted = async () => /synod_node:(\w+)/.exec(await routed.info('synod'))?.[1];
  expect(await nodeOfRouted()).toBe(lonely);
  const [subscriber, worker] = [cluster.client(lonely), await RawClient.to(cluster.node(lonely).port)];
  await subscriber.subscribe('news');
  worker.send('BLPOP jobs 0\r\n');
  cluster.isolated.add(lonely);
  await Promise.all([once(subscriber, 'end'), worker.closed]);
  await expect.poll(nodeOfRouted, EVENTUALLY).toBe(leader);

  const client = cluster.client(lonely);
  expect(await client.call('SENTINEL', 'GET-MASTER-ADDR-BY-NAME', 'synod')).toBeNull();
  await expect(client.call('SENTINEL', 'MASTER', 'synod')).rejects.toThrow('No such master');
  await expect(client.call('SENTINEL', 'CKQUORUM', 'synod')).rejects.toThrow('NOQUORUM');
  expect(((await client.call('SENTINEL', 'MASTERS')) as string[][])[0]).toContain('master,o_down,s_down,disconnected');
  expect((await client.role())[0]).toBe('slave');
  expect(await client.info('replication')).toContain('role:slave');
  expect(cluster.node(lonely).server.whyNotReady).toBeDefined();

  cluster.isolated.clear();
  await expect.poll(() => client.role(), EVENTUALLY).toEqual(['master', 0, []]);
  await expect.poll(() => cluster.client(leader).publish('news', 'hello'), EVENTUALLY).toBe(0);
}, 120_000);

test('Sentinel replies use the announced addresses, which nodes learn from each other', async () => {
  const cluster = await Cluster.start((id) => {
    const announce = { host: `kv-${id}.test`, port: 7000 + id.charCodeAt(0) };
    return { announce, address: announce };
  });
  const client = cluster.client('a');
  const addresses = async (...args: readonly string[]) =>
    ((await client.call('SENTINEL', ...args)) as string[][]).map(([, name, , host, , port]) => `${name} ${host}:${port}`);
  expect(await client.call('SENTINEL', 'GET-MASTER-ADDR-BY-NAME', 'synod')).toEqual(['kv-a.test', '7097']);
  expect(await addresses('MASTERS')).toEqual(['synod kv-a.test:7097', 'kv kv-a.test:7097']);
  await expect.poll(() => addresses('SENTINELS', 'synod'), EVENTUALLY).toEqual(['b kv-b.test:7098', 'c kv-c.test:7099']);
});

test('a node that stops names a successor on +switch-master, and the others name themselves once it is down', async () => {
  const cluster = await Cluster.start(() => ({ address: { host: '127.0.0.1' } }));
  const addressOf = (id: string): string => `127.0.0.1 ${cluster.node(id).port}`;
  const eventsAt = async (id: string): Promise<readonly string[]> => {
    const events: string[] = [];
    const client = cluster.client(id).on('message', (_channel, event) => events.push(event));
    await expect.poll(() => client.call('SENTINEL', 'SENTINELS', 'synod'), EVENTUALLY).toHaveLength(2);
    await client.subscribe('+switch-master');
    return events;
  };
  const [atA, atB] = await Promise.all([eventsAt('a'), eventsAt('b')]);
  await cluster.node('a').server.close();
  await expect.poll(() => atA.at(-1), EVENTUALLY).toBeOneOf(['b', 'c'].map((id) => `synod ${addressOf('a')} ${addressOf(id)}`));
  await cluster.node('a').backend.node.stop();
  // The failure detector would take 30 s on this transport.
  const { members } = cluster.node('b').backend;
  vi.spyOn(members, 'list').mockReturnValue(members.list().map((each) => ({ ...each, answers: each.node !== 'a' })));
  await expect.poll(() => atB, EVENTUALLY).toContain(`synod ${addressOf('a')} ${addressOf('b')}`);
});
