import { group, RefusedError, state, UnknownOutcomeError } from '@synod/core';
import { type ActorContext, type Effect, Effects } from '@synod/core/consensus';
import { calm, quickDisk } from '@synod/core/simulation';
import { epaxos } from '@synod/epaxos';
import { describe, expect, test } from 'vitest';
import { AddressBook } from '../../../packages/core/src/actor/address.js';
import type { Command } from '../../../packages/epaxos/src/command.js';
import type { CallBatcher } from '../../../packages/epaxos/src/leader/call-batcher.js';
import { CommandForwarder } from '../../../packages/epaxos/src/leader/command-forwarder.js';
import { ForwardedCommandHandler } from '../../../packages/epaxos/src/leader/forwarded-command-handler.js';
import type { ForwardCommand, ForwardHelloReply } from '../../../packages/epaxos/src/messages.js';
import { follow } from '../../support/follow.js';
import { VirtualCluster } from '../../support/virtual-cluster.js';
import { Schedule } from '../schedule.js';

const DONE = [{ outcome: 'done', value: new Uint8Array(0) }] as const;

const commandOf = (incarnation: number, call: number): Command => ({
  type: 'command',
  classes: [1],
  incarnation,
  call,
  time: 0,
  payloads: [new Uint8Array(1)],
});

/** Creates the handler of a host, which leads commands for other nodes (guests), with one registered guest. */
const hosting = (resultBytes = 1024) => {
  /** The commands that the host has led, as the guest's incarnation and the call number. */
  const led: string[] = [];
  const sent: unknown[] = [];
  const address = new AddressBook(['forwarderId']).of('forwarderId', 'g', 'leader');
  const record = (effect: Effect): void => {
    if (effect.effect === 'send') sent.push(effect.message);
  };
  const clock = { time: 0, now: () => clock.time };
  const guests = new ForwardedCommandHandler(clock, new Effects(record), 7, resultBytes, ({ incarnation, call }) =>
    led.push(`${incarnation}.${call}`),
  );
  const greet = (): void => guests.onHello(address);
  const carry = (call: number, { incarnation = 9, forwarderId = 1, floor = 1, until = undefined as number | undefined } = {}): unknown => {
    guests.onForward({ kind: 'carry', incarnation: 7, forwarderId, floor, command: commandOf(incarnation, call), until }, address);
    return sent.at(-1);
  };
  greet();
  return { clock, guests, led, sent, greet, carry };
};

test('a late duplicate of an acknowledged command is not led again, although it carries an old floor', () => {
  const { guests, led, carry } = hosting();
  carry(1);
  guests.onCommandEnded(commandOf(9, 1), DONE);
  carry(2, { floor: 2 });
  carry(1);
  expect(led).toEqual(['9.1', '9.2']);
});

test('a duplicate command is led once, whether it is in flight or was refused', () => {
  const { guests, led, sent, carry } = hosting();
  carry(1);
  carry(1);
  carry(2);
  guests.onAssignRefused(commandOf(9, 1), true);
  guests.onAssignRefused(commandOf(9, 2), false);
  expect(led).toEqual(['9.1', '9.2']);
  const refusals = sent.slice(-2);
  expect(refusals).toMatchObject([
    { kind: 'notCarried', call: 1, isLost: true },
    { kind: 'notCarried', call: 2, isLost: false },
  ]);
  expect([carry(1), carry(2)]).toEqual(refusals);
  expect(led).toHaveLength(2);
});

test('an expired command is not led, and neither is a duplicate with a later deadline', () => {
  const { clock, led, carry } = hosting();
  clock.time = 1000;
  const refusal = { kind: 'notCarried', call: 1, isLost: false };
  expect(carry(1, { until: 1000 })).toMatchObject(refusal);
  expect(carry(1, { until: 5000 })).toMatchObject(refusal);
  expect(led).toEqual([]);
});

