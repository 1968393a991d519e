import { colocated, topology, weighted } from '@synod/core';
import { calm, SeededRandom } from '@synod/core/simulation';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { CatchUpClient } from '../../../../packages/core/src/consensus/multi-paxos/learner/catch-up/catch-up-client.js';
import { MAX_CHECKSUMS } from '../../../../packages/core/src/consensus/multi-paxos/learner/verification/checksum-log.js';
import { follow } from '../../../support/follow.js';
import { seeds } from '../../../support/tier.js';
import { Deployment, IDS } from './verified-deployment.js';
import { CHANGED, ORIGINAL, SKIPPING } from './verified-list.js';

/** Returns a number of writes from 1 to 160, so that consecutive seeds interrupt the load at consecutive writes. */
const writeCountOf = (seed: number): number => 1 + ((seed - 1) % 160);

describe('a program that skips writes is deployed without a new version', () => {
  /** A seed at which one node first executes an acknowledged write with the skipping program. */
  const LATE_EXECUTION_SEED = 987_600_002;
  const cutSeeds = [...new Set([LATE_EXECUTION_SEED, ...seeds(12, 160)])];

  test.each(cutSeeds)('after a power cut right after an acknowledgment, no read lacks it and a rollback has it: seed %i', (seed) => {
    const deployment = new Deployment(seed);
    deployment.startLoad();
    deployment.runUntilAcknowledged(writeCountOf(seed));
    deployment.deploy(SKIPPING);
    expect(deployment.missing().flat()).toEqual([]);
    expect(deployment.failures.length).toBeGreaterThanOrEqual(2);
    for (const failure of deployment.failures) expect(failure).toMatchObject({ code: 'REPLAY_DIFFERS' });

    const survivors = [...deployment.world.up];
    deployment.deploy(ORIGINAL);
    expect(deployment.missing().flat()).toEqual([]);
    // A survivor that recorded the skipping program's result now stops in turn. The manual has it run that program until a read succeeds.
    for (const id of survivors.filter((id) => !deployment.world.up.includes(id))) {
      expect(deployment.failures.at(-1)).toMatchObject({ code: 'REPLAY_DIFFERS' });
      deployment.deploy(SKIPPING, [id]);
      expect(deployment.missing()).toEqual([[], [], []]);
      deployment.stopGracefully(id);
      deployment.deploy(ORIGINAL, [id]);
    }
    expect(deployment.missing()).toEqual([[], [], []]);
  });

  test.each(seeds(12, 160))('after orderly stops under load, one by one, every node has every acknowledged write: seed %i', (seed) => {
    const deployment = new Deployment(seed);
    deployment.startLoad();
    deployment.runUntilAcknowledged(writeCountOf(seed));
    const [first, ...rest] = [...IDS.slice(seed % 3), ...IDS.slice(0, seed % 3)];
    deployment.stopGracefully(first as string);
    deployment.runUntilAcknowledged(20);
    for (const id of rest) deployment.stopGracefully(id);
    deployment.deploy(SKIPPING);
    expect(deployment.missing()).toEqual([[], [], []]);
    expect(deployment.missing('local')).toEqual([[], [], []]);
    expect(deployment.failures).toEqual([]);
  });

  /**
   * Stops a cluster whose leader has executed two more commands than one follower, and one more than the other. Then starts only the
   * followers with the changed program, so that they differ and answer nothing.
   */
  const disagreeingFollowers = () => {
    const deployment = new Deployment();
    const { leader, world } = deployment;
    const [behind, middle] = IDS.filter((id) => id !== leader) as [string, string];
    deployment.stopGracefully(behind);
    deployment.submit(leader);
    deployment.runUntilAcknowledged(1);
    const applied = world.host(leader).applied as number;
    deployment.submit(leader);
    world.runUntil(() => (world.host(leader).applied as number) > applied, 1000, 0.01);
    world.network.cut(leader, middle);
    for (const id of [middle, leader]) deployment.stopGracefully(id);
    world.network.heal();
    // The follower that is behind must execute the commands itself. A copy of the other's state would make them agree.
    onTestFinished(() => void vi.restoreAllMocks());
    const ignoredOffers = vi.spyOn(CatchUpClient.prototype, 'onSnapshotOffer').mockImplementation(() => {});
    deployment.deploy(SKIPPING, [behind, middle]);
    deployment.submit(behind);
    expect(deployment.missing()).toEqual([]);
    ignoredOffers.mockRestore();
    expect(deployment.logged).toContainEqual(expect.stringMatching(/are withheld until a majority.*wrote other data/));
    return { deployment, leader, behind, middle };
  };

  test('replicas that withhold their results report an outage until it ends', () => {
    const { deployment, leader, behind, middle } = disagreeingFollowers();
    const verdicts = () => [behind, middle].map((id) => deployment.node(id).status().groups.list?.verdict);
    const outage = { writes: false, reads: false, cause: 'REPLICA_STALLED', reason: expect.stringContaining('wrote other data') };
    expect(verdicts()).toMatchObject([outage, outage]);
    deployment.deploy(SKIPPING, [leader]);
    expect(deployment.missing()).toHaveLength(3);
    expect(verdicts()).toMatchObject([{ writes: true }, { writes: true }]);
  });

  test('if all three replicas then differ, those that have the acknowledged write prevail', () => {
    const { deployment, leader, middle } = disagreeingFollowers();
    deployment.deploy(SKIPPING, [leader]);
    expect(deployment.missing()).toEqual([[], [], []]);
    const firstRepair = deployment.logged.find((line) => line.includes('sets its state aside'));
    expect(firstRepair).toContain(`differently from ${[leader, middle].sort().join(' and ')}.`);
  });

  test('a replica that ran the changed program gains no precedence by being restarted again', () => {
    const { deployment, leader, behind, middle } = disagreeingFollowers();
    for (const id of [middle, behind]) deployment.stopGracefully(id);
    deployment.deploy(SKIPPING, [behind, middle, leader]);
    expect(deployment.missing()).toEqual([[], [], []]);
  });

  test('a replica is repaired although the log has only had empty slots since the last write', () => {
    const deployment = new Deployment();
    const { leader, world } = deployment;
    const [changed, successor] = IDS.filter((id) => id !== leader) as [string, string];
    deployment.stopGracefully(changed);
    deployment.submit(leader);
    deployment.runUntilAcknowledged(1);
    void deployment.node(leader).transferLeadership({ to: successor });
    world.runFor(2000);
    expect(deployment.leader).toBe(successor);
    deployment.deploy(SKIPPING, [changed]);
    expect(deployment.missing()).toEqual([[], [], []]);
    expect(deployment.logged).toContainEqual(expect.stringContaining('serves again'));
  });

  test('a leader with the old program does not acknowledge a write that the upgraded majority skips', () => {
    const { leader } = new Deployment();
    const deployment = new Deployment(1, colocated(IDS), (id) => (id === leader ? ORIGINAL : CHANGED));
    expect(deployment.leader).toBe(leader);
    let repairsBeforeResult: string[] | undefined;
    deployment.submit(leader, () => {
      repairsBeforeResult = deployment.logged.filter((line) => line.includes('sets its state aside'));
    });
    deployment.runUntilAcknowledged(1);
    expect(repairsBeforeResult).toHaveLength(1);
  });
});

