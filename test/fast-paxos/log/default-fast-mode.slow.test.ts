import { colocated, group, multiPaxos, quorums, stateMachine, topology } from '@synod/core';
import { plugin, type RoleContext } from '@synod/core/multi-paxos';
import {
  allFaults,
  always,
  between,
  calm,
  exactlyOnce,
  linearizableList,
  listWorkload,
  type NodeParts,
  RecordingMachine,
  simulate,
} from '@synod/core/simulation';
import { DefaultFastMode, type FastModeContext, type FastOptions, fastMode, fastPaxos, fastSets } from '@synod/fast-paxos';
import { fastPaxosCoverage, fastPaxosInvariants } from '@synod/fast-paxos/simulation';
import { logStorage } from '@synod/storage-file/log';
import { ContainerModule } from 'inversify';
import { describe, expect, test } from 'vitest';
import { layoutGrid, MAX_GRID_RATIO } from '../../simulator/src/regions/layout-grid.js';
import { equidistant, inRegions, meanLatencies } from '../../simulator/src/regions/regional-costs.js';
import { counterGroup, type Deployment, WideAreaCluster } from '../../simulator/src/regions/wide-area-cluster.js';
import { byTier } from '../../support/tier.js';
import { VirtualCluster } from '../../support/virtual-cluster.js';

const FIVE = equidistant(5, 60);
const NO_GAIN = 'it would not be faster';

const pathOf = ({ status }: WideAreaCluster): unknown => status.fastClosedReason ?? (status.fast === true && 'open');
const roundOf = ({ status }: WideAreaCluster): number => Number.parseInt(String(status.ballot), 10);
const writeAt = (cluster: WideAreaCluster, nodes: readonly string[], durationMs: number): number =>
  cluster.measure(nodes, { durationMs, pauseMs: 20 });
const within = (share: number, ms: number) => expect.toSatisfy((found: number) => Math.abs(found - ms) <= share * ms + 1);

// A step of 8 takes each of the seven loads in turn.
test.each(layoutGrid(1, 6).filter((_, i) => i % byTier(8, 1) === 0))(
  'the mean latency is near that of Multi-Paxos or below: $title',
  async (cell) => {
    const [multi, fast] = await cell.measure();
    expect(fast / multi).toBeLessThanOrEqual(MAX_GRID_RATIO);
  },
);

test.each([
  ['a lone caller', 60, { node: 'b', pauseMs: 500 }],
  ['pipelined calls', 60, { node: 'b', perSecond: 50 }],
  ['round trips above the timeout of a slot', 250, { node: 'b', pauseMs: 100 }],
])('a follower among five equally distant nodes writes in half the time, with %s', async (_, roundTripMs, caller) => {
  const [multi, fast] = await meanLatencies(equidistant(5, roundTripMs), { callers: [caller], durationMs: 12_000 });
  expect(fast / multi).toBeLessThan(0.55);
});

test('pipelined calls gain although the path opens while some are with the leader', async () => {
  const regions = inRegions('tokyo', 'virginia', 'oregon', 'ireland', 'frankfurt');
  const [multi, fast] = await meanLatencies(regions, { callers: [{ node: 'oregon', perSecond: 100 }], durationMs: 6000 });
  expect(fast / multi).toBeLessThan(0.6);
});

describe('the status', () => {
  const voter = ['proposer', 'acceptor', 'learner'];
  const apart = topology({ l: ['leader', 'learner'], a: voter, b: voter, c: voter });
  const home = quorums(fastSets({ phase1: [[...'abc']], phase2: [[...'abc']], fast: [[...'ab']] }));
  const withHome = { ...FIVE, roundTripMs: (one: string, other: string) => ('ab'.includes(one) && 'ab'.includes(other) ? 10 : 60) };
  const regions = inRegions('oregon', 'virginia', 'ireland', 'frankfurt', 'tokyo');
  test.each<[string, Deployment, string, string, (typeof home)[]]>([
    ['a follower of three', equidistant(3, 60), 'b', NO_GAIN, []],
    ['a follower of five', FIVE, 'b', 'open', []],
    ['a follower on a local network', equidistant(5, 0.5), 'b', NO_GAIN, []],
    ['a client', { ...FIVE, clients: ['client'] }, 'client', NO_GAIN, []],
    ['a leader without an acceptor', { ...FIVE, topology: apart }, 'b', 'open', []],
    ['a fast quorum in one site', withHome, 'a', 'open', [home]],
    ['a central region', regions, 'virginia', 'open', []],
    ['the leading region', regions, 'oregon', NO_GAIN, []],
  ])('gives the path and both latencies for %s', (_, deployment, node, path, parts) => {
    const [classic, cluster] = [multiPaxos(), fastPaxos()].map((protocol) => new WideAreaCluster(deployment, protocol, ...parts)) as [
      WideAreaCluster,
      WideAreaCluster,
    ];
    const classicMs = writeAt(classic, [node], 1000);
    for (let i = 0; i < 70; i++) cluster.write(node);
    const fastMs = path === 'open' ? within(0.1, writeAt(cluster, [node], 1000)) : expect.any(Number);
    expect([pathOf(cluster), cluster.status['synod:fastEstimate']]).toEqual([path, { classicMs: within(0.1, classicMs), fastMs }]);
  });
});

