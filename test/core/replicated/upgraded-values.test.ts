import { randomUUIDv7 } from 'node:crypto';
import { colocated, decorate, group, type Node, type Part, type RunningNode, replicated, type StateMachinePart, state } from '@synod/core';
import { codecsOf, LogExecutor, type LoggedEntry } from '@synod/core/consensus';
import { type EPaxosSettings, epaxos } from '@synod/epaxos';
import { speculativePaxos } from '@synod/speculative-paxos';
import { firstValueFrom, lastValueFrom, Subject, tap } from 'rxjs';
import { describe, expect, test } from 'vitest';
import { valueMachine } from '../../../packages/core/src/replication/values/value-machine.js';
import { endLegacyFormat, keepValueFormat, keepValueFormat7 } from '../../support/legacy-format.js';
import { showDataInMessages } from '../../support/show-data.js';
import { VirtualCluster } from '../../support/virtual-cluster.js';

showDataInMessages();

interface Value {
  total: number;
  kept: unknown;
  rows: number[];
}
type Command = readonly [name: string, argument?: unknown];

/** The value is above every size threshold of format 7. */
const initial = (): Value => ({ total: 0, kept: null, rows: Array.from({ length: 3000 }, (_, i) => i) });

const machine = ({ fee = 0, known = (_name: string): boolean => true } = {}) =>
  state({
    initial: initial(),
    validate([name]: Command) {
      if (!known(name)) throw new TypeError(`there is no command ${name}`);
    },
    apply(value, [name, argument]: Command): unknown {
      if (!known(name)) throw new TypeError(`there is no command ${name}`);
      if (name === 'add') return (value.total += (argument as number) + fee);
      if (name === 'add silently') return void (value.total += (argument as number) + fee);
      if (name === 'add and draw') return randomUUIDv7().length + (value.total += argument as number);
      if (name === 'keep') return (value.kept = argument);
      if (name === 'return an error') return new Error('no data');
      value.total = -1;
      if (name === 'keep a function') return void (value.kept = () => 1);
      if (name === 'quote') throw new Error(`unknown job: ${argument}`);
      if (name === 'out of range') throw new RangeError(String(argument));
      if (name === 'overflow') throw new RangeError('Maximum call stack size exceeded');
      throw new Error('refused by the program');
    },
    read(value, [name, argument]: Command): unknown {
      if (name === 'throw') throw new Error(`a ${argument?.constructor.name}`);
      return name === 'total' ? value.total : value.kept;
    },
  });

type Machine = StateMachinePart<Command, unknown, Command, unknown>;
type Settings = Pick<EPaxosSettings, 'changedReplay'>;
const byEPaxos = (value: Machine, settings?: Settings) => group('value', epaxos(value, undefined, { ...settings, confirm: false }));
const bySpeculativePaxos = (value: Machine, settings?: Settings) =>
  group('value', speculativePaxos(value, { ...settings, confirm: false }));
const WITHOUT_FORMATS = [
  ['epaxos', byEPaxos],
  ['speculativePaxos', bySpeculativePaxos],
] as const;

const NAMES = ['a', 'b', 'c'];
const crash = (node: Node) => lastValueFrom(node.stop$(), { defaultValue: undefined });
const formatOf = (node: Node): unknown => (node.status().groups.value as { valueFormat?: number }).valueFormat;
const codeOf = (call: Promise<unknown>): Promise<unknown> => call.catch(({ code }) => code);

/** Nodes that keep their storage across restarts. */
const deployed = (names = NAMES) => {
  const cluster = new VirtualCluster({ topology: colocated(names), mayFail: true }).autoAdvance();
  const synced$ = new Subject<void>();
  const watch = decorate(
    '*',
    (actor) => (mailbox$, context) =>
      actor(mailbox$.pipe(tap(({ message }) => message.kind === 'digestsSynced' && synced$.next())), context),
  );
  const start = (id: string, program: Part) => cluster.startAsync(id, { parts: [watch, program] });
  return {
    cluster,
    start,
    startAll: (program: Part) => Promise.all(names.map((name) => start(name, program))) as Promise<[RunningNode, RunningNode, RunningNode]>,
    digestsSynced: () => firstValueFrom(synced$),
    async failureOf(self: string, program: Part): Promise<Error> {
      const node = cluster.create(self, { parts: [watch, program] });
      const failure = firstValueFrom(node.failure$);
      await lastValueFrom(node.start$(), { defaultValue: undefined }).catch(() => {});
      return failure.finally(() => crash(node));
    },
  };
};

