import { colocated, group, register, topology, UnknownOutcomeError } from '@synod/core';
import { type ActorContext, AddressBook, Effects, type Message } from '@synod/core/consensus';
import { describe, expect, test } from 'vitest';
import { Call } from '../../../../packages/core/src/consensus/register/client/call-types.js';
import { Caller } from '../../../../packages/core/src/consensus/register/client/request-router.js';
import type { Reply, Request } from '../../../../packages/core/src/consensus/register/messages.js';
import { DELETE } from '../../../../packages/core/src/consensus/register/named-changes.js';
import { placementOf } from '../../../../packages/core/src/consensus/register/placement.js';
import { calmWorld } from '../../../support/calm-world.js';
import { follow } from '../../node/cluster.js';
import { Bench } from './harness.js';

test('a change whose outcome is unknown does not happen any more once somebody has read the key without it', () => {
  const cluster = colocated(['a', 'b', 'c']);
  const counts = group('counts', register<number>({ changes: { add: (state, by: number) => (state ?? 0) + by } }));
  const world = calmWorld(cluster, counts, {
    // x is a client of the cluster: it has no proposer.
    nodes: [...cluster.nodes, 'x'],
  });
  const at = (node: string) => world.host(node).node!.of(counts);
  const read = (): number | undefined => {
    const answer = follow(at('b').read$('k'));
    world.runFor(500);
    return answer.value?.value;
  };
  world.boot();
  world.runFor(2000);
  follow(at('x').call$('k', 'add', 1));
  world.runFor(500);

  // What x says takes longer than it waits.
  for (const node of cluster.nodes) world.network.narrow(['x', node], 0, 'held');
  const late = follow(at('x').call$('k', 'add', 10, { deadline: 1000 }));
  world.runFor(1500);
  expect(late.error).toBeInstanceOf(UnknownOutcomeError);
  expect(read()).toBe(1);

  world.network.heal();
  world.runFor(2000);
  expect(read()).toBe(1);
});

test('nor does one that has waited for promises until then, at a node that was suspended', () => {
  const bench = new Bench();
  const told = bench.ask('P1', () => 'late', undefined, 1000);
  bench.deliver('P1→*', 'prepare');
  bench.now += 1000;
  bench.deliver('*→P1', 'promise');
  expect(bench.wire.lines('P1→*')).toEqual([]);
  expect(told.settlement).toMatchObject({ status: 'refused' });
});

test('a proposer begins no request after its last moment, and begins it if its caller then names a later one', () => {
  const bench = new Bench();
  bench.now = 3000;
  const answersTo = (life: number, until?: number): readonly Message[] => {
    const request = { caller: 1, id: 1, floor: 1, patience: 5000, key: 'k', change: DELETE, query: '', argument: new Uint8Array() };
    bench.tell('P1', { kind: 'request', life, until, ...request }, 'x');
    return bench.wire.take('P1→x').map(({ message }) => message);
  };
  const notRun = [{ kind: 'clockIs', clock: 3000 }, { status: 'other life' }];
  const first = answersTo(0);
  expect(first).toMatchObject(notRun);
  const { life } = first[1] as Reply;
  expect(answersTo(life, 3000)).toMatchObject(notRun);
  expect(bench.wire.lines()).toEqual([]);
  expect(answersTo(life, 3001)).toEqual([]);
  expect(bench.wire.lines('P1→a1')).toEqual(['P1→a1 prepare']);
});

describe('a caller without a proposer', () => {
  const book = new AddressBook();
  const addressOf = (node: string, role: string) => book.of(node, 'g', role);
  const LIFE = 7;

  /** It calls the proposer of another node, which tells its clock, or is of an older version. */
  const calling = () => {
    const sent: Request[] = [];
    const at = { now: 0 };
    const context = {
      self: addressOf('x', 'caller'),
      random: { uint32: () => 1 },
      gauges: {},
      now: () => at.now,
      address: (role: string, node = 'x') => addressOf(node, role),
    };
    const effects = new Effects((effect) => {
      if (effect.effect === 'send' && effect.message.kind === 'request') sent.push(effect.message as Request);
    });
    const placement = placementOf(topology({ p: ['proposer', 'acceptor'] }));
    const caller = new Caller(context as unknown as ActorContext, effects, placement, { retry: 200, queue: 10 });
    const from = addressOf('p', 'proposer');
    const last = (): Request => sent.at(-1) as Request;
    return {
      at,
      sent,
      call: (deadline: number): Request => {
        const work = { change: 'add', query: '', argument: new Uint8Array() };
        caller.submit({ kind: 'submit', calls: [new Call('k', work, at.now + deadline, { resolve: () => {}, reject: () => {} })] });
        return last();
      },
      look: (): Request => {
        caller.lookTimer();
        return last();
      },
      /** The last request was not run. */
      otherLife: (life = LIFE, clock?: number): Request => {
        if (clock !== undefined) caller.clockIs({ kind: 'clockIs', life, clock }, from);
        const { caller: number, id } = last();
        caller.reply({ kind: 'reply', caller: number, id, life, status: 'other life', result: new Uint8Array() }, from);
        return last();
      },
    };
  };

  test('names the last moment by the clock of the proposer, once it has heard of that', () => {
    const { call, otherLife } = calling();
    expect(call(1000)).toMatchObject({ life: 0, until: undefined });
    expect(otherLife(LIFE, 50_000)).toMatchObject({ life: LIFE, until: 50_900 });
  });

  test('asks for the clock again when it may have drifted, and when there is no answer', () => {
    const { at, call, look, otherLife } = calling();
    call(1000);
    otherLife(LIFE, 50_000);
    expect(call(500)).toMatchObject({ life: LIFE, until: 50_450 });
    at.now += 600;
    expect(call(500)).toMatchObject({ life: 0, until: undefined });
    expect(otherLife(LIFE, 50_600)).toMatchObject({ life: LIFE, until: 51_050 });
    at.now += 200;
    expect(look()).toMatchObject({ life: 0, until: undefined });
  });

  test('sends nothing again for a call whose deadline has passed', () => {
    const { at, sent, call, otherLife } = calling();
    call(1000);
    otherLife(LIFE, 50_000);
    at.now += 1000;
    otherLife(LIFE, 51_000);
    expect(sent).toHaveLength(2);
  });

  test('says to a proposer of an older version how long it waits, also if that has told its clock in an earlier life', () => {
    const { at, call, look, otherLife } = calling();
    call(1000);
    expect(otherLife()).toMatchObject({ life: LIFE, patience: 1000, until: undefined });
    at.now += 1000;
    look();
    call(1000);
    otherLife(LIFE, 50_000);
    at.now += 200;
    look();
    otherLife(LIFE + 1);
    expect(call(1000)).toMatchObject({ life: LIFE + 1, patience: 1000, until: undefined });
  });
});