test('writers that all start at once never meet an open path', () => {
  const cluster = new WideAreaCluster(equidistant(5, 200), fastPaxos());
  const { ballot } = cluster.status;
  expect(pathOf(cluster)).toBe('too few writes show a gain');
  writeAt(cluster, [...'abcde'], 4000);
  expect(cluster.status).toMatchObject({ fast: false, ballot });
});

test('concurrent writers close the path once, whatever it has gained before, and a lone writer reopens it', () => {
  const cluster = new WideAreaCluster(FIVE, fastPaxos());
  for (const node of 'cd'.padEnd(70, 'b')) cluster.write(node);
  const before = roundOf(cluster);
  writeAt(cluster, [...'bcd'], 1000);
  expect(cluster.status.fast).toBe(false);
  writeAt(cluster, [...'bcd'], 8000);
  expect([roundOf(cluster) - before, pathOf(cluster)]).toEqual([1, 'collisions would cost more than it saves']);
  writeAt(cluster, [...'bbbb'], 5000);
  expect([roundOf(cluster) - before, pathOf(cluster), writeAt(cluster, ['b'], 500)]).toEqual([1, 'open', within(0.05, 60)]);
});

test('an explicit limit on collisions keeps the estimate', () => {
  const cluster = new WideAreaCluster(equidistant(3, 60), fastPaxos({ fast: { collisions: 0.9 } }));
  writeAt(cluster, ['b'], 500);
  expect(pathOf(cluster)).toBe(NO_GAIN);
});

test.each([{}, { startedAs: 'multiPaxos' } as const])('an invalid timeout is reported as an option of fastPaxos: %j', (settings) => {
  expect(() => fastPaxos({ ...settings, election: { min: 10 } })).toThrow(/^fastPaxos: election.min is 10 ms/);
});

test('nodes that write in turn without a pause keep the path open', () => {
  const cluster = new WideAreaCluster(FIVE, fastPaxos());
  const { ballot } = cluster.status;
  for (const node of 'bc'.repeat(40)) cluster.write(node);
  expect(cluster.status).toMatchObject({ fast: true, ballot });
});

test('the path follows the links between followers, which the leader does not use', () => {
  let farMs = 60;
  const cluster = new WideAreaCluster({ ...FIVE, roundTripMs: (one, other) => (one === 'a' || other === 'a' ? 60 : farMs) }, fastPaxos());
  const paths = [60, 140, 60].map((ms) => {
    farMs = ms;
    writeAt(cluster, ['b'], 8000);
    return pathOf(cluster);
  });
  expect(paths).toEqual(['open', NO_GAIN, 'open']);
});

test('slow disks in the fast quorum close the path until they recover', () => {
  const cluster = new WideAreaCluster(FIVE, fastPaxos());
  const ends = [...'de'].map((node) => cluster.world.host(node).disk.slow((latency) => ({ ...latency, sync: always(90) })));
  cluster.measure(['b'], { durationMs: 8000, pauseMs: 200 });
  expect(pathOf(cluster)).toBe('the fast quorum is slow');
  for (const end of ends) end();
  cluster.measure(['b'], { durationMs: 8000, pauseMs: 200 });
  expect(pathOf(cluster)).toBe('open');
});

