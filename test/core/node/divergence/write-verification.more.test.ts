import { colocated, createNode, group, multiPaxos, type Node, stateMachine, type Topology, topology } from '@synod/core';
import { calm, quickDisk, simulated, World } from '@synod/core/simulation';
import { logStorage } from '@synod/storage-file/log';
import { describe, expect, test } from 'vitest';
import { seeds } from '../../../support/histories.js';
import { follow } from '../cluster.js';
import { ORIGINAL, type Program, SKIPPING, VerifiedList } from './verified-list.js';

const IDS = ['a', 'b', 'c'];
const PATIENT = { deadline: 60_000 };

const listWith = (program: Program) =>
  group(
    'list',
    multiPaxos(),
    stateMachine(() => new VerifiedList(program)),
  );

/** A simulated cluster whose nodes can be restarted with other programs. */
class Deployment {
  readonly world: World;
  readonly acknowledged: string[] = [];
  readonly failures: Error[] = [];
  readonly logged: string[] = [];
  readonly #groups = new Map<string, ReturnType<typeof listWith>>();
  #commands = 0;

  constructor(
    seed = 1,
    readonly cluster: Topology = colocated(IDS),
    programOf: (id: string) => Program = () => ORIGINAL,
  ) {
    for (const id of cluster.nodes) this.#groups.set(id, listWith(programOf(id)));
    const logged = (_node: string, level: string, message: string): void => {
      if (level !== 'info') this.logged.push(message);
    };
    this.world = new World({
      seed,
      nodes: cluster.nodes,
      cluster,
      network: calm,
      disk: quickDisk,
      restart: () => 3_600_000,
      mayFail: (error) => this.failures.push(error) > 0,
      create: (parts) => {
        const observer: typeof parts.observer = Object.create(parts.observer, { logged: { value: logged } });
        const storage = logStorage({ disk: parts.disk, segmentBytes: 65_536 });
        return createNode({ self: parts.id, cluster }, simulated({ ...parts, observer }), storage, this.#groupOf(parts.id));
      },
    });
    this.world.boot();
    this.world.runFor(3000);
  }

  #groupOf(id: string): ReturnType<typeof listWith> {
    return this.#groups.get(id) as ReturnType<typeof listWith>;
  }

  node(id: string): Node {
    return this.world.host(id).node as Node;
  }

  get leader(): string {
    return this.node(this.world.up[0] as string).status().groups.list?.leader as string;
  }