test('a command that was decided as a no-op is led again only until its deadline, which its caller may extend', () => {
  const { clock, guests, led, sent, carry } = hosting();
  const leadAgain = (): void => guests.proposeOrRefuse(commandOf(9, 1));
  carry(1, { until: 1000 });
  clock.time = 900;
  leadAgain();
  expect(led).toHaveLength(2);
  carry(1, { until: 2000 });
  carry(1, { until: 0 });
  clock.time = 1900;
  leadAgain();
  expect(led).toHaveLength(3);
  clock.time = 2000;
  leadAgain();
  expect(led).toHaveLength(3);
  expect(sent.at(-1)).toMatchObject({ kind: 'notCarried', call: 1, isLost: false });
});

test('an active guest is not evicted by guests that only register', () => {
  const { led, greet, carry } = hosting();
  for (const call of [1, 2, 3, 4, 5]) {
    carry(call, { floor: call });
    for (let i = 0; i < 600; i++) greet();
  }
  expect(led).toHaveLength(5);
});

test('the memory for the outcomes of inactive guests is bounded', () => {
  const { guests, greet, carry } = hosting(2 ** 20);
  const value = new Uint8Array(2 ** 20);
  for (let forwarderId = 1; forwarderId <= 100; forwarderId++) {
    greet();
    carry(1, { forwarderId, incarnation: forwarderId });
    guests.onCommandEnded(commandOf(forwarderId, 1), [{ outcome: 'done', value }]);
  }
  expect(carry(1, { forwarderId: 1, incarnation: 1 })).toMatchObject({ kind: 'notCarried', forwarderId: 1, isLost: true });
  expect(carry(1, { forwarderId: 100, incarnation: 100 })).toMatchObject({ kind: 'carried', forwarderId: 100 });
});

test('a new incarnation of a guest does not receive the outcomes of the previous one, even with the same guest number', () => {
  const { guests, led, carry } = hosting();
  carry(1);
  guests.onCommandEnded(commandOf(9, 1), DONE);
  expect(carry(1, { incarnation: 10 })).toMatchObject({ kind: 'notCarried', forwarderId: 1, call: 1, isLost: true });
  expect(led).toEqual(['9.1']);
});

test('a guest ignores outcomes that were meant for its previous incarnation', () => {
  const book = new AddressBook(['forwarderId', 'host']);
  const host = book.of('host', 'g', 'leader');
  const ended: number[] = [];
  const carried: number[] = [];
  const record = (effect: Effect): void => {
    if (effect.effect === 'send' && effect.message.kind === 'carry')
      carried.push((effect.message as unknown as ForwardCommand).command.call);
  };
  const guestOf = (incarnation: number): CommandForwarder => {
    const context = {
      self: book.of('forwarderId', 'g', 'leader'),
      random: { uint32: () => 0 },
      now: () => 0,
      address: () => host,
    } as unknown as ActorContext;
    const calls = {
      isAbandoned: () => false,
      withdrawIfMemoryFull: () => false,
      onBatchEnded: () => ended.push(incarnation),
    } as unknown as CallBatcher;
    const hosts = new CommandForwarder(context, new Effects(record), ['forwarderId', 'host'], calls);
    hosts.forwardOrQueue({ type: 'query', classes: [1], incarnation, call: 1, time: 0, payloads: [new Uint8Array(1)] });
    // Both incarnations receive the same hello reply, because it is duplicated.
    hosts.onHelloReply({ kind: 'greeted', incarnation: 7, forwarderId: 2 }, host);
    return hosts;
  };
  const hosts = [guestOf(8), guestOf(9)][1] as CommandForwarder;
  const outcomes = [{ outcome: 'done', value: new Uint8Array(1) }] as const;
  const [before, now] = carried as [number, number];
  hosts.onResult({ kind: 'carried', incarnation: 7, forwarderId: 1, call: now, outcomes });
  hosts.onResult({ kind: 'carried', incarnation: 7, forwarderId: 2, call: before, outcomes });
  expect(ended).toEqual([]);
  hosts.onResult({ kind: 'carried', incarnation: 7, forwarderId: 2, call: now, outcomes });
  expect(ended).toEqual([9]);
});

