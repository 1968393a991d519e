import type { Address, Envelope } from '@synod/core/consensus';
import { between } from '@synod/core/internal/simulation';
import { type Invariant, SeededRandom, VirtualScheduler } from '@synod/core/simulation';
import { from } from 'rxjs';
import { describe, expect, test } from 'vitest';
import { clockDrifts, interruptions } from '../../../../packages/core/src/simulation/faults/process.js';
import { MachineClock } from '../../../../packages/core/src/simulation/machine-clock.js';
import { cluster } from '../../../simulation/cluster.js';
import { seeds } from '../../../support/tier.js';
import { bareWorld } from './bare-world.js';

describe('a clock that drifts', () => {
  test('runs at its new rate from then on, and never goes back', () => {
    const { world, incarnation } = bareWorld({ nodes: ['a'] });
    const { scheduler, wallClock } = incarnation('a');
    world.runFor(1000);
    const [start, wall] = [scheduler.now(), wallClock.now()];
    const end = world.host('a').drift(2000);
    expect(scheduler.now()).toBe(start);
    world.runFor(1000);
    expect([scheduler.now() - start, wallClock.now() - wall]).toEqual([2000, 2000]);
    end();
    world.runFor(1000);
    expect([scheduler.now() - start, wallClock.now() - wall]).toEqual([3000, 3000]);
  });

  test('affects all its timers, including timers that were set earlier', () => {
    const { world, incarnation } = bareWorld({ nodes: ['a', 'b'] });
    const fired: string[] = [];
    const tell = (what: string) => fired.push(`${what} ${world.now()}`);
    incarnation('a').scheduler.schedule(() => tell('set before'), 1000);
    incarnation('b').scheduler.schedule(() => tell('of another'), 1000);
    world.runFor(500);
    const end = world.host('a').drift(500);
    incarnation('a').scheduler.schedule(() => tell('set under it'), 100);
    incarnation('a').scheduler.schedule(() => tell('set under it, due after'), 2000);
    world.runFor(2000);
    end();
    world.runFor(3000);
    expect(fired).toEqual(['set under it 700', 'of another 1000', 'set before 1500', 'set under it, due after 3500']);
  });

  test('keeps its rate when the node restarts, and the latest of several rates applies', () => {
    const { world, incarnation } = bareWorld({ nodes: ['a'] });
    const passes = () => {
      const before = incarnation('a').scheduler.now();
      world.runFor(1000);
      return incarnation('a').scheduler.now() - before;
    };
    const [slow, fast] = [world.host('a').drift(500), world.host('a').drift(1500)];
    expect(passes()).toBe(1500);
    world.crash('a');
    world.restart('a');
    expect(passes()).toBe(1500);
    fast();
    expect(passes()).toBe(500);
    world.crash('a');
    slow();
    world.restart('a');
    expect(passes()).toBe(1000);
  });

  test('never fires a timer early by its own time, at any sequence of rates', () => {
    for (const seed of seeds(50)) {
      const random = new SeededRandom(seed);
      const scheduler = new VirtualScheduler();
      const process = scheduler.child(7, new MachineClock(scheduler));
      let rung = 0;
      const set = (): void => {
        const delay = random.between(1, 50_000) / 1000;
        const due = process.now() + delay;
        process.schedule(() => {
          rung++;
          expect(process.now() - due).toBeGreaterThan(-1e-6);
          // Each change of the rate may round it up by a tick.
          expect(process.now() - due).toBeLessThan(0.1);
          set();
        }, delay);
      };
      for (let i = 0; i < 5; i++) set();
      for (let i = 0; i < 40; i++) {
        scheduler.runUntil(scheduler.now() + random.between(0, 20_000) / 1000);
        process.setRate(random.between(200, 5000));
      }
      expect(rung).toBeGreaterThan(10);
    }
  });

  test('returns to the normal rate when the fault ends', () => {
    const { world, begin, incarnation } = bareWorld({ nodes: ['a'] });
    begin(clockDrifts)();
    const before = incarnation('a').scheduler.now();
    world.runFor(1000);
    expect(incarnation('a').scheduler.now() - before).toBe(1000);
  });
});

