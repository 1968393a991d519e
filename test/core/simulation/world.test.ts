import type { Node, NodeStatus } from '@synod/core';
import { InvariantViolation } from '@synod/core/internal/simulation';
import { crashes, type Invariant, type NodeParts, partitions, rough, World } from '@synod/core/simulation';
import type { TracedEvent } from '@synod/core/tracing';
import { EMPTY, from, NEVER, type Observable, Subject, timer } from 'rxjs';
import { describe, expect, test } from 'vitest';
import { Clients } from '../../../packages/core/src/simulation/clients.js';
import { oneWayCuts } from '../../../packages/core/src/simulation/faults/network.js';
import { blackouts, clockJumps, pauses } from '../../../packages/core/src/simulation/faults/process.js';
import { Nemesis, planFaults } from '../../../packages/core/src/simulation/nemesis.js';

const NODES = ['a', 'b', 'c'];

/** A node that periodically greets the other nodes, and counts its starts on its disk. */
class Greeter implements Partial<Node> {
  readonly id: string;
  readonly failure$ = new Subject<Error>();
  readonly trace$ = new Subject<TracedEvent>();

  constructor(
    readonly parts: NodeParts,
    private readonly log: string[],
  ) {
    this.id = parts.id;
  }

  status(): NodeStatus {
    return { node: this.id, state: 'running', groups: {}, handled: 0, queue: 0, unsynced: 0, peers: {}, lag: 0, counters: {} };
  }

  start$(): Observable<never> {
    const { id, scheduler, random, transport, incarnation, disk } = this.parts;
    from(disk.open(`life ${incarnation}`, 'create')).subscribe();
    from(transport.start()).subscribe();
    transport.inbound$.subscribe((frame) => {
      this.log.push(`${scheduler.parent.now()} ${id} heard ${frame.join()}`);
      this.trace$.next({ at: scheduler.now(), node: id, event: 'heard' });
    });
    timer(0, random.between(5, 15), scheduler).subscribe((i) => {
      for (const peer of NODES) if (peer !== id) transport.send(peer, Uint8Array.of(id.charCodeAt(0), incarnation, i & 255));
    });
    return EMPTY;
  }
}

const setUp = (seed = 1, invariants: Invariant[] = []) => {
  const log: string[] = [];
  const greeters = new Map<string, Greeter>();
  const world = new World({
    seed,
    nodes: NODES,
    invariants,
    create: (parts) => {
      const greeter = new Greeter(parts, log);
      greeters.set(parts.id, greeter);
      return greeter as unknown as Node;
    },
  });
  return { world, log, greeters };
};

