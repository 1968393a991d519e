import { decorate } from '@synod/core';
import type { Actor, Envelope, Message } from '@synod/core/consensus';
import { between, InvariantViolation } from '@synod/core/internal/simulation';
import { crashes, rough } from '@synod/core/simulation';
import { map, tap } from 'rxjs';
import { describe, expect, test } from 'vitest';
import { type DataEpoch, lastEpochOf } from '../../packages/core/src/consensus/enrolment/data-epochs.js';
import type { AcceptorMessage } from '../../packages/core/src/consensus/multi-paxos/messages.js';
import { Nemesis, planFaults } from '../../packages/core/src/simulation/nemesis.js';
import { byTier, seeds } from '../support/tier.js';
import { type ClusterSetting, cluster } from './cluster.js';

/** After this long, a copy can be distinguished from data that stayed in use. */
const EPOCH_MS = 30_000;

/** Makes an acceptor ignore the epoch that other nodes have recorded for it, so that it also votes on an old copy. */
const trustsItsData = () =>
  decorate('acceptor', (actor: Actor) => (mailbox$, context) => {
    let recorded: DataEpoch;
    const agreed = (sent: Envelope): Envelope => ({ ...sent, message: { ...sent.message, recorded } as Message });
    return actor(mailbox$.pipe(map((sent) => (sent.message.kind === 'enrolled' ? agreed(sent) : sent))), context).pipe(
      tap((effect) => {
        const sent = effect.effect === 'send' ? (effect.message as AcceptorMessage) : undefined;
        if (sent?.kind === 'enrol') recorded = lastEpochOf(sent.epochs);
      }),
    );
  });

/**
 * The disk of b is copied, and stays in use for more than an epoch. Then a and b choose more entries without c, and crash. b restarts on
 * the copy, so neither it nor c has those entries.
 */
const putBack = (setting: ClusterSetting) => {
  const made = cluster(setting);
  const { world, clients } = made;
  const { disk } = world.host('b');
  world.boot();
  // A light load is enough to keep the data in use.
  let maxThinkMs = byTier(2000, 50);
  const workload = clients({ reads: 300, deadline: 2000, think: (random) => random.between(0, maxThinkMs) });
  world.runFor(2000);
  const copy = disk.copy();
  world.runFor(EPOCH_MS);
  maxThinkMs = 50;
  world.runFor(2000);
  const unite = world.network.partition(['a', 'b'], ['c']);
  world.runFor(2000);
  for (const id of ['a', 'b']) world.crash(id);
  unite();
  const newest = disk.copy();
  disk.restore(copy);
  world.restart('b');
  world.runFor(5000);
  return { ...made, workload, disk, newest };
};

describe('a node that restarts on an old copy of its disk', () => {
  test('refuses every start while the other nodes serve, and serves again on its newest data', () => {
    for (let seed = 0; seed < byTier(2, 4); seed++) {
      const { world, workload, disk, newest, status, ids } = putBack({ seed });
      expect([seed, Object.keys(world.failures)]).toEqual([seed, ['OLD_DATA']]);
      world.restart('a');
      world.runFor(3000);
      const served = workload.count('done');
      world.runFor(2000);
      expect(workload.count('done')).toBeGreaterThan(served + 20);
      expect(world.failures.OLD_DATA).toBeGreaterThan(5);
      world.crash('b');
      disk.restoreCurrent(newest);
      const before = { ...world.failures };
      world.restart('b');
      world.runFor(2000);
      workload.stop();
      expect(world.runUntil(() => workload.pending === 0 && world.agrees(), 10_000)).toBe(true);
      expect(world.failures).toEqual(before);
      expect(ids.map((id) => status(id).admitted)).toEqual([true, true, true]);
      world.conclude();
    }
  });

  test.each(['Agreement', 'SlotAgreement', 'Linearizable'])('would violate %s without that check', (invariant) => {
    const violated = (seed: number): boolean => {
      try {
        const { world } = putBack({ seed, only: [invariant], parts: () => [trustsItsData()] });
        world.restart('a');
        world.runFor(5000);
      } catch (error) {
        if (error instanceof InvariantViolation && error.code === invariant) return true;
        // A node may notice the differing entry, and stop before the violation.
        if (error instanceof InvariantViolation && error.message.includes('some nodes run on old copies')) return false;
        throw error;
      }
      return false;
    };
    expect(seeds(12).some(violated)).toBe(true);
  });
});

describe('nodes that restart', () => {
  test('repeatedly on a lossy network are never mistaken for old copies of themselves', () => {
    let starts = 0;
    const runs = seeds(4, 24);
    for (const seed of runs) {
      const { world, clients, ids, status } = cluster({
        seed,
        size: seed % 2 === 0 ? 3 : 5,
        network: { ...rough, loss: 200, duplication: 200 },
      });
      world.boot();
      const workload = clients({ deadline: 2000 });
      const faults = [crashes];
      const plan = planFaults(world.random.split('plan'), { faults, duration: 5000, pause: between(1, 60), lasts: between(1, 150) });
      const nemesis = new Nemesis(world, faults, plan);
      world.runFor(5000);
      nemesis.stop();
      world.heal();
      workload.stop();
      // Frames from their earlier incarnations arrive for another ten seconds.
      expect(world.runUntil(() => workload.pending === 0 && world.agrees(), 15_000)).toBe(true);
      world.runFor(15_000);
      for (const id of ids) {
        expect([seed, id, status(id).admitted]).toEqual([seed, id, true]);
        starts += status(id).epoch as number;
      }
      world.conclude();
    }
    expect(starts).toBeGreaterThan(100 * runs.length);
  });

  test('together after a blackout serve again, even if only two of three return', () => {
    for (const [seed, back] of [
      ['a', 'b', 'c'],
      ['a', 'b'],
      ['b', 'c'],
      ['a', 'c'],
    ].entries()) {
      const { world, clients, ids, status } = cluster({ seed });
      world.boot();
      world.runFor(2000);
      for (const id of ids) world.crash(id);
      const workload = clients({ nodes: back });
      for (const id of back) world.restart(id);
      world.runFor(100);
      expect(back.map((id) => status(id).admitted)).toEqual(back.map(() => true));
      world.runFor(2000);
      expect([back, workload.count('done') > 50]).toEqual([back, true]);
      workload.stop();
    }
  });
});
