import { colocated, createNode, group, multiPaxos, type StateMachine, stateMachine } from '@synod/core';
import { calm, quickDisk, simulated, World } from '@synod/core/simulation';
import { logStorage } from '@synod/storage-file/log';
import { expect, onTestFinished, test, vi } from 'vitest';
import { SnapshotFetcher } from '../../packages/core/src/consensus/multi-paxos/learner/catch-up/snapshot-fetcher.js';
import { follow } from '../support/follow.js';

// The repair protocol in virtual time, on simulated disks, with a stand-in for the database.

const COMPARE_INTERVAL_MS = 2000;

/** `total` is covered by the digest of every write. `untouched` is only covered by a scan. */
class Totals implements StateMachine<number, null, null, string> {
  total = 0;
  untouched = 0;
  isSetAside = false;

  constructor(
    private readonly bias: () => number,
    private readonly scanSteps: () => number,
  ) {}

  readonly repair = {
    damage: () => undefined,
    setAside: () => {
      this.isSetAside = true;
    },
    scan: () => {
      const contents = this.query();
      let steps = this.scanSteps();
      return { step: () => (--steps > 0 ? undefined : contents), close: () => {} };
    },
  };

  apply(amount: number): null {
    this.total += amount + this.bias();
    return null;
  }

  query(): string {
    return `${this.total} ${this.untouched}`;
  }

  digest(): string {
    return `${this.total}`;
  }

  snapshot(): Uint8Array[] {
    return [Buffer.from(this.query())];
  }

  restore(pieces: Iterable<Uint8Array>): void {
    const text = Buffer.concat([...pieces]).toString();
    [this.total = 0, this.untouched = 0] = text.split(' ').map(Number);
    this.isSetAside = false;
  }
}

const start = (ids = ['a', 'b', 'c'], compareInterval = COMPARE_INTERVAL_MS) => {
  const cluster = colocated(ids);
  const machines = new Map<string, Totals>();
  const biased = new Set<string>();
  const scan = { steps: 1 };
  const failures: Error[] = [];
  const logged: string[] = [];
  const groups = new Map(
    ids.map((id) => {
      const create = (): Totals => {
        const machine = new Totals(
          () => Number(biased.has(id)),
          () => scan.steps,
        );
        if (!machines.has(id)) machines.set(id, machine);
        return machine;
      };
      const settings = { compareInterval, snapshot: { slots: 1 } };
      return [id, group('totals', multiPaxos(settings), stateMachine(create))];
    }),
  );
  const groupOf = (id: string) => groups.get(id) as NonNullable<ReturnType<typeof groups.get>>;
  const log = (_node: string, level: string, message: string): void => {
    if (level !== 'info' && !message.includes('clock')) logged.push(message);
  };
  const world = new World({
    seed: 1,
    nodes: ids,
    cluster,
    network: calm,
    disk: quickDisk,
    restart: () => 3_600_000,
    mayFail: (error) => failures.push(error) > 0,
    create: (parts) => {
      machines.delete(parts.id);
      const storage = logStorage({ disk: parts.disk, segmentBytes: 65_536 });
      const observer: typeof parts.observer = Object.create(parts.observer, { logged: { value: log } });
      return createNode({ self: parts.id, cluster }, simulated({ ...parts, observer }), storage, groupOf(parts.id));
    },
  });
  const nodeOf = (id: string) => world.host(id).node as NonNullable<ReturnType<World['host']>['node']>;
  const machineOf = (id: string): Totals => machines.get(id) as Totals;
  const submit = (id = 'a') => follow(nodeOf(id).of(groupOf(id)).submit$(1));
  const add = (): void => {
    submit();
    world.runFor(3000);
  };
  const runUntil = (isReached: () => boolean): void => {
    for (let ms = 0; ms < 4 * COMPARE_INTERVAL_MS && !isReached(); ms += 0.25) world.runFor(0.25);
    expect(isReached()).toBe(true);
  };
  const read = (id: string) => follow(nodeOf(id).of(groupOf(id)).query$(null, { consistency: 'local', deadline: 60_000 }));
  const contents = (): string[] => ids.map((id) => machineOf(id).query());
  world.boot();
  world.runFor(2000);
  add();
  return { world, nodeOf, machineOf, biased, scan, failures, logged, submit, add, runUntil, read, contents };
};

test.each(['a', 'b', 'c'])('replica %s is repaired when its writes differ, and then keeps up', (id) => {
  const { machineOf, add, contents, failures, logged } = start();
  machineOf(id).total = 100;
  add();
  add();
  expect(contents()).toEqual(['3 0', '3 0', '3 0']);
  expect(logged.filter((line) => line.includes('sets its state aside'))).toHaveLength(1);
  expect(failures).toEqual([]);
});