describe('a node that crashes in the middle of a turn', () => {
  test('delivers the frames that it had already sent, and no others', () => {
    for (let after = 1; after <= 5; after++) {
      const { world, incarnation, received } = bareWorld({ nodes: ['a', 'b'] });
      world.host('a').crashAfter(after, 'kill');
      const { transport } = incarnation('a');
      const sent = [1, 2, 3, 4].map((i) => transport.send('b', Uint8Array.of(48 + i)));
      world.runFor(10);
      expect(sent).toEqual([1, 2, 3, 4].map((i) => i < after));
      expect(received).toEqual([1, 2, 3, 4].filter((i) => i < after).map((i) => `b1 ${i}`));
      expect(world.up).toEqual(after <= 4 ? ['b'] : ['a', 'b']);
    }
  });

  test('leaves a disk operation not started, started, or completed without notification', () => {
    const found: string[] = [];
    for (let after = 1; after <= 4; after++) {
      const { world, incarnation, events } = bareWorld({ nodes: ['a'] });
      const received: string[] = [];
      const end = world.host('a').crashAfter(after, 'kill');
      from(incarnation('a').disk.syncDirectory()).subscribe({ complete: () => received.push('heard') });
      world.runFor(10);
      found.push([world.up.length, ...events.filter((event) => event.startsWith('syncD')), ...received].join(' '));
      end();
    }
    expect(found).toEqual(['0', '0 syncDirectory a', '0 syncDirectory a', '1 syncDirectory a heard']);
  });

  test('has no observable effects for the rest of the turn', () => {
    const told: string[] = [];
    const all: Invariant = {
      name: 'All',
      watch: () => ({
        applied: ({ op }) => told.push(`applied ${op}`),
        restored: () => told.push('restored'),
        received: () => told.push('received'),
        logged: () => told.push('logged'),
        recovered: () => told.push('recovered'),
      }),
    };
    const { world, incarnation, received, events } = bareWorld({ nodes: ['a', 'b'], invariants: [all] });
    const { transport, disk, recorder, observer, scheduler } = incarnation('a');
    const act = (): void => {
      recorder.applied({ index: 1, time: 1 }, 'op', 0, 7);
      recorder.restored(['op'], 7);
      observer.received({ message: { kind: 'greeting' } } as Envelope);
      observer.logged('a', 'warn', 'a log line');
      observer.recovered({} as Address, { records: [] });
      transport.send('b', Uint8Array.of(48));
      from(disk.list()).subscribe(() => told.push('listed'));
      scheduler.schedule(() => told.push('rung'), 1);
    };
    world.host('a').crashAfter(1, 'kill');
    scheduler.schedule(() => {
      act();
      events.length = 0;
      told.length = 0;
      act();
    });
    world.runFor(0);
    expect(world.up).toEqual(['b']);
    world.restart('b');
    act();
    world.runFor(100);
    expect([told, received, events]).toEqual([[], [], []]);
    expect(world.host('a').replica.digest).toBe(7);
  });

  test('does not crash if the crash is cancelled, or in a later incarnation', () => {
    const { world, send } = bareWorld({ nodes: ['a', 'b'] });
    world.host('a').crashAfter(2, 'kill')();
    for (let i = 0; i < 5; i++) send('a', 'b', `${i}`);
    world.host('a').crashAfter(2, 'kill');
    world.crash('a');
    world.restart('a');
    for (let i = 0; i < 5; i++) send('a', 'b', `${i}`);
    expect(world.up).toEqual(['a', 'b']);
  });

  test('is running after the fault ends, whether or not the fault crashed it', () => {
    const { world, begin, send, events } = bareWorld({ nodes: ['a', 'b'] });
    const end = begin(interruptions);
    for (let i = 0; i < 600; i++) for (const id of world.up) send(id, id === 'a' ? 'b' : 'a', `${i}`);
    expect(events.filter((event) => event.startsWith('crash'))).toHaveLength(1);
    expect(world.up).toHaveLength(1);
    world.runFor(1000);
    expect(world.up).toEqual(['a', 'b']);
    end();
    begin(interruptions, 'another')();
    for (let i = 0; i < 600; i++) send('a', 'b', `${i}`);
    expect(world.up).toEqual(['a', 'b']);
  });
});

/** Crashes the leader at successive boundaries between receiving a command and announcing that it is chosen. */
test('a leader can crash safely at any point while it executes commands', () => {
  const deaths: Record<string, number> = {};
  // The stride is not a multiple of 8, so that both kills and power cuts occur.
  for (let boundary = 1; boundary <= 240; boundary += 5) {
    const { world, ids, clients, leaders } = cluster({
      seed: boundary,
      settings: { snapshot: { slots: 10, bytes: 1 << 20 }, tail: 5 },
    });
    world.boot();
    const workload = clients({ clients: 2, deadline: 3000, think: between(0, 20) });
    expect(world.runUntil(() => leaders().length === 1, 5000)).toBe(true);
    const [leader] = leaders() as [string];
    let last = '';
    world.trace.sink = ({ event, node, operation }) => {
      if (event === 'crash') deaths[last] = (deaths[last] ?? 0) + 1;
      else if (node === leader) last = String(operation ?? event);
    };
    world.host(leader).crashAfter(boundary, boundary % 8 === 1 ? 'power cut' : 'kill');
    expect(world.runUntil(() => !world.up.includes(leader), 5000, 1)).toBe(true);
    world.runFor(100);
    world.restart(leader);
    world.runFor(500);
    workload.stop();
    expect(world.runUntil(() => workload.pending === 0 && world.agrees(ids), 10_000)).toBe(true);
    world.conclude();
  }
  // The last event before each crash. A few crashes do not cover every kind of event.
  expect(Object.keys(deaths).length).toBeGreaterThan(4);
  for (const event of ['propose', 'vote', 'writeDurably', 'choose']) expect(deaths).toHaveProperty(event);
});