test.each(WITHOUT_FORMATS)('under %s, a new value has format 12 from its first command and after restarts', async (_, programOf) => {
  const program = programOf(machine());
  const deployment = deployed();
  const first = await deployment.startAll(program);
  const client = first[1].of(program);
  const batch = [['throw'], ['add', 2], ['keep a function'], ['add', 3], ['return an error']] as const;
  expect(await Promise.all(batch.map((command) => codeOf(client.submit(command))))).toEqual([
    'COMMAND_THREW',
    2,
    'NOT_PLAIN_DATA',
    5,
    'NOT_PLAIN_DATA',
  ]);
  const kept = new Map<unknown, unknown>([[1, new Set([Uint8Array.of(1)])]]);
  expect(await client.submit(['keep', kept])).toEqual(kept);
  await expect(client.query(['throw', kept])).rejects.toMatchObject({
    code: 'QUERY_FAILED',
    message: expect.stringContaining('a Map'),
  });

  await Promise.all([crash(first[0]), crash(first[1]), first[2].stop()]);
  for (const node of await deployment.startAll(program)) {
    expect(await node.of(program).query(['total'])).toBe(5);
    expect(await node.of(program).query(['kept'])).toEqual(kept);
  }
});

describe('under speculativePaxos, a value with undo', () => {
  const list = state({
    initial: [] as string[],
    apply: (items: string[], item: string) => items.push(item),
    undo: (items: string[], _item: string) => () => void items.pop(),
    read: (items: readonly string[]) => items.length,
  });
  const program = group('value', speculativePaxos(list, { confirm: false }));

  test('starts in format 12, and restarts without an option', async () => {
    const deployment = deployed(['a']);
    const node = await deployment.start('a', program);
    await node.of(program).submit('x');
    await crash(node);
    expect(formatOf(await deployment.start('a', program))).toBe(12);
  });

  test('in format 7 starts only with consent to its upgrade', async () => {
    keepValueFormat7();
    const deployment = deployed(['a']);
    const node = await deployment.start('a', program);
    await node.of(program).submit('x');
    await crash(node);
    endLegacyFormat();
    await expect(deployment.start('a', program)).rejects.toMatchObject({
      code: 'BAD_OPTION',
      message: expect.stringContaining("set upgrade: 'automatic'"),
    });
    const consenting = group('value', speculativePaxos(list, { upgrade: 'automatic', confirm: false }));
    const upgraded = await deployment.start('a', consenting);
    expect(await upgraded.of(consenting).submit('y')).toBe(2);
    await deployment.cluster.until(() => formatOf(upgraded) === 12);
  });
});

describe.each(WITHOUT_FORMATS)('under %s', (_, programOf) => {
  test.each(['crash', 'stop'])('a command of format 8 that used randomness replays after a %s, and a new one fails', async (how) => {
    keepValueFormat(8);
    const program = programOf(machine());
    const deployment = deployed();
    let nodes = await deployment.startAll(program);
    expect(await nodes[0].of(program).submit(['add and draw', 1])).toBe(37);
    expect(formatOf(nodes[0])).toBe(8);
    endLegacyFormat();
    for (let restarts = 0; restarts < 2; restarts++) {
      await Promise.all(nodes.map((node) => (how === 'crash' ? crash(node) : node.stop())));
      nodes = await deployment.startAll(program);
      await deployment.cluster.until(() => nodes.every((node) => formatOf(node) === 12));
      await expect(nodes[1].of(program).submit(['add and draw', 1])).rejects.toThrow('randomUUIDv7() would give each replica');
      for (const node of nodes) expect(await node.of(program).query(['total'])).toBe(1);
    }
  });

  test('a value is upgraded when the last member supports it, and earlier commands replay by the earlier rules', async () => {
    keepValueFormat7();
    const program = programOf(machine());
    const deployment = deployed();
    const [a, b, c] = await Promise.all([deployment.start('a', program), deployment.start('b', program), deployment.start('c', program)]);
    // Format 7 keeps the other writes of this command, where format 8 would roll them back.
    await a.of(program).submit(['keep a function']);
    await expect(a.of(program).submit(['keep', new Set()])).rejects.toMatchObject({ code: 'NOT_PLAIN_DATA' });
    expect([a, b, c].map(formatOf)).toEqual([7, 7, 7]);

    await crash(c);
    endLegacyFormat();
    const load = Array.from({ length: 20 }).reduce<Promise<unknown>>(
      (last) => last.then(() => b.of(program).submit(['add', 1])),
      Promise.resolve(),
    );
    const nodes = [a, b, await deployment.start('c', program)];
    await deployment.cluster.until(() => nodes.every((node) => formatOf(node) === 12));
    expect(await load).toBe(19);
    expect(await codeOf(a.of(program).submit(['throw']))).toBe('COMMAND_THREW');

    await Promise.all(nodes.map(crash));
    for (const node of await deployment.startAll(program))
      expect([await node.of(program).query(['total']), formatOf(node)]).toEqual([19, 12]);
  });

  test('an error that quotes a stack overflow refuses its command, and only a real overflow stops a node', async () => {
    const program = programOf(machine());
    const node = await deployed(['a']).start('a', program);
    const failure = firstValueFrom(node.failure$);
    expect(await codeOf(node.of(program).submit(['quote', 'Maximum call stack size exceeded']))).toBe('COMMAND_THREW');
    for (const text of [
      'seat allocation failed: sold out',
      'the call stack of the script is too deep',
      'job: Array buffer allocation failed',
    ])
      expect(await codeOf(node.of(program).submit(['out of range', text]))).toBe('COMMAND_THREW');
    expect(await node.of(program).submit(['add', 1])).toBe(1);
    await codeOf(node.of(program).submit(['overflow']));
    expect(await failure).toMatchObject({ code: 'APPLY_FAILED' });
  });

  test('a node whose program lacks a command stops, instead of differing from the others', async () => {
    const [newer, older] = [programOf(machine()), programOf(machine({ known: (name) => name !== 'add' }))];
    const deployment = deployed();
    const [a, , c] = await Promise.all([deployment.start('a', newer), deployment.start('b', newer), deployment.start('c', older)]);
    const failure = firstValueFrom(c.failure$);
    expect(await a.of(newer).submit(['add', 1])).toBe(1);
    expect(await failure).toMatchObject({ code: 'APPLY_FAILED' });
  });

  test.each([
    ['add', 'returns different results'],
    ['add silently', 'changes the state differently'],
  ] as const)('a replay of "%s" under changed code stops the node', async (name, how) => {
    const [program, changed] = [programOf(machine()), programOf(machine({ fee: 1 }))];
    const deployment = deployed(['a']);
    const first = await deployment.start('a', program);
    await first.of(program).submit([name, 10]);
    await deployment.digestsSynced();
    await crash(first);
    expect(await deployment.failureOf('a', changed)).toMatchObject({
      code: 'REPLAY_DIFFERS',
      message: expect.stringMatching(new RegExp(`replaying (slot|instance) 1 \\(.*${name}.*\\) ${how}`)),
    });

    // Cover both remedies: accepting the new outcome, and running the previous program once.
    const accepting = name === 'add' ? programOf(machine({ fee: 1 }), { changedReplay: 'accept' }) : program;
    const second = await deployment.start('a', accepting);
    await second.of(accepting).query(['total']);
    await second.stop();
    expect(await (await deployment.start('a', changed)).of(changed).query(['total'])).toBe(name === 'add' ? 11 : 10);
  });
});