describe('verification keeps the group available', () => {
  test.each([
    ['one of three nodes', colocated(IDS), ['c']],
    ['two of five nodes', colocated([...IDS, 'd', 'e']), ['d', 'e']],
    ['one of two learners beside a witness', topology({ a: ['*'], b: ['*'], c: ['acceptor'] }), ['b']],
    ['both read replicas and a voter', topology({ a: ['*'], b: ['*'], c: ['*'], d: ['learner'], e: ['learner'] }), ['c', 'd', 'e']],
  ])('without %s', (_, cluster, down) => {
    const deployment = new Deployment(1, cluster);
    for (const id of down) deployment.world.crash(id);
    deployment.submit('a');
    deployment.runUntilAcknowledged(1);
    expect(deployment.missing()).toContainEqual([]);
  });

  test('without two of three nodes, if the third has a majority of the weight', () => {
    const deployment = new Deployment();
    const changed = follow(deployment.node('a').members.change$({ quorums: weighted({ weights: { a: 3, b: 1, c: 1 } }) }));
    expect(deployment.world.runUntil(() => changed.completed, 20_000)).toBe(true);
    for (const id of ['b', 'c']) deployment.world.crash(id);
    deployment.submit('a');
    deployment.runUntilAcknowledged(1);
    expect(deployment.missing()).toEqual([[]]);
  });

  test('with a nondeterministic program, which is reported and stops no node', () => {
    const deployment = new Deployment(1, colocated(IDS), (id) => (command) => `${command} on ${id}`);
    for (const id of [...IDS, ...IDS]) {
      deployment.submit(id);
      deployment.runUntilAcknowledged(1);
    }
    deployment.world.crash('c');
    deployment.stopGracefully('b');
    deployment.deploy((command) => `${command} on b`, ['b']);
    deployment.submit('b');
    deployment.runUntilAcknowledged(1);
    expect(deployment.missing()).toHaveLength(2);
    expect(deployment.logged).toContainEqual(expect.stringContaining('a, b, c all diverged from each other'));
    expect(deployment.logged).toContainEqual(expect.stringContaining('are no longer verified'));
    expect(deployment.failures).toEqual([]);
  });

  test.each(seeds(6, 90))('with a nondeterministic program on three to five nodes, which are restarted if they stop: seed %i', (seed) => {
    const ids = [...IDS, 'd', 'e'].slice(0, 3 + (seed % 3));
    const programOf = (id: string) => (command: string) => `${command} on ${id}`;
    const deployment = new Deployment(seed, colocated(ids), programOf);
    const { world } = deployment;
    /** Returns true if a command was acknowledged. */
    const runRound = (): boolean => {
      const before = deployment.acknowledged.length;
      for (const id of ids) if (!world.up.includes(id)) deployment.deploy(programOf(id), [id]);
      for (const id of seed % 2 === 0 ? world.up : world.up.slice(0, 1)) deployment.submit(id);
      world.runFor(200);
      return deployment.acknowledged.length > before;
    };
    const isWaived = (): boolean => deployment.logged.some((line) => line.includes('are no longer verified'));
    for (let round = 0; round < 100 && !isWaived(); round++) runRound();
    expect(isWaived()).toBe(true);
    for (let round = 0; round < 8; round++) runRound();
    expect(Array.from({ length: 25 }).some(runRound)).toBe(true);
    for (const failure of deployment.failures) expect(failure).toMatchObject({ code: 'ANSWERED_ALONE' });
  });

  test('with a nondeterministic program on five nodes, where copies of the winner of a tie overrule the slowest loser', () => {
    const deployment = new Deployment(1, colocated([...IDS, 'd', 'e']), (id) => (command) => `${command} on ${id}`);
    for (let i = 0; i < 8; i++) {
      deployment.submit('b');
      deployment.runUntilAcknowledged(1);
    }
    expect(deployment.failures).toEqual([]);
  });

  test('with a nondeterministic program on five nodes under load and message loss, where the losers of a tie copy different slots', () => {
    const ids = [...IDS, 'd', 'e'];
    const deployment = new Deployment(1, colocated(ids), (id) => (command) => `${command} on ${id}`);
    deployment.world.heal({ ...calm, loss: 0.05 });
    const isWaived = (): boolean => deployment.logged.some((line) => line.includes('are no longer verified'));
    for (let i = 0; i < 1000 && !isWaived(); i++) {
      deployment.submit(ids[i % ids.length] as string);
      deployment.world.runFor(20);
      expect(deployment.failures).toEqual([]);
    }
    expect(isWaived()).toBe(true);
  });

  test('with a nondeterministic program on five nodes, one of which needs a snapshot', () => {
    const ids = [...IDS, 'd', 'e'];
    const isDeterministic = (command: string): boolean => Number(command.split(' ')[1]) < 50;
    const programOf = (id: string) => (command: string) => (isDeterministic(command) ? command : `${command} on ${id}`);
    const deployment = new Deployment(1, colocated(ids), programOf, [], { snapshot: { slots: 10 }, tail: 1 });
    const submit = (count: number): void => {
      for (let i = 0; i < count; i++) {
        deployment.submit('a');
        deployment.runUntilAcknowledged(1);
      }
    };
    deployment.stopGracefully('e');
    submit(50);
    for (const id of ids) deployment.stopGracefully(id);
    for (const id of [...IDS, 'd']) deployment.deploy(programOf(id), [id]);
    deployment.submit('a');
    deployment.world.runFor(2000);
    expect(deployment.missing()).toEqual([]);
    deployment.deploy(programOf('e'), ['e']);
    deployment.world.runFor(2000);
    expect(deployment.missing()).toEqual(ids.map(() => []));
  });

  test.each([
    ['the entries', 100],
    ['the entries and checksums', MAX_CHECKSUMS + 100],
  ])('with a nondeterministic program, if all nodes restart while one lags behind %s of the others', (_, lagSlots) => {
    const programOf = (id: string) => (command: string) => `${command} on ${id}`;
    const deployment = new Deployment(1, colocated(IDS), programOf, [], { snapshot: { slots: lagSlots >> 2 }, tail: 1 });
    const submit = (count: number): void => {
      for (let i = 0; i < count; i++) {
        deployment.submit('a');
        deployment.runUntilAcknowledged(1);
      }
    };
    submit(10);
    expect(deployment.logged).toContainEqual(expect.stringContaining('are no longer verified'));
    deployment.stopGracefully('c');
    submit(lagSlots);
    for (const id of IDS) deployment.stopGracefully(id);
    for (const id of IDS) deployment.deploy(programOf(id), [id]);
    submit(1);
    expect(deployment.missing()).toHaveLength(3);
    expect(deployment.failures).toEqual([]);
  });

  test.each(seeds(6, 80))('under message loss and crashes, and repairs no replica: seed %i', (seed) => {
    const deployment = new Deployment(seed);
    deployment.world.heal({ ...calm, loss: 0.1 });
    for (const id of IDS) {
      deployment.startLoad();
      deployment.runUntilAcknowledged(10 + writeCountOf(seed));
      deployment.deploy(ORIGINAL, [id]);
    }
    deployment.deploy(ORIGINAL);
    deployment.world.heal();
    expect(deployment.missing()).toEqual([[], [], []]);
    expect(deployment.logged).not.toContainEqual(expect.stringContaining('differently'));
  });
});