  /** Submits a command, and calls `then` once it is acknowledged. */
  submit(id: string, then: () => void = () => {}): void {
    const command = `command ${this.#commands++}`;
    const next = (): void => {
      this.acknowledged.push(command);
      then();
    };
    this.node(id)
      .of(this.#groupOf(id))
      .submit$(command, PATIENT)
      .subscribe({ next, error: () => {} });
  }

  /** Keeps two callers busy on each node until that node stops. */
  startLoad(): void {
    const call = (id: string): void => this.submit(id, () => call(id));
    for (const id of [...this.world.up, ...this.world.up]) call(id);
  }

  runUntilAcknowledged(more: number): void {
    const count = this.acknowledged.length + more;
    expect(this.world.runUntil(() => this.acknowledged.length >= count, 20_000, 0.1)).toBe(true);
  }

  stopInOrder(id: string): void {
    const stopped = follow((this.node(id) as Node & { stopGracefully$: Node['stop$'] }).stopGracefully$());
    expect(this.world.runUntil(() => stopped.completed, 20_000, 1)).toBe(true);
    this.world.crash(id);
  }

  deploy(program: Program, ids = this.cluster.nodes): void {
    for (const id of ids) if (this.world.up.includes(id)) this.world.crash(id);
    for (const id of ids) {
      this.#groups.set(id, listWith(program));
      this.world.restart(id);
    }
    expect(this.world.runUntil(() => this.world.up.every((id) => this.world.host(id).running), 20_000, 0.1)).toBe(true);
  }

  /** Reads on each running node at once. Returns, for each node that answers, the acknowledged commands that it lacks. */
  missing(consistency: 'linearizable' | 'local' = 'linearizable'): string[][] {
    const expected = [...this.acknowledged];
    const reads = this.world.up.map((id) =>
      follow(
        this.node(id)
          .of(this.#groupOf(id))
          .query$(null, { ...PATIENT, consistency }),
      ),
    );
    this.world.runFor(8000);
    return reads.flatMap(({ value }) => (value === undefined ? [] : [expected.filter((command) => !value.includes(command))]));
  }
}

describe('a program that skips writes is deployed without a new version', () => {
  test.each(seeds(3, 40))('after a power cut right after an acknowledgment, no read lacks it and a rollback has it: seed %i', (seed) => {
    const deployment = new Deployment(seed);
    deployment.startLoad();
    deployment.runUntilAcknowledged(seed);
    deployment.deploy(SKIPPING);
    expect(deployment.missing().flat()).toEqual([]);
    expect(deployment.failures.length).toBeGreaterThanOrEqual(2);
    for (const failure of deployment.failures) expect(failure).toMatchObject({ code: 'REPLAY_DIFFERS' });

    deployment.deploy(ORIGINAL);
    expect(deployment.missing()).toEqual([[], [], []]);
  });

  test.each(seeds(3, 40))('after orderly stops under load, one by one, every node has every acknowledged write: seed %i', (seed) => {
    const deployment = new Deployment(seed);
    deployment.startLoad();
    deployment.runUntilAcknowledged(seed);
    const [first, ...rest] = [...IDS.slice(seed % 3), ...IDS.slice(0, seed % 3)];
    deployment.stopInOrder(first as string);
    deployment.runUntilAcknowledged(20);
    for (const id of rest) deployment.stopInOrder(id);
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
    deployment.stopInOrder(behind);
    deployment.submit(leader);
    deployment.runUntilAcknowledged(1);
    const applied = world.host(leader).applied as number;
    deployment.submit(leader);
    world.runUntil(() => (world.host(leader).applied as number) > applied, 1000, 0.01);
    world.network.cut(leader, middle);
    for (const id of [middle, leader]) deployment.stopInOrder(id);
    world.network.heal();
    deployment.deploy(SKIPPING, [behind, middle]);
    deployment.submit(behind);
    expect(deployment.missing()).toEqual([]);
    expect(deployment.logged).toContainEqual(expect.stringMatching(/are withheld until a majority.*wrote other data/));
    return { deployment, leader, behind, middle };
  };

  test('if all three replicas then differ, one that has the acknowledged write repairs the others', () => {
    const { deployment, leader } = disagreeingFollowers();
    deployment.deploy(SKIPPING, [leader]);
    expect(deployment.missing()).toEqual([[], [], []]);
    expect(deployment.logged).toContainEqual(expect.stringContaining(', and no majority agrees. It stops serving'));
  });

  test('a replica that ran the changed program gains no precedence by being restarted again', () => {
    const { deployment, leader, behind, middle } = disagreeingFollowers();
    for (const id of [middle, behind]) deployment.stopInOrder(id);
    deployment.deploy(SKIPPING, [behind, middle, leader]);
    expect(deployment.missing()).toEqual([[], [], []]);
  });

  test('a leader with the old program does not acknowledge a write that the upgraded majority skips', () => {
    const { leader } = new Deployment();
    const deployment = new Deployment(1, colocated(IDS), (id) => (id === leader ? ORIGINAL : (command) => `${command}, changed`));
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

  test('with a nondeterministic program, which is reported and stops no node', () => {
    const deployment = new Deployment(1, colocated(IDS), (id) => (command) => `${command} on ${id}`);
    for (const id of [...IDS, ...IDS]) {
      deployment.submit(id);
      deployment.runUntilAcknowledged(1);
    }
    deployment.stopInOrder('b');
    deployment.deploy((command) => `${command} on b`, ['b']);
    deployment.submit('b');
    deployment.runUntilAcknowledged(1);
    expect(deployment.missing()).toHaveLength(3);
    expect(deployment.logged).toContainEqual(expect.stringContaining('are no longer verified'));
    expect(deployment.failures).toEqual([]);
  });

  test.each(seeds(2, 20))('under message loss and crashes, and repairs no replica: seed %i', (seed) => {
    const deployment = new Deployment(seed);
    deployment.world.heal({ ...calm, loss: 0.1 });
    for (const id of IDS) {
      deployment.startLoad();
      deployment.runUntilAcknowledged(10 + seed);
      deployment.deploy(ORIGINAL, [id]);
    }
    deployment.deploy(ORIGINAL);
    deployment.world.heal();
    expect(deployment.missing()).toEqual([[], [], []]);
    expect(deployment.logged).not.toContainEqual(expect.stringContaining('differently'));
  });
});