describe('a world', () => {
  test('produces the same history for the same seed under every fault, and a different one for another seed', () => {
    const history = (seed: number) => {
      const { world } = setUp(seed);
      world.network.conditions = rough;
      world.boot();
      const faults = [crashes, blackouts, partitions, oneWayCuts, pauses, clockJumps];
      const nemesis = new Nemesis(world, faults, planFaults(world.random.split('plan'), { faults, duration: 20_000 }));
      world.runFor(20_000);
      nemesis.stop();
      world.heal();
      world.runFor(3000);
      expect(world.up).toEqual(NODES);
      expect(Object.keys(nemesis.counts).length).toBeGreaterThan(3);
      return `${world.trace.hash} ${world.trace.events} ${world.scheduler.executed}`;
    };
    expect(history(1)).toBe(history(1));
    expect(history(1)).not.toBe(history(2));
    // The hash is the same on every machine and Node version. Update it after an intended change to the random draws, the trace or this
    // test.
    expect(history(1)).toBe('e55723022ffadd8b 27246 14787');
  });

  test('keeps a crashed node inactive, and restarts it as a new incarnation with the same disk', () => {
    const { world, log, greeters } = setUp();
    world.boot();
    world.runFor(100);
    world.crash('b', 'kill');
    world.runFor(10);
    log.length = 0;
    world.runFor(100);
    expect(log.length).toBeGreaterThan(0);
    expect(log.filter((line) => /b received| received 98,/.test(line))).toEqual([]);
    expect(world.up).toEqual(['a', 'c']);
    world.restart('b');
    world.runFor(100);
    expect(log.some((line) => line.includes('a heard 98,2'))).toBe(true);
    expect([...world.host('b').disk.names.keys()]).toEqual(['life 1', 'life 2']);
    expect(greeters.get('b')?.parts.incarnation).toBe(2);
  });

  test('keeps a paused node silent during its pause', () => {
    const { world, log } = setUp();
    world.boot();
    world.runFor(100);
    log.length = 0;
    world.pause('b', 500);
    world.runFor(499);
    expect(log.filter((line) => line.includes('b heard'))).toEqual([]);
    world.runFor(10);
    expect(log.filter((line) => line.includes('b heard')).length).toBeGreaterThan(50);
  });

  test('gives machines different clocks, which can jump', () => {
    const { world, greeters } = setUp();
    world.boot();
    const clocks = () => NODES.map((id) => greeters.get(id)!.parts.wallClock.now());
    expect(new Set(clocks()).size).toBe(3);
    const [before] = clocks();
    world.host('a').clockOffset += 5000;
    expect(clocks()[0]).toBe(before! + 5000);
  });

  test('ends the run if a replica is outvoted, although it would repair itself', () => {
    const { world, greeters } = setUp();
    world.boot();
    greeters.get('c')?.trace$.next({ at: 0, node: 'c', event: 'outvoted', reason: 'it executed slot 4 differently' });
    expect(() => world.runFor(1000)).toThrow(/NoFailure does not hold: node c failed: .*slot 4 differently/s);
  });

  test('ends the run with the cause if a node fails', () => {
    const { world, greeters } = setUp();
    world.boot();
    world.scheduler.schedule(() => greeters.get('c')?.failure$.next(new Error('the disk is full')), 50);
    expect(() => world.runFor(1000)).toThrow(/NoFailure does not hold: node c failed: Error: the disk is full.*\(seed 1, at 50 ms\)/s);
    expect(world.now()).toBe(50);
    expect(world.up).toEqual(['a', 'b']);
  });

  test('ends the run at the event that violates an invariant', () => {
    const never: Invariant = { name: 'Silence', watch: (report) => ({ traced: (node) => report(`${node} heard something`) }) };
    const { world } = setUp(1, [never]);
    world.boot();
    expect(() => world.runFor(1000)).toThrow(InvariantViolation);
    expect(world.now()).toBeLessThan(20);
  });

  test('polls the condition of runUntil, and gives up at the timeout', () => {
    const { world } = setUp();
    expect(world.runUntil(() => world.now() >= 35, 100)).toBe(true);
    expect(world.runUntil(() => false, 100)).toBe(false);
    expect(world.now()).toBe(140);
  });
});

describe('clients', () => {
  test('send each operation once, one at a time per client, and record its outcome', () => {
    const { world } = setUp();
    world.boot();
    const seen: string[] = [];
    const clients = new Clients(world, {
      clients: 3,
      nodes: NODES,
      of: ({ id }) => id,
      workload: {
        next: (_random, id) => ({ op: 'greet', arg: id }),
        probe: (id) => ({ op: 'greet', arg: id }),
        ask: (node: string, { arg }) => {
          seen.push(arg as string);
          return node === 'c' ? NEVER : timer(5, world.scheduler);
        },
      },
    });
    world.runFor(300);
    world.crash('c');
    world.runFor(300);
    expect(new Set(seen).size).toBe(seen.length);
    expect(clients.operations.length).toBe(seen.length);
    expect(clients.count('unknown')).toBeGreaterThan(0);
    expect(clients.count('done')).toBeGreaterThan(10);
    expect(
      clients.operations
        .filter(({ outcome }) => outcome === 'unknown')
        .every(({ node, reason }) => node === 'c' && reason === 'the node died'),
    ).toBe(true);
    clients.stop();
    world.runFor(100);
    expect(clients.pending).toBe(0);
    const { length } = clients.operations;
    world.runFor(100);
    expect(clients.operations).toHaveLength(length);
  });
});