test('an expired query is neither queued for a host nor resent', () => {
  // A has lost its data, so it forwards its commands.
  const s = new Schedule('A,B,C').restart('A', 'lost').deliverAll();
  const sentAgain = (): readonly string[] => {
    s.lose().now += 2e9;
    s.fire('A', 'tooLate', 'leader').fire('A', 'resend', 'leader');
    return s.onWire().filter((envelope) => /greet|carry/.test(envelope));
  };
  const ask = (): unknown => s.read('A', () => {}, ['one', 'other']);
  ask();
  expect(s.onWire().join()).toMatch('greet');
  expect(sentAgain()).toEqual([]);
  ask();
  s.deliver('greet', 'A', '*');
  s.deliver('greeted', '*', 'A');
  s.deliver('carry', 'A', '*');
  expect(sentAgain()).toEqual([]);
});

test("a forwarderId reads a host's clock again after possible drift, unless the host runs an older version", () => {
  const book = new AddressBook(['forwarderId', 'host']);
  const host = book.of('host', 'g', 'leader');
  const sent: string[] = [];
  const record = ({ message }: { readonly message: object }): void => {
    const { kind, until } = message as ForwardCommand;
    sent.push(until === undefined ? kind : `${kind} until ${until}`);
  };
  const clock = { time: 0, now: () => clock.time };
  const self = book.of('forwarderId', 'g', 'leader');
  const context = { self, random: { uint32: () => 0 }, now: clock.now, address: () => host } as unknown as ActorContext;
  const calls = {
    isAbandoned: () => false,
    withdrawIfMemoryFull: () => false,
    latestDeadline: () => clock.time + 1000,
  } as unknown as CallBatcher;
  const effects = new Effects((effect) => effect.effect === 'send' && record(effect));
  const lead = (hosts: CommandForwarder, call: number): string | undefined => {
    hosts.forwardOrQueue(commandOf(8, call));
    return sent.at(-1);
  };

  const newer = new CommandForwarder(context, effects, ['host'], calls);
  lead(newer, 1);
  newer.onClockReading({ kind: 'clockIs', incarnation: 7, clock: 50_000 });
  newer.onHelloReply({ kind: 'greeted', incarnation: 7, forwarderId: 1 }, host);
  expect(sent).toEqual(['greet', 'carry until 50900']);
  clock.time = 1000;
  expect(lead(newer, 2)).toBe('carry until 51800');
  clock.time = 1001;
  expect(lead(newer, 3)).toBe('greet');

  const older = new CommandForwarder(context, effects, ['host'], calls);
  lead(older, 1);
  older.onHelloReply({ kind: 'greeted', incarnation: 7, forwarderId: 1 }, host);
  clock.time = 1_000_000;
  expect(lead(older, 2)).toBe('carry');
});