test.each([1, 3, 5])('a history with faults passes while the estimate opens and closes the path: seed %i', (seed) => {
  const placed = colocated([...'abcde']);
  const { verdict, coverage } = simulate({
    ...{ seed, topology: placed, duration: 8000, clients: 2, think: between(0, 400), faults: allFaults, workload: listWorkload() },
    network: { ...calm, delay: between(10, 10.3) },
    group: ({ recorder }) =>
      group(
        'list',
        fastPaxos(),
        stateMachine(() => new RecordingMachine(recorder)),
      ),
    storage: ({ disk }) => logStorage({ disk, segmentBytes: 65_536 }),
    invariants: [exactlyOnce, linearizableList, ...fastPaxosInvariants({ topology: placed })],
    coverage: fastPaxosCoverage,
  });
  expect([verdict, coverage['chosen at a fast step']]).toEqual([{ verdict: 'passed' }, expect.toSatisfy((count: number) => count > 0)]);
});

describe("a plug-in's policy", () => {
  class Maintenance {
    node: string | undefined;
  }

  class Announcer {
    constructor(private readonly maintenance: Maintenance) {}

    start({ context }: RoleContext): void {
      this.maintenance.node = context.self.node;
    }
  }

  class ClosedForMaintenance extends DefaultFastMode {
    constructor(
      options: FastOptions,
      private readonly group: FastModeContext,
      private readonly maintenance: Maintenance,
    ) {
      super(options, group);
    }

    override reasonToClose(now: number): string | undefined {
      const { node, members, roundTripMs } = this.group;
      const facts = [this.maintenance.node, node, members.acceptors.join(''), Math.round(roundTripMs('b', 'c') / 10)];
      return super.reasonToClose(now) ?? facts.join(' ');
    }
  }

  const policy = fastMode((options, context, maintenance) => new ClosedForMaintenance(options, context, maintenance), [Maintenance]);
  const service = new ContainerModule(({ bind }) => void bind(Maintenance).toSelf().inSingletonScope());
  const roles = { leader: { inject: [Maintenance] as const, create: (maintenance: Maintenance) => new Announcer(maintenance) } };

  test.each([
    [5, 'a a abcde 6'],
    [3, NO_GAIN],
  ])("adds a reason to the default, from its group and from a service that it shares with its node's role: %i nodes", (nodes, reason) => {
    const maintained = plugin({ name: 'maintenance/1', roles }, policy, service);
    const cluster = new WideAreaCluster(equidistant(nodes, 60), fastPaxos(), maintained);
    writeAt(cluster, ['b'], 500);
    expect(pathOf(cluster)).toBe(reason);
  });

  test('that returns false, as from `isActive && reason`, gives no reason', () => {
    const never = fastMode(() => ({ reasonToClose: () => false as never, decided() {}, closed() {} }));
    const cluster = new WideAreaCluster(equidistant(5, 60), fastPaxos(), never);
    writeAt(cluster, ['b'], 500);
    expect(pathOf(cluster)).toBe('open');
  });

  test('needs its services on the nodes that may lead, and not on clients', () => {
    const cluster = new VirtualCluster({ parts: [counterGroup(fastPaxos(), 'a', policy)] });
    expect(() => cluster.startAll(['a'])).toThrow(expect.objectContaining({ code: 'MISSING_PART' }));
    expect(cluster.startAll(['client']).running).toEqual(['client']);
  });

  test('that does not pass its group to the default is refused at startup', () => {
    const withoutGroup = fastMode((options) => new DefaultFastMode(options, undefined as never));
    const cluster = new VirtualCluster({ parts: [counterGroup(fastPaxos(), 'a', withoutGroup)] });
    expect(() => cluster.startAll(['a'])).toThrow(
      expect.objectContaining({ code: 'BAD_OPTION', message: expect.stringMatching(/its group/) }),
    );
  });

  test('that throws stops its node, with its message', () => {
    const reasonToClose = (): never => {
      throw new Error('no calendar');
    };
    const throwing = fastMode(() => ({ reasonToClose, decided() {}, closed() {} }));
    const list = ({ recorder }: NodeParts) => stateMachine(() => new RecordingMachine(recorder));
    const { verdict } = simulate({
      ...{ seed: 1, topology: colocated([...'abc']), duration: 1000, workload: listWorkload(), invariants: [] },
      group: (parts) => group('list', fastPaxos(), list(parts), throwing),
      storage: ({ disk }) => logStorage({ disk, segmentBytes: 65_536 }),
    });
    expect(verdict).toMatchObject({ verdict: 'violated', invariant: 'NoFailure', what: expect.stringContaining('no calendar') });
  });

  test('is refused unless it is a function', () => {
    expect(() => fastMode({} as never)).toThrow(expect.objectContaining({ code: 'BAD_OPTION' }));
  });
});
