import {
  type Entries,
  entries,
  type Group,
  group,
  type LogClient,
  multiPaxos,
  replicated,
  type StateMachinePart,
  state,
} from '@synod/core';
import { epaxos } from '@synod/epaxos';
import { speculativePaxos } from '@synod/speculative-paxos';
import { describe, expect, test } from 'vitest';
import { fastPaxos } from '../../simulator/src/fixed-limit-fast-paxos.js';
import { type Followed, follow } from '../../support/follow.js';
import { keepValueFormat7 } from '../../support/legacy-format.js';
import { VirtualCluster } from '../../support/virtual-cluster.js';

interface Value {
  list: number[];
  kept: unknown;
}

const commands = {
  keep: (value: Value, data: unknown) => (value.kept = data),
  pushAndThrow: (value: Value) => {
    value.list.push(9);
    throw new Error('refused');
  },
  keepFunction: (value: Value) => void (value.kept = { run: () => value.list.push(9) }),
  answerError: () => new Error('no data'),
};
const readers = {
  all: (value: unknown) => value,
  echo: (_: unknown, data: unknown) => data,
  sorted: (value: unknown) => (value as Value).list.sort(),
};

type Call = readonly [name: string, argument?: unknown];
type Calls = Group<LogClient<Call, unknown, Call, unknown>>;

const initial: Value = { list: [2, 1], kept: 0 };
const byName =
  (functions: Readonly<Record<string, (value: Value, argument: unknown) => unknown>>) =>
  (value: Value, [name, argument]: Call) =>
    functions[name]?.(value, argument);

const withReplicated = (protocol: () => unknown) => () =>
  replicated({ protocol: protocol() as never, initial, commands, reads: readers }).group as Calls;

const withSpeculativeState = () =>
  group(
    'value',
    speculativePaxos(state({ initial, apply: byName(commands), read: byName(readers) } as never), {
      confirm: false,
    }),
  ) as unknown as Calls;

const deployed = (part: Calls) => {
  const cluster = new VirtualCluster({ parts: [part] }).startAll();
  const outcome = (call: Followed<unknown>): unknown => {
    cluster.run(500);
    return call.error ?? call.value;
  };
  return {
    cluster,
    submit: (...call: Call) => outcome(follow(cluster.node('a').of(part).submit$(call))),
    query: (...call: Call) => outcome(follow(cluster.node('b').of(part).query$(call))),
  };
};

describe.each([
  ['multiPaxos', withReplicated(multiPaxos)],
  ['fastPaxos', withReplicated(fastPaxos)],
  ['epaxos', withReplicated(() => epaxos(undefined, { confirm: false }))],
  ['speculativePaxos', withSpeculativeState],
])('under %s', (_, groupOf) => {
  test('a value follows the same rules', () => {
    const { submit, query } = deployed(groupOf());
    const data = { byUser: new Map<unknown, unknown>([[{ id: 1 }, new Set(['a', -0])]]), at: new Date(5) };
    expect(submit('keep', data)).toStrictEqual(data);
    expect(query('echo', data)).toStrictEqual(data);
    expect(submit('pushAndThrow')).toMatchObject({ code: 'COMMAND_THREW' });
    expect(submit('keepFunction')).toMatchObject({
      code: 'NOT_PLAIN_DATA',
      message: expect.stringContaining('value.kept.run is a function'),
    });
    expect(submit('keep', new Map([['file', new Blob([])]]))).toMatchObject({ code: 'NOT_PLAIN_DATA' });
    expect(submit('answerError')).toMatchObject({ code: 'NOT_PLAIN_DATA', message: expect.stringContaining('result is an Error') });
    expect(query('sorted')).toMatchObject({ code: 'QUERY_FAILED', message: expect.stringContaining('changes the value') });
    expect(query('all')).toStrictEqual({ list: [2, 1], kept: data });
  });
});

describe.each([
  ['epaxos', (machine: StateMachinePart<unknown, unknown, unknown, unknown>) => epaxos(machine, undefined, { confirm: false })],
  ['speculativePaxos', (machine: StateMachinePart<unknown, unknown, unknown, unknown>) => speculativePaxos(machine, { confirm: false })],
] as const)('under %s, before the upgrade', (_, protocol) => {
  const started = (options: object) => {
    keepValueFormat7();
    return deployed(group('value', protocol(state(options as never))) as unknown as Calls);
  };

  test.each([
    ['without', {}],
    ['with', { undo: () => () => {} }],
  ])('a command that stores a function and a getter takes effect, as in earlier releases, %s undo', (_, undo) => {
    const { submit, query } = started({
      initial,
      apply: (value: Value) => {
        value.kept = {
          run: () => 0,
          get price() {
            return 5;
          },
        };
        return value.list.push(3);
      },
      read: ({ list, kept }: Value) => [list, (kept as { price: number }).price],
      ...undo,
    });
    expect(submit('any')).toBe(3);
    expect(query('any')).toEqual([[2, 1, 3], 5]);
  });

  test('each of the entries gets its own copy of an object', () => {
    const { submit, query } = started({
      initial: entries(),
      apply: (all: Entries<number[]>, [name]: Call) => (name === 'share' ? all.set('b', all.set('a', [])) : all.get('a')?.push(1)),
      read: (all: Entries<number[]>) => [all.get('a'), all.get('b')],
    });
    submit('share');
    submit('push');
    expect(query('any')).toEqual([[1], []]);
  });

  test('replicas accept no argument that an earlier release cannot decode', () => {
    const names = new Map([['ada', 1]]);
    const refused = { code: 'NOT_PLAIN_DATA', message: expect.stringContaining('is a Map (send an object') };
    const current = started({ initial, apply: byName(commands), read: byName(readers) });
    expect(current.submit('keep', names)).toMatchObject(refused);
    expect(current.query('echo', names)).toMatchObject(refused);
  });
});

test('in log format 11, a command that throws does not affect the random numbers of other commands in its slot', () => {
  const numbers = (calls: readonly string[]): unknown[] => {
    const part = replicated({
      initial: entries(),
      commands: {
        draw: (_all, _: undefined, { random }) => random(),
        fail: () => {
          throw new Error('refused');
        },
      },
      reads: {},
      protocol: multiPaxos({ format: 11 }),
    });
    const cluster = new VirtualCluster({ parts: [part] }).startAll();
    const submitted = calls.map((name) => follow(cluster.node('a').of(part.group).submit$([name])));
    cluster.run(2000);
    return submitted.flatMap(({ value }) => value ?? []);
  };
  const expected = numbers(['draw', 'draw', 'draw']);
  expect(new Set(expected).size).toBe(3);
  expect(numbers(['draw', 'fail', 'draw'])).toEqual([expected[0], expected[2]]);
});