describe('a guest whose host does not reply', () => {
  const book = new AddressBook(['forwarderId', 'silent', 'other']);
  /** The guest has sent a command to the first host, timed out, and then received this hello reply from the second. */
  const after = (greeting: Pick<ForwardHelloReply, 'incarnation' | 'forwarderId'>) => {
    const carried: ForwardCommand[] = [];
    const record = (effect: Effect): void => {
      if (effect.effect === 'send' && effect.message.kind === 'carry') carried.push(effect.message as unknown as ForwardCommand);
    };
    const self = book.of('forwarderId', 'g', 'leader');
    const context = { self, random: { uint32: () => 0 }, now: () => 0, address: (role: string, node: string) => book.of(node, 'g', role) };
    const unknown: number[] = [];
    const calls = {
      isAbandoned: () => false,
      latestDeadline: () => 5000,
      onBatchEnded: () => {},
      withdrawIfMemoryFull: () => false,
      markStalled: () => {},
      outcomeUnknown: ({ call }: Command) => unknown.push(call),
    };
    const hosts = new CommandForwarder(
      context as unknown as ActorContext,
      new Effects(record),
      ['silent', 'other'],
      calls as unknown as CallBatcher,
    );
    const lead = (call: number): ForwardCommand => {
      hosts.forwardOrQueue(commandOf(8, call));
      return carried.at(-1) as ForwardCommand;
    };
    hosts.onHelloReply({ kind: 'greeted', incarnation: 7, forwarderId: 1 }, book.of('silent', 'g', 'leader'));
    const first = lead(1);
    for (let i = 0; i < 5; i++) hosts.resend();
    hosts.onHelloReply({ kind: 'greeted', ...greeting }, book.of('other', 'g', 'leader'));
    return { hosts, lead, first, carried, unknown };
  };

  test('advances its floor at the next host, although a command at the first is still open', () => {
    const { hosts, lead } = after({ incarnation: 9, forwarderId: 1 });
    const { command } = lead(2);
    hosts.onResult({ kind: 'carried', incarnation: 9, forwarderId: 1, call: command.call, outcomes: [] });
    expect(lead(3).floor).toBeGreaterThan(command.call);
  });

  test('forwards a refused command to another host, and reports an unknown outcome for a lost one', () => {
    const { hosts, lead, carried, unknown } = after({ incarnation: 9, forwarderId: 1 });
    const refused = (call: number, isLost: boolean): void =>
      hosts.onRefused({ kind: 'notCarried', incarnation: 9, forwarderId: 1, call, isLost });
    const [second, third] = [lead(2).command, lead(3).command];
    // Refusals for another host incarnation or guest number do not apply.
    hosts.onRefused({ kind: 'notCarried', incarnation: 7, forwarderId: 1, call: second.call, isLost: true });
    hosts.onRefused({ kind: 'notCarried', incarnation: 9, forwarderId: 2, call: second.call, isLost: true });
    expect(unknown).toEqual([]);
    refused(second.call, true);
    expect(unknown).toEqual([2]);
    refused(third.call, false);
    hosts.resend();
    hosts.onHelloReply({ kind: 'greeted', incarnation: 11, forwarderId: 5 }, book.of('silent', 'g', 'leader'));
    expect(carried.at(-1)).toMatchObject({ incarnation: 11, forwarderId: 5, command: { payloads: third.payloads } });
    expect(unknown).toEqual([2]);
  });

  test('keeps its floor if the next hello reply is a duplicate from the same host', () => {
    const { lead, first } = after({ incarnation: 7, forwarderId: 1 });
    expect(lead(2).floor).toBe(first.command.call);
  });
});

test('a command that reaches its host after its deadline never takes effect, and a retry reports that', () => {
  const values = state({ initial: { value: '' }, apply: (all, value: string) => (all.value = value), read: ({ value }) => value });
  const served = group('values', epaxos(values));
  // x is a client of the cluster: members lead its commands.
  const cluster = new VirtualCluster({ parts: [served], network: calm, disk: quickDisk }).startAll(['a', 'b', 'c', 'x']);
  const at = (node: string) => cluster.node(node).of(served);
  const outcomeOf = (call: ReturnType<typeof follow>): unknown => {
    cluster.run(500);
    return call.value ?? call.error;
  };
  expect(outcomeOf(follow(at('x').submit$('first')))).toBe('first');

  // Hold the messages of x until after their deadline.
  for (const node of cluster.topology.nodes) cluster.network.limitFrames(['x', node], 0, 'held');
  const late = follow(at('x').submit$('late', { deadline: 1000 }));
  cluster.run(1500);
  expect(late.error).toBeInstanceOf(UnknownOutcomeError);
  expect(outcomeOf(follow(at('a').submit$('newer')))).toBe('newer');

  cluster.network.heal();
  cluster.run(2000);
  expect(outcomeOf(follow(at('a').query$(undefined)))).toBe('newer');
  expect(outcomeOf(follow((late.error as UnknownOutcomeError).retry$()))).toBeInstanceOf(RefusedError);
});
