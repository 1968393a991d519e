import { counts, type MemoryStorage, memoryStorage, quorums, restoreNode } from '@synod/core';
import { map, of } from 'rxjs';
import { describe, expect, test } from 'vitest';
import { head, Kind } from '../../../packages/core/src/consensus/multi-paxos/acceptor/acceptor-log.js';
import { recordOf } from '../../../packages/core/src/consensus/storage-records.js';
import { ByteReader } from '../../../packages/core/src/encoding/byte-reader-writer.js';
import { fastPaxos } from '../../simulator/src/fixed-limit-fast-paxos.js';
import { follow } from '../../support/follow.js';
import { CLASSIC, FAST, home, type Program, programOf, RollingCluster, switching } from './rolling-cluster.js';

const PLAIN = programOf(fastPaxos());
const STARTED_FAST = switching(undefined, { startedAs: 'fastPaxos' });

const refusal = (code: string, text: string) => expect.objectContaining({ code, message: expect.stringContaining(text) });

describe.each([
  ['founders', false],
  ['replaced members', true],
])('in a group of %s', (_, isReplaced) => {
  const start = (first: Program): RollingCluster => {
    const cluster = new RollingCluster('abc', first).write('a');
    return isReplaced ? cluster.replaceFounders().write('b') : cluster;
  };
  const code = isReplaced ? 'CHANGED_PROTOCOL' : 'CHANGED_ACCEPTORS';

  test('a wrong or missing startedAs is refused, with the right one, before, during and after a switch', () => {
    const cluster = start(CLASSIC);
    const expectRefused = (right: Program): void => {
      for (const wrong of [PLAIN, STARTED_FAST]) expect(() => cluster.deploy('b', wrong)).toThrow(refusal(code, "startedAs: 'multiPaxos'"));
      cluster.deploy('b', right).untilReady('b').write('b');
    };
    expectRefused(CLASSIC);
    const otherInitial = switching(undefined, { initialQuorums: counts({ phase1: 3, phase2: 1 }) });
    expect(() => cluster.deploy('b', otherInitial)).toThrow(refusal('CHANGED_ACCEPTORS', 'initialQuorums'));
    cluster.deploy('b', CLASSIC).untilReady('b').roll('abc', FAST).untilActive('fastMajority').run(1000);
    expectRefused(FAST);
    cluster.roll('abc', CLASSIC);
    expectRefused(CLASSIC);
    cluster.expectAllWrites();
  });

  test('the line for Multi-Paxos is refused if the group started as Fast Paxos', () => {
    const cluster = start(PLAIN);
    expect(() => cluster.deploy('b', FAST)).toThrow(refusal(code, "startedAs: 'fastPaxos'"));
    cluster.deploy('b', STARTED_FAST).untilReady('b').write('b').expectAllWrites();
  });

  test('a skipped node delays the switch, and a rollback of one node undoes it', () => {
    const cluster = start(CLASSIC).roll('ac', FAST).run(4000);
    expect(cluster.findings()).toMatchObject([{ code: 'SWITCH_WAITS', nodes: ['b'] }]);
    cluster.roll('b', FAST).untilActive('fastMajority').run(3000).write('a').write('c');
    cluster.deploy(cluster.leader(), CLASSIC).run(5000).write('b').expectAllWrites();
    expect(cluster.status().activeProtocol).toBe('multiPaxos');
    expect(cluster.log.filter((line) => line.includes('so the group switches back'))).toHaveLength(1);
  });

  test('a rollback of all nodes at once stops the group until a quorum has the line again', () => {
    const cluster = start(CLASSIC)
      .roll('abc', FAST)
      .untilActive('fastMajority')
      .run(3000)
      .write('a')
      .write('c')
      .crash(...'abc');
    for (const id of 'abc') cluster.deploy(id, CLASSIC);
    expect(cluster.run(5000).findings()[0]).toMatchObject({ code: 'NO_LEADER', step: 'RESTORE_STARTED_AS' });
    for (const id of 'abc') expect(cluster.notReady(id)).toContain("fastPaxos({ startedAs: 'multiPaxos' })");
    cluster.deploy('a', FAST).deploy('b', FAST).untilReady('c').roll('ab', CLASSIC).expectAllWrites();
  });
});

