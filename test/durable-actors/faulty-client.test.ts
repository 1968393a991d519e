import { calm } from '@synod/core/simulation';
import { DurableActor, durableActors, history, remoteActors } from '@synod/durable-actors';
import { expect, onTestFinished, test, vi } from 'vitest';
import { ActorRuntime } from '../../packages/durable-actors/src/runtime/actor-runtime.js';
import { packetCodec } from '../../packages/durable-actors/src/wire/packet-codec.js';
import type { ActorUpdate, Packet } from '../../packages/durable-actors/src/wire/packets.js';
import { VirtualCluster } from '../support/virtual-cluster.js';

const DAY_MS = 86_400_000;

class Room extends DurableActor {
  state = { count: 0 };
  readonly posts = history<string>(this, 'posts');

  post(text: string) {
    this.posts.append(text);
    return ++this.state.count;
  }
}

const chat = durableActors({ actors: { Room } });
const remote = remoteActors<typeof chat>();
const ROOMS = Array.from({ length: 20 }, (_, i) => `room ${i}`);

/** Starts a cluster, and a client whose packets pass through `edit`. The client has called all members when this resolves. */
const setUp = async (edit: (packet: Packet) => Packet) => {
  const cluster = new VirtualCluster({ parts: [chat], network: calm }).startAll().autoAdvance();
  const member = cluster.node('a').of(chat);
  await Promise.all(ROOMS.map((key) => member.Room(key).post('first')));
  const web = cluster.start('web', { parts: [remote] }).of(remote);
  const requestsToClient: unknown[] = [];
  const packetsOfMembers: Packet[] = [];
  const [{ encode }, { receivePacket }] = [packetCodec, ActorRuntime.prototype];
  const encoding = vi.spyOn(packetCodec, 'encode').mockImplementation((packet) => {
    // All members serve by now.
    if (packet.header.isServing) packetsOfMembers.push(packet);
    return encode(packet.header.isServing ? packet : edit(packet));
  });
  const receiving = vi.spyOn(ActorRuntime.prototype, 'receivePacket').mockImplementation(function (this: ActorRuntime, from, bytes) {
    if (this.context.self === 'web') requestsToClient.push(...packetCodec.decode(bytes).items.filter(({ kind }) => kind === 'request'));
    receivePacket.call(this, from, bytes);
  });
  onTestFinished(() => {
    for (const spy of [encoding, receiving]) spy.mockRestore();
  });
  const callMembers = () => Promise.all(ROOMS.map((key) => web.Room(`own ${key}`).post('x')));
  await callMembers();
  return { cluster, member, callMembers, requestsToClient, packetsOfMembers };
};

test('members send no call to a client that claims to host actors', async () => {
  const { member, callMembers, requestsToClient } = await setUp(({ header, items }) => ({
    header: { ...header, isServing: true, hosts: [...header.hosts, 'web'] },
    items,
  }));
  const [counts] = await Promise.all([Promise.all(ROOMS.map((key) => member.Room(key).post('private'))), callMembers()]);
  expect([counts, requestsToClient]).toEqual([ROOMS.map(() => 2), []]);
});

test("members take neither the log's position nor its time from a client's replies", async () => {
  const { member, packetsOfMembers } = await setUp(({ header, items }) => ({
    header: { ...header, isServing: true, position: 1e9, time: header.time - DAY_MS },
    items: [...items, { kind: 'reply', id: 'unknown', attempt: 1, status: 'declined', outcome: undefined }],
  }));
  expect(await Promise.all(ROOMS.map((key) => member.Room(key).post('second')))).toEqual(ROOMS.map(() => 2));
  expect(await member.Room.state('room 1', { consistency: 'sequential' })).toEqual({ count: 2 });
  const times = packetsOfMembers.map(({ header }) => header.time);
  expect(Math.max(...times) - Math.min(...times)).toBeLessThan(DAY_MS / 2);
});

test("a member's feeds ignore the updates of a client", async () => {
  let updates: readonly ActorUpdate[] = [];
  const { cluster, member, callMembers, packetsOfMembers } = await setUp(({ header, items }) => ({
    header,
    items: [...items, ...updates],
  }));
  const viewer = cluster.start('viewer').of(chat);
  const counts = new Map<string, unknown>();
  for (const key of ROOMS) {
    const subscription = member.Room.state$(key).subscribe((state) => counts.set(key, state?.count));
    subscription.add(viewer.Room.state$(key).subscribe());
    onTestFinished(() => subscription.unsubscribe());
  }
  const postTwice = async (): Promise<void> => {
    for (const text of ['one', 'two']) await Promise.all(ROOMS.map((key) => member.Room(key).post(text)));
  };
  await postTwice();
  // Old states with a high position would hide all later ones.
  updates = packetsOfMembers.flatMap(({ items }) =>
    items.flatMap((item) => (item.kind === 'update' ? { ...item, appliedCommands: 1e9 } : [])),
  );
  expect(updates).not.toEqual([]);
  await callMembers();
  await postTwice();
  await vi.waitFor(() => expect([...counts.values()]).toEqual(ROOMS.map(() => 5)), { timeout: 10_000 });
});
