import { colocated, createNode, group, MemoryNetwork, memoryStorage, memoryTransport, multiPaxos } from '@synod/core';
import { EntryType, emptyEntry } from '@synod/core/consensus';
import { simulate } from '@synod/core/simulation';
import { coordinator, type FastAccepted, FastPhase2, type FastStrategies, recovery } from '@synod/fast-paxos';
import { describe, expect, test } from 'vitest';
import type { ScriptedCluster } from '../../core/consensus/scripted-cluster.js';
import { counterAt } from '../../core/node/cluster.js';
import { fastListOn } from '../../simulator/src/subjects/fast-lists.js';
import { CountsRivals, favouring, UntilTheFirst } from '../../simulator/src/subjects/replaced-fast-parts.js';
import { collisions, everywhere, executed, happened, opened } from './opened.js';

const replaced = (ways: FastStrategies, steps = 1): ScriptedCluster => opened(undefined, { steps }, undefined, {}, ways);

/** Three acceptors vote for x, the command of B, and two for y, that of C. */
const collide = (t: ScriptedCluster): ScriptedCluster => {
  t.submit('B', 'x');
  t.submit('C', 'y');
  return t.deliver('B→A,D', 'fastPropose').deliver('C→E', 'fastPropose');
};

describe('a group with another recovery from collisions', () => {
  test.each([
    ['the coordinator', 1],
    ['each acceptor by itself', 2],
  ])('goes on with what %s is told by it', (_, steps) => {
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
    ['what nobody has voted for', unknown, 1],
  ])('leaves a slot to the next ballot if that returns %s', (_, rule, steps) => {
    const t = collide(replaced({ recovery: rule }, steps)).deliverAll();
    expect([happened(t, 'recover'), collisions(t)]).toEqual([false, []]);
    t.runFor(3000);
    expect(happened(t, 'fallBack')).toBe(true);
    expect(executed(t)).toEqual(everywhere('x', 'y'));
  });

  test('asks it for nothing where one value may be chosen', () => {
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

test('another rule says when a ballot is open to proposers', () => {
  const t = replaced({ fastMode: () => new UntilTheFirst(1000) });
  const isFast = (): unknown => t.gauges('A', 'leader').fast;
  collide(t).deliverAll().runFor(300);
  expect(t.traced.find(({ event }) => event === 'fallBack')?.reason).toBe('two commands have collided');
  expect(isFast()).toBe(false);
  t.runFor(1500);
  expect(isFast()).toBe(true);
});

test('another coordinator hears what is proposed beside it', () => {
  const proposed: string[] = [];
  class Hears extends CountsRivals {
    override proposed(first: number, entries: Parameters<CountsRivals['proposed']>[1]): void {
      proposed.push(...entries.map(({ origin }) => origin));
      super.proposed(first, entries);
    }
  }
  const t = collide(replaced({ coordinator: (term) => new Hears(term) }))
    .deliverAll()
    .runFor(500);
  expect(proposed.slice(0, 2)).toEqual(['B', 'C']);
  expect(executed(t)).toEqual(everywhere('x', 'y'));
});

test('a coordinator that breaks its contract is caught by the specification in simulation', () => {
  /** Takes for chosen what a single acceptor has voted for. */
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

test('a group of Multi-Paxos refuses a part that only Fast Paxos has', () => {
  const counters = group('counters', multiPaxos(), counterAt('a'), recovery(favouring('a')));
  const make = () => createNode({ self: 'a', cluster: colocated(['a']) }, memoryTransport(new MemoryNetwork()), memoryStorage(), counters);
  expect(make).toThrow(expect.objectContaining({ code: 'OVERLAPPING_PARTS', message: expect.stringContaining('recovery') }));
});
