import { colocated, createNode, group, MemoryNetwork, memoryStorage, memoryTransport, multiPaxos } from '@synod/core';
import { EntryType, emptyEntry } from '@synod/core/consensus';
import { simulate } from '@synod/core/simulation';
import { coordinator, type FastAccepted, FastPhase2, recovery } from '@synod/fast-paxos';
import { describe, expect, test } from 'vitest';
import type { FastStrategies } from '../../../packages/fast-paxos/src/log/strategies.js';
import type { ScriptedCluster } from '../../core/consensus/scripted-cluster.js';
import { fastListOn } from '../../simulator/src/subjects/fast-lists.js';
import { CloseOnFirstCollision, CollisionCounter, favouring } from '../../simulator/src/subjects/replaced-fast-parts.js';
import { counterAt } from '../../support/counters.js';
import { collisions, everywhere, executed, happened, opened } from './opened.js';

const replaced = (strategies: FastStrategies, steps = 1): ScriptedCluster => opened(undefined, { steps }, undefined, {}, strategies);

/** Three acceptors vote for B's command x, and two for C's command y. */
const collide = (t: ScriptedCluster): ScriptedCluster => {
  t.submit('B', 'x');
  t.submit('C', 'y');
  return t.deliver('B→A,D', 'fastPropose').deliver('C→E', 'fastPropose');
};

describe('a custom collision recovery', () => {
  test.each([
    ['the coordinator', 1],
    ['each acceptor', 2],
  ])('selects the entry when %s recovers', (_, steps) => {
    const t = collide(replaced({ recovery: favouring('C') }, steps))
      .deliverAll()
      .runFor(500);
    expect(executed(t)).toEqual(everywhere('y', 'x'));
  });

  const nothing = () => undefined;
  const unknown = () => ({ value: emptyEntry(EntryType.Noop, 0), voters: new Set<string>() });

  test.each([
    ['nothing', nothing, 1],
    ['nothing to acceptors', nothing, 2],
    ['an entry without votes', unknown, 1],
  ])('leaves the slot to the next ballot if it returns %s', (_, rule, steps) => {
    const t = collide(replaced({ recovery: rule }, steps)).deliverAll();
    expect([happened(t, 'recover'), collisions(t)]).toEqual([false, []]);
    t.runFor(3000);
    expect(happened(t, 'fallBack')).toBe(true);
    expect(executed(t)).toEqual(everywhere('x', 'y'));
  });

  test('is not called if one value may already be chosen', () => {
    const asked: unknown[] = [];
    const t = replaced({ recovery: (collision) => void asked.push(collision) });
    t.submit('B', 'x');
    t.submit('C', 'y');
    t.crash('E').deliver('B→A,D', 'fastPropose').lose('B,C→*', 'fastPropose').runFor(500);
    expect(collisions(t)).toEqual([{ slot: expect.any(Number), forced: true }]);
    expect(asked).toEqual([]);
    expect(t.applied('A').slice(3)).toEqual(['x', 'y']);
  });
});

test('a custom fast-mode policy decides when the ballot is open', () => {
  const t = replaced({ fastMode: () => new CloseOnFirstCollision(1000) });
  const isFast = (): unknown => t.gauges('A', 'leader').fast;
  collide(t).deliverAll().runFor(300);
  expect(t.traced.find(({ event }) => event === 'fallBack')?.reason).toBe('two commands have collided');
  expect(isFast()).toBe(false);
  t.runFor(1500);
  expect(isFast()).toBe(true);
});

test('a custom coordinator is notified of fast proposals', () => {
  const proposed: string[] = [];
  class Recording extends CollisionCounter {
    override proposed(first: number, entries: Parameters<CollisionCounter['proposed']>[1]): void {
      proposed.push(...entries.map(({ origin }) => origin));
      super.proposed(first, entries);
    }
  }
  const t = collide(replaced({ coordinator: (term) => new Recording(term) }))
    .deliverAll()
    .runFor(500);
  expect(proposed.slice(0, 2)).toEqual(['B', 'C']);
  expect(executed(t)).toEqual(everywhere('x', 'y'));
});

test('a coordinator that breaks its contract is caught by the specification in simulation', () => {
  /** Treats a single vote as a quorum. */
  class Hasty extends FastPhase2 {
    override voted(_node: string, vote: FastAccepted): void {
      for (const node of ['a', 'b', 'c']) super.voted(node, vote);
    }
  }
  const subject = fastListOn(colocated(['a', 'b', 'c']), undefined, undefined, () => [coordinator((term) => new Hasty(term))]);
  const invariants = subject.invariants.filter(({ name }) => name === 'AsSpecified');
  expect(simulate({ ...subject, invariants, seed: 1, duration: 2000 }).verdict).toMatchObject({
    verdict: 'violated',
    invariant: 'AsSpecified',
  });
});

test('a Multi-Paxos group rejects a part that only Fast Paxos supports', () => {
  const counters = group('counters', multiPaxos(), counterAt('a'), recovery(favouring('a')));
  const make = () => createNode({ self: 'a', cluster: colocated(['a']) }, memoryTransport(new MemoryNetwork()), memoryStorage(), counters);
  expect(make).toThrow(expect.objectContaining({ code: 'OVERLAPPING_PARTS', message: expect.stringContaining('recovery') }));
});
