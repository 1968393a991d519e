import { type ActorContext, AddressBook, type Effect, Effects } from '@synod/core/consensus';
import { describe, expect, test } from 'vitest';
import type { Command } from '../../packages/epaxos/src/command.js';
import type { Calls } from '../../packages/epaxos/src/leader/call-batcher.js';
import { CommandForwarder } from '../../packages/epaxos/src/leader/command-forwarder.js';
import { ForwardedCommands } from '../../packages/epaxos/src/leader/forwarded-command-handler.js';
import type { Forward, ForwardHelloReply } from '../../packages/epaxos/src/messages.js';
import { Schedule } from './schedule.js';

const DONE = [{ outcome: 'done', value: new Uint8Array(0) }] as const;

const commandOf = (life: number, call: number): Command => ({
  type: 'command',
  classes: [1],
  life,
  call,
  time: 0,
  payloads: [new Uint8Array(1)],
});

/** A node that leads commands for others, and has greeted one. */
const hosting = (resultBytes = 1024) => {
  /** The commands that it has led: their guest's life, and their number. */
  const led: string[] = [];
  const told: unknown[] = [];
  const address = new AddressBook(['guest']).of('guest', 'g', 'leader');
  const tell = (effect: Effect): void => {
    if (effect.effect === 'send') told.push(effect.message);
  };
  const clock = { time: 0, now: () => clock.time };
  const guests = new ForwardedCommands(clock, new Effects(tell), 7, resultBytes, ({ life, call }) => led.push(`${life}.${call}`));
  const greet = (): void => guests.onHello(address);
  const carry = (call: number, { life = 9, guest = 1, floor = 1, until = undefined as number | undefined } = {}): unknown => {
    guests.onForward({ kind: 'carry', life: 7, guest, floor, command: commandOf(life, call), until }, address);
    return told.at(-1);
  };
  greet();
  return { clock, guests, led, told, greet, carry };
};

test('a late copy of a command whose outcome its guest knows is not led again, though it tells an old floor', () => {
  const { guests, led, carry } = hosting();
  carry(1);
  guests.ended(commandOf(9, 1), DONE);
  carry(2, { floor: 2 });
  carry(1);
  expect(led).toEqual(['9.1', '9.2']);
});

test('a command that comes twice is led once, whether it is under way or was refused', () => {
  const { guests, led, told, carry } = hosting();
  carry(1);
  carry(1);
  carry(2);
  guests.notLed(commandOf(9, 1), true);
  guests.notLed(commandOf(9, 2), false);
  expect(led).toEqual(['9.1', '9.2']);
  const refusals = told.slice(-2);
  expect(refusals).toMatchObject([
    { kind: 'notCarried', call: 1, isLost: true },
    { kind: 'notCarried', call: 2, isLost: false },
  ]);
  expect([carry(1), carry(2)]).toEqual(refusals);
  expect(led).toHaveLength(2);
});

test('a command that comes after its last moment is not led, nor is a copy that names a later one', () => {
  const { clock, led, carry } = hosting();
  clock.time = 1000;
  const refusal = { kind: 'notCarried', call: 1, isLost: false };
  expect(carry(1, { until: 1000 })).toMatchObject(refusal);
  expect(carry(1, { until: 5000 })).toMatchObject(refusal);
  expect(led).toEqual([]);
});

test('a command that was decided as a no-op is led again only until its last moment, which its caller may put off', () => {
  const { clock, guests, led, told, carry } = hosting();
  const leadAgain = (): void => guests.leadAgain(commandOf(9, 1));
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
  expect(told.at(-1)).toMatchObject({ kind: 'notCarried', call: 1, isLost: false });
});

test('a guest that has commands led is not forgotten for those that only greet', () => {
  const { led, greet, carry } = hosting();
  for (const call of [1, 2, 3, 4, 5]) {
    carry(call, { floor: call });
    for (let i = 0; i < 600; i++) greet();
  }
  expect(led).toHaveLength(5);
});