/** Seeds at which a lagging learner would copy a disputed snapshot, and the copies would outvote the right replicas. */
const DISPUTED_COPY_SEEDS = [90, 164];
/** A seed at which a node stops while its state is disputed and retries keep extending the log. */
const DISPUTED_STOP_SEED = 88;
/** Seeds at which a majority lags behind an unverified copy, and the entries between them exist only as votes. */
const STRANDED_MAJORITY_SEEDS = [748, 986];
/** A seed at which a learner with acknowledged writes asks for the snapshot of one that has not been contradicted yet. */
const UNCONTRADICTED_DONOR_SEED = 620;
/** A seed at which the last node with the old program wins two ties, because the others copy it at different slots. */
const REPEATED_TIE_SEED = 580;

const REGRESSION_SEEDS = [...DISPUTED_COPY_SEEDS, DISPUTED_STOP_SEED, ...STRANDED_MAJORITY_SEEDS, UNCONTRADICTED_DONOR_SEED];

/** Runs the deployment that `seed` draws, and expects that it loses no write. Returns true if some node has lost more than one tie. */
const deployWithOutages = (seed: number, networkSeed = seed): boolean => {
  const random = new SeededRandom(seed);
  const ids = seed % 2 === 0 ? [...IDS, 'd', 'e'] : IDS;
  const deployment = new Deployment(networkSeed, colocated(ids));
  const { world } = deployment;
  const submitSome = (id: string, count: number): void => deployment.submit(id, () => count > 1 && submitSome(id, count - 1));
  const runUnderLoad = (ms: number): void => {
    for (const id of world.up) submitSome(id, 6);
    world.runFor(ms);
  };
  const firstChangedStep = random.below(8);
  for (let step = 0; step < 12; step++) {
    runUnderLoad([1, 3, 8, 30, 400, 1500][random.below(6)] as number);
    runUnderLoad(random.below(8));
    const id = ids[random.below(ids.length)] as string;
    if (world.up.includes(id)) deployment.stopGracefully(id);
    else deployment.deploy(step < firstChangedStep ? ORIGINAL : CHANGED, [id]);
  }
  for (const id of world.up) deployment.stopGracefully(id);
  // A node that stops with REPLAY_DIFFERS gets the other program.
  for (const program of [CHANGED, ORIGINAL, CHANGED]) {
    const stopped = ids.filter((id) => !world.up.includes(id));
    deployment.deploy(program, stopped);
    world.runFor(2000);
  }
  const missing = deployment.missing();
  expect(missing.flat()).toEqual([]);
  expect(missing.length).toBeGreaterThan(ids.length / 2);
  return deployment.logged.filter((line) => line.includes('all diverged from each other')).length >= ids.length;
};

test.each([...new Set([...REGRESSION_SEEDS, ...seeds(10, 1000)])])(
  'a rolling deployment of a changed program, with outages, loses no acknowledged write: seed %i',
  (seed) => void deployWithOutages(seed),
);

test('a rolling deployment loses no acknowledged write if one node wins two ties', () => {
  // The second tie depends on the delays, and occurs with about a quarter of their seeds.
  const networkSeeds = Array.from({ length: 30 }, (_, i) => REPEATED_TIE_SEED + i);
  expect(networkSeeds.some((networkSeed) => deployWithOutages(REPEATED_TIE_SEED, networkSeed))).toBe(true);
});
