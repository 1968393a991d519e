import { entries, type Group, group, type LogClient, multiPaxos, replicated, state } from '@synod/core';
import { epaxos } from '@synod/epaxos';
import { fastPaxos } from '@synod/fast-paxos';
import { speculativePaxos } from '@synod/speculative-paxos';
import { describe, expect, test } from 'vitest';
import { Cluster, type Followed, follow } from './cluster.js';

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

const withReplicated = (protocol: () => unknown) => (isOlder: boolean) =>
  replicated({ protocol: protocol() as never, initial, commands, [isOlder ? 'queries' : 'reads']: readers }).group as Calls;

/** This protocol takes its state machine as an argument, so `replicated` cannot use it. */
const withSpeculativePaxos = (isOlder: boolean) =>
  group(
    'value',
    speculativePaxos(state({ initial, apply: byName(commands), [isOlder ? 'query' : 'read']: byName(readers) } as never)),
  ) as unknown as Calls;

const deployed = (part: Calls) => {
  const cluster = new Cluster();
  for (const self of ['a', 'b', 'c']) cluster.add(self, part);
  cluster.run(2000);
  const outcome = (call: Followed<unknown>): unknown => {
    cluster.run(500);
    return call.error ?? call.value;
  };
  return {
    submit: (...call: Call) => outcome(follow(cluster.node('a').of(part).submit$(call))),
    query: (...call: Call) => outcome(follow(cluster.node('b').of(part).query$(call))),
  };
};

describe.each([
  ['multiPaxos', withReplicated(multiPaxos)],
  ['fastPaxos', withReplicated(fastPaxos)],
  ['epaxos', withReplicated(epaxos)],
  ['speculativePaxos', withSpeculativePaxos],
])('under %s', (_, groupOf) => {
  test.each(['reads', 'queries'])('a value with "%s" follows the same rules', (kind) => {
    const { submit, query } = deployed(groupOf(kind === 'queries'));
    const data = { byUser: new Map<unknown, unknown>([[{ id: 1 }, new Set(['a', -0])]]), at: new Date(5) };
    expect(submit('keep', data)).toStrictEqual(data);
    expect(query('echo', data)).toStrictEqual(data);
    expect(submit('pushAndThrow')).toMatchObject({ code: 'COMMAND_THREW' });
    expect(submit('keepFunction')).toMatchObject({
      code: 'NOT_PLAIN_DATA',
      message: expect.stringContaining('value.kept.run is a function'),
    });
    expect(submit('keep', new Map([['file', new Blob([])]]))).toMatchObject({ code: 'NOT_PLAIN_DATA' });
    expect(submit('answerError')).toMatchObject({ code: 'RESULT_TOO_LARGE', message: expect.stringContaining('answer is an Error') });
    expect(query('sorted')).toMatchObject({ code: 'QUERY_FAILED', message: expect.stringContaining('changes the value') });
    expect(query('all')).toStrictEqual({ list: [2, 1], kept: data });
  });
});

test('a command that throws changes the random numbers of the others in its slot no more than one that was never sent', () => {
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
    });
    const cluster = new Cluster();
    for (const self of ['a', 'b', 'c']) cluster.add(self, part);
    cluster.run(2000);
    const begun = calls.map((name) => follow(cluster.node('a').of(part.group).submit$([name])));
    cluster.run(2000);
    return begun.flatMap(({ value }) => value ?? []);
  };
  const expected = numbers(['draw', 'draw']);
  expect(new Set(expected).size).toBe(2);
  expect(numbers(['draw', 'fail', 'draw'])).toEqual(expected);
});
