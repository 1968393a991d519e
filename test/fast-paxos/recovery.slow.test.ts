import { group, MemoryStorage, majority, memoryStorage, multiPaxos, type Part, quorums, readData, restoreNode, state } from '@synod/core';
import { election, type MultiPaxosSettings } from '@synod/core/multi-paxos';
import { always } from '@synod/core/simulation';
import { fastMode } from '@synod/fast-paxos';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { VotingState } from '../../packages/core/src/consensus/multi-paxos/acceptor/voting-state.js';
import { completenessText } from '../../packages/run/src/restore-text.js';
import { fastPaxos } from '../simulator/src/fixed-limit-fast-paxos.js';
import { follow } from '../support/follow.js';
import { settingsFor } from '../support/legacy-format.js';
import { VirtualCluster } from '../support/virtual-cluster.js';
import { home, type Program, RollingCluster } from './switch/rolling-cluster.js';

/** A list that drops the padding of its commands, so that the log can be much larger than the state. */
const LIST = state({
  initial: { ids: [] as string[] },
  apply: (value, id: string) => {
    if (id === 'throws') throw new Error('refused');
    return value.ids.push(id.trimEnd()) - 1;
  },
  read: (value, _: string) => value.ids,
});

const programOf = (protocol: ReturnType<typeof multiPaxos>, ...parts: readonly Part[]): Program => group('list', protocol, LIST, ...parts);

/** Learners retain half of these bytes for their peers, and take a snapshot after at least three quarters. */
const SHORT_TAIL = { snapshot: { bytes: 600_000 } };
const AT_HOME = election(() => ['a', 'b']);
const ALWAYS_OPEN = fastMode(() => ({ reasonToClose: () => undefined, decided() {}, closed() {} }));

const fastProgram = (settings: MultiPaxosSettings, ...parts: readonly Part[]): Program =>
  programOf(fastPaxos({ startedAs: 'multiPaxos', ...SHORT_TAIL, ...settings }), AT_HOME, ALWAYS_OPEN, ...parts);

const CLASSIC = programOf(multiPaxos(SHORT_TAIL), AT_HOME);
const FAST = fastProgram({});
const HOME = fastProgram({}, quorums(home('ab')));

/** Returns a cluster whose node c is remote. */
const clusterOf = (program: Program): RollingCluster => {
  const cluster = new RollingCluster('abc', program);
  const links = ['a', 'b'].flatMap((id) => [[id, 'c'] as const, ['c', id] as const]);
  cluster.network.degradeLinks(links, (conditions) => ({ ...conditions, delay: always(30) }));
  return cluster.run(2000);
};

/** Writes on each of `nodes` at the same instant, `rounds` times, and idles for two seconds. Returns the resulting list. */
const load = (cluster: RollingCluster, nodes: string, rounds: number, bytes = 0): readonly string[] => {
  for (let round = 0; round < rounds; round++) {
    const calls = [...nodes].map((id) => follow(cluster.append$(id, `${round} at ${id}`.padEnd(bytes))));
    cluster.runUntil(() => calls.every(({ completed }) => completed), 5000);
  }
  const list = cluster.read('a');
  cluster.run(2000);
  return list;
};

const copyOf = (cluster: RollingCluster, label: string) => ({ label, read: async () => cluster.dataOf(label) });

const restore = async (cluster: RollingCluster, nodes: string, program: Program) => {
  const storage = new MemoryStorage();
  const copies = [...nodes].map((id) => copyOf(cluster, id));
  const { groups } = await restoreNode(
    { self: 'a', name: 'new', cluster: cluster.topology, confirm: () => true },
    copies,
    memoryStorage(storage),
    program,
  );
  const restored = new VirtualCluster({ parts: [program], seed: 2 });
  restored.storages.set('a', storage);
  restored.startAll(undefined, { name: 'new' });
  return { report: groups.get('list')!, list: restored.outcome(restored.node('a').of(program).query$('all')) };
};

/** Restarts nodes after a crash. Returns the time until each has served a write and a read, and those that copied the state. */
const recover = (cluster: RollingCluster, nodes: string, program: Program, losesDisk = false) => {
  const [before, start, copiers] = [cluster.read('a'), cluster.scheduler.now(), new Set<string>()];
  cluster.crash(...nodes);
  for (const id of nodes) {
    if (losesDisk) cluster.wipe(id);
    cluster.deploy(id, program, losesDisk ? { joins: true } : undefined);
    cluster.node(id).events$.subscribe(({ event }) => event === 'snapshot transfer' && copiers.add(id));
    if (losesDisk) expect(cluster.change({ replace: [id] })).not.toBeInstanceOf(Error);
  }
  for (const id of nodes) expect(cluster.write(id).read(id).slice(0, before.length)).toEqual(before);
  const ms = cluster.scheduler.now() - start;
  cluster.run(2000);
  return { ms, copiers: [...copiers] };
};