test('the outcomes of silent guests are kept within bounds', () => {
  const { guests, greet, carry } = hosting(2 ** 20);
  const value = new Uint8Array(2 ** 20);
  for (let guest = 1; guest <= 100; guest++) {
    greet();
    carry(1, { guest, life: guest });
    guests.ended(commandOf(guest, 1), [{ outcome: 'done', value }]);
  }
  expect(carry(1, { guest: 1, life: 1 })).toMatchObject({ kind: 'notCarried', guest: 1, isLost: true });
  expect(carry(1, { guest: 100, life: 100 })).toMatchObject({ kind: 'carried', guest: 100 });
});

test('a life of a guest that is known by the number of the one before is not told what came of its commands', () => {
  const { guests, led, carry } = hosting();
  carry(1);
  guests.ended(commandOf(9, 1), DONE);
  expect(carry(1, { life: 10 })).toMatchObject({ kind: 'notCarried', guest: 1, call: 1, isLost: true });
  expect(led).toEqual(['9.1']);
});

test('an outcome that was meant for an earlier life of the guest is not taken for one of this', () => {
  const book = new AddressBook(['guest', 'host']);
  const host = book.of('host', 'g', 'leader');
  const ended: number[] = [];
  const carried: number[] = [];
  const told = (effect: Effect): void => {
    if (effect.effect === 'send' && effect.message.kind === 'carry') carried.push((effect.message as unknown as Forward).command.call);
  };
  const guestOf = (life: number): CommandForwarder => {
    const context = {
      self: book.of('guest', 'g', 'leader'),
      random: { uint32: () => 0 },
      now: () => 0,
      address: () => host,
    } as unknown as ActorContext;
    const calls = { isAbandoned: () => false, ended: () => ended.push(life) } as unknown as Calls;
    const hosts = new CommandForwarder(context, new Effects(told), ['guest', 'host'], calls);
    hosts.lead({ type: 'query', classes: [1], life, call: 1, time: 0, payloads: [new Uint8Array(1)] });
    // Both hear the same greeting: one comes twice.
    hosts.onHelloReply({ kind: 'greeted', life: 7, guest: 2 }, host);
    return hosts;
  };
  const hosts = [guestOf(8), guestOf(9)][1] as CommandForwarder;
  const outcomes = [{ outcome: 'done', value: new Uint8Array(1) }] as const;
  const [before, now] = carried as [number, number];
  hosts.onResult({ kind: 'carried', life: 7, guest: 1, call: now, outcomes });
  hosts.onResult({ kind: 'carried', life: 7, guest: 2, call: before, outcomes });
  expect(ended).toEqual([]);
  hosts.onResult({ kind: 'carried', life: 7, guest: 2, call: now, outcomes });
  expect(ended).toEqual([9]);
});