test('with peer discovery, a member without startedAs is refused, and such a client is referred to the option protocol', async () => {
  const cluster = new RollingCluster('abc', FAST, {}, true).untilActive('fastMajority').run(1000);
  expect(() => cluster.deploy('b', PLAIN)).toThrow(refusal('CHANGED_PROTOCOL', 'group list started under majority(a,b,c)'));
  const submitAt = async (id: string, program: Program): Promise<number> => {
    const client = await cluster.startAsync(id, { join: ['a'], isClient: true, parts: [program] });
    return client.of(program).submit(id);
  };
  await expect(cluster.settle(submitAt('stray', PLAIN))).rejects.toEqual(refusal('UNAVAILABLE', 'the same "protocol" option'));
  expect(await cluster.settle(submitAt('classic', CLASSIC))).toBe(0);
  expect(cluster.run(3000).notReady('classic')).toBeUndefined();
});

describe('a member that release 0.10 added', () => {
  /** From now on, hides the fingerprint in the records that a stopped node has written so far. That release stored none. */
  const hideFingerprint = (cluster: RollingCluster, id: string): RollingCluster => {
    const { checkpoint = [], records = [] } = cluster.crash(id).dataOf(id).roles.get('list/acceptor') ?? {};
    const heads = [...checkpoint, ...records].filter(([kind]) => kind === Kind.Head).map(String);
    const blank = (record: Uint8Array): Uint8Array => {
      if (!heads.includes(String(record))) return record;
      const state = head.read(new ByteReader(record.subarray(1)));
      return recordOf(Kind.Head, head, { ...state, admission: { ...state.admission, quorums: '' } });
    };
    const storage = cluster.storages.get(id) as MemoryStorage;
    const open = storage.open.bind(storage);
    storage.open = (...args) =>
      open(...args).pipe(
        map((data) => {
          const { checkpoint, records = [] } = data.roles.get('list/acceptor') ?? {};
          const acceptor = { ...(checkpoint && { checkpoint: [...checkpoint].map(blank) }), records: [...records].map(blank) };
          return { ...data, roles: new Map(data.roles).set('list/acceptor', acceptor) };
        }),
      );
    return cluster;
  };

  test('refuses its fast votes once a missing startedAs is corrected', () => {
    const stray = programOf(fastPaxos(), quorums(home('ab')));
    const cluster = new RollingCluster('abcde', CLASSIC).replaceFounders();
    for (const id of 'abc') hideFingerprint(cluster, id).deploy(id, stray);
    cluster.run(5000).write('a').write('c').run(300).network.partition(['a', 'b'], ['c']);
    follow(cluster.append$('c', 'y'));
    hideFingerprint(cluster.run(20), 'c');
    for (const program of [FAST, CLASSIC])
      expect(() => cluster.deploy('c', program)).toThrow(refusal('CHANGED_PROTOCOL', 'has voted in slot'));
  });

  test('loses no write under the default quorums if a majority of such members lacks startedAs', () => {
    const cluster = new RollingCluster('abc', CLASSIC).replaceFounders().crash('a').run(3000).write('b').crash('c');
    for (const id of 'ab') hideFingerprint(cluster, id).deploy(id, PLAIN);
    cluster.run(5000).write('a');
    expect(() => cluster.deploy('a', FAST)).toThrow(refusal('CHANGED_PROTOCOL', "startedAs: 'fastPaxos'"));
    cluster.deploy('a', STARTED_FAST).untilReady('a').expectAllWrites();
  });

  test('is not restored with fast votes under the line for Multi-Paxos', async () => {
    const cluster = new RollingCluster('abc', PLAIN)
      .replaceFounders()
      .run(3000)
      .write('b')
      .write('b')
      .crash(...'abc');
    const copies = [...'abc'].map((node) => ({ label: node, read: () => of(cluster.dataOf(node)) }));
    const restored = restoreNode({ self: 'a', name: 'new', cluster: cluster.topology }, copies, memoryStorage(), FAST);
    await expect(restored).rejects.toMatchObject({ code: 'CHANGED_PROTOCOL' });
  });

  test('stores the fingerprint when it is next admitted', () => {
    const cluster = hideFingerprint(new RollingCluster('abc', CLASSIC).replaceFounders(), 'b');
    expect(cluster.deploy('b', PLAIN).run(3000).notReady('b')).toContain('another protocol');
    cluster.deploy('b', CLASSIC).untilReady('b');
    expect(() => cluster.deploy('b', PLAIN)).toThrow(refusal('CHANGED_PROTOCOL', "startedAs: 'multiPaxos'"));
  });
});