test('Fast Paxos recovers like Multi-Paxos from one crash, a crash of all nodes, a lost disk, and each single directory', async () => {
  const recoveriesUnder = async (program: Program) => {
    const cluster = clusterOf(program);
    const recoveries = (['c', 'abc', 'lost disk'] as const).map((fault) => {
      expect(cluster.status().fast ?? false).toBe(program !== CLASSIC);
      load(cluster, 'b', 20, 20_000);
      load(cluster, 'bc', 5);
      return fault === 'lost disk' ? recover(cluster, 'c', program, true) : recover(cluster, fault, program);
    });
    const list = load(cluster, 'bc', 5);
    cluster.crash(...'abc');
    for (const id of 'abc') {
      expect(await restore(cluster, id, program)).toMatchObject({ list, report: { missing: 0, leftOut: 0 } });
      const reader = program === CLASSIC ? CLASSIC : FAST;
      const data = await readData(copyOf(cluster, id), reader);
      expect(data.queryOf(reader)('all')).toEqual(list);
      await data.close();
    }
    return recoveries;
  };
  const classic = await recoveriesUnder(CLASSIC);
  expect(classic.map(({ copiers }) => copiers)).toEqual([[], [], ['c']]);
  for (const program of [FAST, HOME])
    for (const [i, { ms, copiers }] of (await recoveriesUnder(program)).entries()) {
      expect(copiers).toEqual(classic[i]!.copiers);
      expect(ms).toBeLessThan(classic[i]!.ms + 1000);
    }
});

test.each([
  ['to Fast Paxos', CLASSIC, HOME],
  ['back by the quorums', HOME, fastProgram({}, quorums(majority))],
  ['back by the program', HOME, CLASSIC],
])('the remote directory has every write soon after a switch %s', async (_, from, to) => {
  const cluster = clusterOf(from);
  load(cluster, 'bc', 3);
  const list = load(cluster.roll('cab', to), 'bc', 20);
  expect(cluster.status().activeProtocol).toBe(to === HOME ? 'fastPaxos' : 'multiPaxos');
  expect(await restore(cluster.crash(...'abc'), 'c', to)).toMatchObject({ list, report: { missing: 0 } });
});

test('a skip mark for which a node has not voted takes effect in a replay and in a restore', async () => {
  // From format 10 on, the error of a value's command needs no mark.
  const program = programOf(fastPaxos(settingsFor(9)), AT_HOME, ALWAYS_OPEN, quorums(home('ab')));
  const cluster = clusterOf(program);
  load(cluster, 'bc', 2);
  // Node c misses the leader's proposal of the mark, but not the command.
  const heal = cluster
    .lead('a')
    .run(500)
    .network.sever([['a', 'c']]);
  const thrown = follow(cluster.append$('b', 'throws'));
  cluster.runUntil(() => thrown.error !== undefined);
  heal();
  const written = load(cluster, 'bc', 10);
  expect(await restore(cluster.crash('c'), 'c', program)).toMatchObject({ list: written });
  expect(recover(cluster, 'c', program).copiers).toEqual([]);
});

describe('with data that has no learned entries, as release 0.11 wrote it', () => {
  const legacyClusterOf = (program: Program): RollingCluster => {
    const spy = vi.spyOn(VotingState.prototype, 'learnChosen').mockReturnValue(false);
    onTestFinished(() => spy.mockRestore());
    return clusterOf(program);
  };

  test('the nodes fetch the votes at one chunk per round trip after all have crashed', () => {
    const program = programOf(fastPaxos(), ALWAYS_OPEN);
    const cluster = legacyClusterOf(program);
    cluster.network.heal();
    load(cluster, 'b', 80, 40_000);
    expect(recover(cluster, 'abc', program).ms).toBeLessThan(2000);
  });

  test('the remote directory is restored completely if its votes have won, and the report counts them', async () => {
    const cluster = legacyClusterOf(HOME);
    const written = load(cluster, 'b', 10);
    const { list, report } = await restore(cluster.crash(...'abc'), 'c', HOME);
    expect([list, report.missing]).toEqual([written, 0]);
    expect(report.unconfirmedFastVotes).toBeGreaterThanOrEqual(10);
    expect(completenessText(report, 'the copies').join()).toContain(`${report.unconfirmedFastVotes} entries are unconfirmed fast votes`);
  });

  test('drafts whose base has lost its vote are reported as missing, and are restored from a majority', async () => {
    const cluster = legacyClusterOf(HOME).write('b').write('c');
    const written = load(cluster, 'bc', 5);
    const alone = await restore(cluster.crash(...'abc'), 'c', HOME);
    expect(alone.list).not.toEqual(written);
    expect(alone.report.missing).toBeGreaterThan(0);
    expect(await restore(cluster, 'cb', HOME)).toMatchObject({ list: written, report: { missing: 0 } });
  });

  test('in format 11, a vote that has lost is named in the error, counted if accepted, and outvoted by a majority', async () => {
    const HOME = fastProgram({ format: 11 }, quorums(home('ab')));
    const cluster = legacyClusterOf(HOME).write('b').write('c');
    const written = load(cluster, 'bc', 5);
    cluster.crash(...'abc');
    const error = { code: 'REPLAY_DIFFERS', message: expect.stringMatching(/may have lost.*directory of another node/) };
    await expect(restore(cluster, 'c', HOME)).rejects.toMatchObject(error);
    await expect(readData(copyOf(cluster, 'c'), FAST)).rejects.toMatchObject(error);
    const accepted = await restore(cluster, 'c', fastProgram({ changedReplay: 'accept' }));
    expect(accepted.list).not.toEqual(written);
    expect(accepted.report.unconfirmedFastVotes).toBeGreaterThanOrEqual(5);
    const { list, report } = await restore(cluster, 'cb', HOME);
    expect([list, report.unconfirmedFastVotes]).toEqual([written, undefined]);
  });
});