test('a query that nobody waits for any more is neither kept for a host nor asked again', () => {
  // A has lost its data, so others lead for it.
  const s = new Schedule('A,B,C').restart('A', 'lost').deliverAll();
  const sentAgain = (): readonly string[] => {
    s.lose().now += 2e9;
    s.fire('A', 'tooLate', 'leader').fire('A', 'resend', 'leader');
    return s.onWire().filter((said) => /greet|carry/.test(said));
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

test('a guest asks for the clock of a host again when it may have drifted, and one of an older version for nothing', () => {
  const book = new AddressBook(['guest', 'host']);
  const host = book.of('host', 'g', 'leader');
  const sent: string[] = [];
  const told = ({ message }: { readonly message: object }): void => {
    const { kind, until } = message as Forward;
    sent.push(until === undefined ? kind : `${kind} until ${until}`);
  };
  const clock = { time: 0, now: () => clock.time };
  const self = book.of('guest', 'g', 'leader');
  const context = { self, random: { uint32: () => 0 }, now: clock.now, address: () => host } as unknown as ActorContext;
  const calls = { isAbandoned: () => false, awaitedUntil: () => clock.time + 1000 } as unknown as Calls;
  const effects = new Effects((effect) => effect.effect === 'send' && told(effect));
  const lead = (hosts: CommandForwarder, call: number): string | undefined => {
    hosts.lead(commandOf(8, call));
    return sent.at(-1);
  };

  const newer = new CommandForwarder(context, effects, ['host'], calls);
  lead(newer, 1);
  newer.onClockReading({ kind: 'clockIs', life: 7, clock: 50_000 });
  newer.onHelloReply({ kind: 'greeted', life: 7, guest: 1 }, host);
  expect(sent).toEqual(['greet', 'carry until 50900']);
  clock.time = 1000;
  expect(lead(newer, 2)).toBe('carry until 51800');
  clock.time = 1001;
  expect(lead(newer, 3)).toBe('greet');

  const older = new CommandForwarder(context, effects, ['host'], calls);
  lead(older, 1);
  older.onHelloReply({ kind: 'greeted', life: 7, guest: 1 }, host);
  clock.time = 1_000_000;
  expect(lead(older, 2)).toBe('carry');
});

describe('a guest whose host is silent', () => {
  const book = new AddressBook(['guest', 'silent', 'other']);
  /** It has given a command to the first host, and takes this greeting for that of another. */
  const after = (greeting: Pick<ForwardHelloReply, 'life' | 'guest'>) => {
    const carried: Forward[] = [];
    const told = (effect: Effect): void => {
      if (effect.effect === 'send' && effect.message.kind === 'carry') carried.push(effect.message as unknown as Forward);
    };
    const self = book.of('guest', 'g', 'leader');
    const context = { self, random: { uint32: () => 0 }, now: () => 0, address: (role: string, node: string) => book.of(node, 'g', role) };
    const unknown: number[] = [];
    const calls = {
      isAbandoned: () => false,
      awaitedUntil: () => 5000,
      ended: () => {},
      outcomeUnknown: ({ call }: Command) => unknown.push(call),
    };
    const hosts = new CommandForwarder(
      context as unknown as ActorContext,
      new Effects(told),
      ['silent', 'other'],
      calls as unknown as Calls,
    );
    const lead = (call: number): Forward => {
      hosts.lead(commandOf(8, call));
      return carried.at(-1) as Forward;
    };
    hosts.onHelloReply({ kind: 'greeted', life: 7, guest: 1 }, book.of('silent', 'g', 'leader'));
    const first = lead(1);
    for (let i = 0; i < 5; i++) hosts.resend();
    hosts.onHelloReply({ kind: 'greeted', ...greeting }, book.of('other', 'g', 'leader'));
    return { hosts, lead, first, carried, unknown };
  };

  test('lets the next one forget what it knows, though it still waits for that one', () => {
    const { hosts, lead } = after({ life: 9, guest: 1 });
    const { command } = lead(2);
    hosts.onResult({ kind: 'carried', life: 9, guest: 1, call: command.call, outcomes: [] });
    expect(lead(3).floor).toBeGreaterThan(command.call);
  });

  test('gives a command to another if the host has not led it, and else says that its outcome is unknown', () => {
    const { hosts, lead, carried, unknown } = after({ life: 9, guest: 1 });
    const refused = (call: number, isLost: boolean): void => hosts.onRefused({ kind: 'notCarried', life: 9, guest: 1, call, isLost });
    const [second, third] = [lead(2).command, lead(3).command];
    // What the first host says is of no command of the second.
    hosts.onRefused({ kind: 'notCarried', life: 7, guest: 1, call: second.call, isLost: true });
    hosts.onRefused({ kind: 'notCarried', life: 9, guest: 2, call: second.call, isLost: true });
    expect(unknown).toEqual([]);
    refused(second.call, true);
    expect(unknown).toEqual([2]);
    refused(third.call, false);
    hosts.resend();
    hosts.onHelloReply({ kind: 'greeted', life: 11, guest: 5 }, book.of('silent', 'g', 'leader'));
    expect(carried.at(-1)).toMatchObject({ life: 11, guest: 5, command: { payloads: third.payloads } });
    expect(unknown).toEqual([2]);
  });

  test('does not let it forget the command if it was greeted by the same one, twice', () => {
    const { lead, first } = after({ life: 7, guest: 1 });
    expect(lead(2).floor).toBe(first.command.call);
  });
});