test('a difference that no command touches is repaired in an idle log', () => {
  const { world, machineOf, contents } = start();
  machineOf('c').untouched = 7;
  world.runFor(4 * COMPARE_INTERVAL_MS);
  expect(contents()).toEqual(['1 0', '1 0', '1 0']);
});

test('a difference that no command touches is repaired in a busy log', () => {
  const { world, machineOf, submit, contents } = start();
  machineOf('c').untouched = 7;
  for (let i = 0; i < 20; i++) {
    submit();
    world.runFor(COMPARE_INTERVAL_MS / 8);
  }
  expect(contents()).toEqual(['21 0', '21 0', '21 0']);
});

test('no replica is repaired without a majority', () => {
  const { world, machineOf, contents, logged } = start();
  machineOf('b').untouched = 6;
  machineOf('c').untouched = 7;
  world.runFor(4 * COMPARE_INTERVAL_MS);
  expect(contents()).toEqual(['1 0', '1 6', '1 7']);
  expect(logged.join()).toContain('no majority agrees');
});

test('two wrong replicas of five both get the state of the majority', () => {
  const { world, machineOf, contents } = start(['a', 'b', 'c', 'd', 'e']);
  machineOf('a').untouched = machineOf('b').untouched = 7;
  world.runFor(4 * COMPARE_INTERVAL_MS);
  expect(new Set(contents())).toEqual(new Set(['1 0']));
});

test('a replica that keeps differing stops, and is repaired once it runs the right program', () => {
  const { world, biased, add, failures, contents } = start();
  biased.add('c');
  add();
  add();
  expect(failures).toEqual([]);
  add();
  expect(failures).toMatchObject([{ code: 'ANSWERED_ALONE', message: expect.stringContaining('repaired 2 times in a row') }]);
  biased.clear();
  world.restart('c');
  world.runFor(3000);
  expect(contents()).toEqual(['4 0', '4 0', '4 0']);
});

/** Returns a cluster in which `c` has saved a wrong state, and has just detected that. */
const diverged = () => {
  const cluster = start();
  cluster.machineOf('c').untouched = 7;
  cluster.submit();
  cluster.runUntil(() => cluster.machineOf('c').isSetAside);
  return cluster;
};

test('a wrong state is neither served nor donated after a restart', () => {
  const { world, nodeOf, machineOf, read } = diverged();
  world.crash('a');
  world.crash('b');
  world.runFor(100);
  world.crash('c');
  world.restart('c');
  world.wipe('b');
  world.restart('b');
  world.runFor(100);
  const answer = read('c');
  world.runFor(10_000);
  expect([machineOf('b').untouched, machineOf('c').untouched, answer.value]).toEqual([0, 7, undefined]);
  expect(nodeOf('c').status().groups.totals?.catchingUp).toContain('its state has diverged');
  world.restart('a');
  world.runFor(10_000);
  expect(answer.value).toBe('2 0');
});

test.each([0.5, 2, 4, 8])('a repair completes after a power cut %d ms into it', (ms) => {
  const { world, machineOf } = diverged();
  world.runFor(ms);
  world.crash('c');
  world.restart('c');
  world.runFor(4 * COMPARE_INTERVAL_MS);
  expect(machineOf('c').query()).toBe('2 0');
});

test('a finished repair is not repeated after a restart', () => {
  const { world, machineOf, logged } = diverged();
  world.runFor(1000);
  logged.length = 0;
  world.crash('c');
  world.restart('c');
  world.runFor(1000);
  expect([machineOf('c').query(), logged]).toEqual(['2 0', []]);
});

test('a leader transfers leadership while it waits for a snapshot', () => {
  const { world, nodeOf, machineOf, submit } = start();
  const leader = nodeOf('a').status().groups.totals?.leader as string;
  const other = leader === 'a' ? 'b' : 'a';
  const transfer = vi.spyOn(SnapshotFetcher.prototype, 'onFragment').mockReturnValue(undefined);
  onTestFinished(() => transfer.mockRestore());
  machineOf(leader).untouched = 7;
  world.runFor(4 * COMPARE_INTERVAL_MS);
  submit(other);
  world.runFor(1000);
  const call = submit(other);
  world.runFor(100);
  expect([call.value, machineOf(leader).isSetAside]).toEqual([null, true]);
  expect(nodeOf(other).status().groups.totals?.leader).not.toBe(leader);
});

test('a majority ends a split although a scan takes longer than the interval between reports', () => {
  const { world, nodeOf, machineOf, scan, add, contents } = start(undefined, 3_600_000);
  machineOf('a').total += 100;
  machineOf('b').total += 200;
  add();
  world.runFor(3000);
  expect(nodeOf('a').status().groups.totals?.isSplit).toBe(true);
  scan.steps = 2500;
  machineOf('b').total -= 200;
  for (let i = 0; i < 5; i++) add();
  world.runFor(10_000);
  expect(contents()).toEqual(['7 0', '7 0', '7 0']);
});
