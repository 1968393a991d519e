import { group, register, topology, UnknownOutcomeError } from '@synod/core';
import { type ActorContext, Effects, type Message } from '@synod/core/consensus';
import { calm, quickDisk } from '@synod/core/simulation';
import { describe, expect, test } from 'vitest';
import { AddressBook } from '../../../../packages/core/src/actor/address.js';
import { RegisterCall } from '../../../../packages/core/src/consensus/register/client/register-call.js';
import { RequestRouter } from '../../../../packages/core/src/consensus/register/client/request-router.js';
import type { RemoteCallRequest, Reply } from '../../../../packages/core/src/consensus/register/messages.js';
import { DELETE } from '../../../../packages/core/src/consensus/register/named-changes.js';
import { placementOf } from '../../../../packages/core/src/consensus/register/placement.js';
import { follow } from '../../../support/follow.js';
import { VirtualCluster } from '../../../support/virtual-cluster.js';
import { ScriptedRegisters } from './scripted-registers.js';

test('a change with an unknown outcome never takes effect after a read has missed it', () => {
  const counts = group('counts', register<number>({ changes: { add: (state, by: number) => (state ?? 0) + by } }));
  // x is a client of the cluster: it has no proposer.
  const cluster = new VirtualCluster({ parts: [counts], network: calm, disk: quickDisk }).startAll(['a', 'b', 'c', 'x']);
  const at = (node: string) => cluster.node(node).of(counts);
  const read = (): number | undefined => {
    const answer = follow(at('b').read$('k'));
    cluster.run(500);
    return answer.value?.value;
  };
  follow(at('x').call$('k', 'add', 1));
  cluster.run(500);

  // Hold the requests of x until after their deadline.
  for (const node of cluster.topology.nodes) cluster.network.limitFrames(['x', node], 0, 'held');
  const late = follow(at('x').call$('k', 'add', 10, { deadline: 1000 }));
  cluster.run(1500);
  expect(late.error).toBeInstanceOf(UnknownOutcomeError);
  expect(read()).toBe(1);

  cluster.network.heal();
  cluster.run(2000);
  expect(read()).toBe(1);
});

test('a change that expires while its proposer waits for promises is never proposed', () => {
  const script = new ScriptedRegisters();
  const result = script.ask('P1', () => 'late', undefined, 1000);
  script.deliver('P1→*', 'prepare');
  script.now += 1000;
  script.deliver('*→P1', 'promise');
  expect(script.wire.lines('P1→*')).toEqual([]);
  expect(result.settlement).toMatchObject({ status: 'refused' });
});

test('a proposer does not start an expired request, but starts it if the caller extends the deadline', () => {
  const script = new ScriptedRegisters();
  script.now = 3000;
  const answersTo = (incarnation: number, until?: number): readonly Message[] => {
    const request = { caller: 1, id: 1, floor: 1, timeoutMs: 5000, key: 'k', change: DELETE, query: '', argument: new Uint8Array() };
    script.send('P1', { kind: 'request', incarnation, until, ...request }, 'x');
    return script.wire.take('P1→x').map(({ message }) => message);
  };
  const notRun = [{ kind: 'clockIs', clock: 3000 }, { status: 'other life' }];
  const first = answersTo(0);
  expect(first).toMatchObject(notRun);
  const { incarnation } = first[1] as Reply;
  expect(answersTo(incarnation, 3000)).toMatchObject(notRun);
  expect(script.wire.lines()).toEqual([]);
  expect(answersTo(incarnation, 3001)).toEqual([]);
  expect(script.wire.lines('P1→a1')).toEqual(['P1→a1 prepare']);
});

describe('a caller without a proposer', () => {
  const book = new AddressBook();
  const addressOf = (node: string, role: string) => book.of(node, 'g', role);
  const INCARNATION = 7;

  /** Creates a caller that uses a remote proposer. The test plays the proposer, which reports its clock unless it runs an older version. */
  const calling = () => {
    const sent: RemoteCallRequest[] = [];
    const at = { now: 0 };
    const context = {
      self: addressOf('x', 'caller'),
      random: { uint32: () => 1 },
      gauges: {},
      now: () => at.now,
      address: (role: string, node = 'x') => addressOf(node, role),
    };
    const effects = new Effects((effect) => {
      if (effect.effect === 'send' && effect.message.kind === 'request') sent.push(effect.message as RemoteCallRequest);
    });
    const placement = placementOf(topology({ p: ['proposer', 'acceptor'] }));
    const caller = new RequestRouter(context as unknown as ActorContext, effects, placement, { retry: 200, queue: 10 });
    const from = addressOf('p', 'proposer');
    const last = (): RemoteCallRequest => sent.at(-1) as RemoteCallRequest;
    return {
      at,
      sent,
      call: (deadline: number): RemoteCallRequest => {
        const work = { change: 'add', query: '', argument: new Uint8Array() };
        caller.submit({ kind: 'submit', calls: [new RegisterCall('k', work, at.now + deadline, { resolve: () => {}, reject: () => {} })] });
        return last();
      },
      look: (): RemoteCallRequest => {
        caller.lookTimer();
        return last();
      },
      /** Rejects the last request as meant for another incarnation of the proposer, and returns the next request. */
      rejectAsStale: (incarnation = INCARNATION, clock?: number): RemoteCallRequest => {
        if (clock !== undefined) caller.clockIs({ kind: 'clockIs', incarnation, clock }, from);
        const { caller: number, id } = last();
        caller.reply({ kind: 'reply', caller: number, id, incarnation, status: 'other life', result: new Uint8Array() }, from);
        return last();
      },
    };
  };

  test("sends its deadline in the proposer's clock once it has read that clock", () => {
    const { call, rejectAsStale } = calling();
    expect(call(1000)).toMatchObject({ incarnation: 0, until: undefined });
    expect(rejectAsStale(INCARNATION, 50_000)).toMatchObject({ incarnation: INCARNATION, until: 50_900 });
  });

  test('reads the clock again after possible drift, and after a timeout', () => {
    const { at, call, look, rejectAsStale } = calling();
    call(1000);
    rejectAsStale(INCARNATION, 50_000);
    expect(call(500)).toMatchObject({ incarnation: INCARNATION, until: 50_450 });
    at.now += 600;
    expect(call(500)).toMatchObject({ incarnation: 0, until: undefined });
    expect(rejectAsStale(INCARNATION, 50_600)).toMatchObject({ incarnation: INCARNATION, until: 51_050 });
    at.now += 200;
    expect(look()).toMatchObject({ incarnation: 0, until: undefined });
  });

  test('does not resend an expired call', () => {
    const { at, sent, call, rejectAsStale } = calling();
    call(1000);
    rejectAsStale(INCARNATION, 50_000);
    at.now += 1000;
    rejectAsStale(INCARNATION, 51_000);
    expect(sent).toHaveLength(2);
  });

  test('sends a relative timeout to an older proposer, even if a previous incarnation reported its clock', () => {
    const { at, call, look, rejectAsStale } = calling();
    call(1000);
    expect(rejectAsStale()).toMatchObject({ incarnation: INCARNATION, timeoutMs: 1000, until: undefined });
    at.now += 1000;
    look();
    call(1000);
    rejectAsStale(INCARNATION, 50_000);
    at.now += 200;
    look();
    rejectAsStale(INCARNATION + 1);
    expect(call(1000)).toMatchObject({ incarnation: INCARNATION + 1, timeoutMs: 1000, until: undefined });
  });
});