test('under epaxos, the commands of a batch get different random numbers though one of them throws', async () => {
  const draws = replicated({
    name: 'value',
    protocol: epaxos(undefined, { confirm: false }),
    initial: {},
    commands: {
      draw: (_, throws: boolean, { random }) => {
        if (throws) throw new Error('refused by the program');
        return random();
      },
    },
  });
  const client = (await deployed(['a']).start('a', draws)).of(draws);
  const [one, refused, other] = await Promise.all([false, true, false].map((throws) => codeOf(client.draw(throws))));
  expect([typeof one, refused, typeof other, one === other]).toEqual(['number', 'COMMAND_THREW', 'number', false]);
});

describe('a speculative log', () => {
  const executorOf = () => {
    const accounts = valueMachine<Record<string, { sum: number }>, string, number, string, number | undefined>(
      {
        initial: { x: { sum: 0 } },
        apply: (value, name) => ++(value[name] as { sum: number }).sum,
        undo(value, name) {
          const account = value[name] as { sum: number };
          const { sum } = account;
          return () => void (account.sum = sum);
        },
        query: (value, name) => value[name]?.sum,
      },
      () => {},
    );
    const codecs = codecsOf(accounts);
    const entry = (number: number, type: LoggedEntry['type'], name = 'x'): LoggedEntry => {
      return { type, incarnation: 1, number, floor: 0, since: 0, time: 0, payloads: [codecs.command.encode(name).slice()] };
    };
    return { accounts, entry, executor: new LogExecutor(accounts, codecs, 1000) };
  };

  test('can be rolled back past a format upgrade, and past a command whose undo function throws', () => {
    const { accounts, entry, executor } = executorOf();
    const undos = [entry(1, 'command'), entry(2, 'upgrade'), entry(3, 'command'), entry(4, 'command', 'missing')].map((one) =>
      executor.runSpeculatively(one),
    );
    expect(executor.sessions.outcomesOf({ incarnation: 1, number: 4 })).toMatchObject([{ outcome: 'threw' }]);
    const seen = undos.reverse().map((undo) => {
      undo();
      return [accounts.query('x'), executor.isUpgraded];
    });
    expect(seen).toEqual([
      [2, true],
      [1, true],
      [1, false],
      [0, false],
    ]);
  });

  test('is restored with the format of the snapshot', () => {
    const { accounts, entry, executor } = executorOf();
    const before = executor.freeze();
    for (const one of [entry(1, 'upgrade'), entry(2, 'command')]) executor.run(one);
    const after = executor.freeze();
    executor.run(entry(3, 'command'));
    const seen = [before, after].map(({ pieces }) => {
      executor.restore(pieces);
      return [accounts.query('x'), executor.isUpgraded];
    });
    expect(seen).toEqual([
      [0, false],
      [1, true],
    ]);
  });
});
