import { inspect, isDeepStrictEqual } from 'node:util';
import { SeededRandom } from '@synod/core/simulation';
import { expect, onTestFinished, test } from 'vitest';
import { NEWEST_FORMAT } from '../../../../packages/core/src/replication/log/entry.js';
import { ReadSet } from '../../../../packages/core/src/replication/values/read-set.js';
import { ValueState } from '../../../../packages/core/src/replication/values/value-state.js';
import { seeds } from '../../../support/tier.js';

type Row = { n: number };
const initial = () => ({
  n: 0,
  record: {} as Record<string, Row>,
  map: new Map<string, Row>(),
  set: new Set<string>(),
  list: [] as Row[],
  date: new Date(0),
  bytes: new Uint8Array(4),
});
type Value = ReturnType<typeof initial>;
type Operation = (value: Value) => unknown;

const stateOf = (value = initial()) => Object.assign(new ValueState(value, {}, () => {}), { format: NEWEST_FORMAT });

/** Runs a command in a slot of its own, which is rolled back if the command throws. */
const execute = (state: ValueState<Value>, slot: number, command: Operation): void => {
  const transaction = state.beginSlot(slot);
  try {
    state.runCommand(command);
    transaction?.commit();
  } catch {
    transaction?.rollback();
  }
};

/** Returns a read with its read set. `run` records the set, and `peek` leaves it as it is. */
const watchOf = (state: ValueState<Value>, read: Operation) => {
  const peek = (): string => inspect(state.runQuery(read, String), { depth: 9 });
  const watch = { read, peek, writes: 0, set: new ReadSet(() => watch.writes++), run: (): string => watch.set.record(peek) };
  onTestFinished(() => watch.set.clear());
  return watch;
};

const commandsOf = (random: SeededRandom): readonly Operation[] => {
  const key = (): string => 'abcd'.charAt(random.below(4));
  const row = (): Row => ({ n: random.below(9) });
  return [
    (v) => v.n++,
    (v) => (v.record[key()] = row()),
    (v) => delete v.record[key()],
    (v) => (v.record[key()] as Row).n++,
    (v) => (v.record = { ...v.record }),
    (v) => Object.assign(v.record, { a: row() }),
    (v) => v.map.set(key(), row()),
    (v) => v.map.set(key(), v.record[key()] ?? row()),
    (v) => v.map.delete(key()),
    (v) => (v.map.get(key()) as Row).n++,
    (v) => random.below(4) > 0 || v.map.clear(),
    (v) => {
      const [moved, value] = [key(), row()];
      const old = v.map.get(moved) ?? value;
      if (v.map.delete(moved)) v.map.set(moved, old);
    },
    (v) => v.set.add(key()),
    (v) => v.set.delete(key()),
    (v) => random.below(4) > 0 || v.set.clear(),
    (v) => v.list.push(row()),
    (v) => v.list.push(v.map.get(key()) ?? row()),
    (v) => v.list.unshift(row()),
    (v) => v.list.shift(),
    (v) => v.list.pop(),
    (v) => v.list.reverse(),
    (v) => v.list.sort((a, b) => a.n - b.n),
    (v) => v.list.splice(1, 1, row()),
    (v) => (v.list.length = Math.min(v.list.length, 3)),
    (v) => (v.list[random.below(3)] as Row).n++,
    (v) => v.date.setTime(random.below(9)),
    (v) => v.bytes.fill(random.below(9), random.below(4)),
  ];
};

const READS: readonly Operation[] = [
  (v) => v,
  (v) => v.n,
  (v) => v.record,
  (v) => v.record.a,
  (v) => v.record.b?.n,
  (v) => 'c' in v.record,
  (v) => Object.hasOwn(v.record, 'd'),
  (v) => Object.keys(v.record),
  (v) => JSON.stringify(v.record),
  (v) => ({ ...v.record }),
  (v) => v.record.a === v.map.get('a'),
  (v) => structuredClone(v.map),
  (v) => v.map.get('a'),
  (v) => v.map.has('b'),
  (v) => v.map.size,
  (v) => [...v.map.keys()],
  (v) => [...v.map],
  (v) => new Map(v.map).get('c'),
  (v) => v.set.has('a'),
  (v) => [...v.set],
  (v) => v.set.size,
  (v) => isDeepStrictEqual(v.set, new Set('a')),
  (v) => v.list.length,
  (v) => v.list[0]?.n,
  (v) => v.list.at(-1),
  (v) => v.list.filter(({ n }) => n > 4),
  (v) => v.list.includes(v.map.get('a') as Row),
  (v) => v.list.reduce((sum, { n }) => sum + n, 0),
  (v) => [...v.list].sort((a, b) => b.n - a.n)[0],
  (v) => v.date.getTime(),
  (v) => v.date,
  (v) => v.bytes[1],
  (v) => [...v.bytes],
];

test.each(seeds(1))('random commands change no result without a write to its read set, and affect few others (seed %i)', (seed) => {
  const [random, state] = [new SeededRandom(seed), stateOf()];
  const commands = commandsOf(random);
  const watches = READS.map((read) => watchOf(state, read));
  const results = watches.map(({ run }) => run());
  const [missed, changed] = [new Set<string>(), new Set<Operation>()];
  let skipped = 0;
  const slots = 600;
  for (let slot = 1; slot <= slots; slot++) {
    execute(state, slot, (value) => {
      for (let i = random.below(3); i < 3; i++) commands[random.below(commands.length)]?.(value);
    });
    for (const [i, { read, set, run, peek }] of watches.entries()) {
      const isSkipped = set.isComplete;
      const result = isSkipped ? peek() : run();
      if (result !== results[i]) changed.add(read);
      if (result !== results[i] && isSkipped) missed.add(String(read));
      results[i] = result;
      skipped += Number(isSkipped);
    }
  }
  expect([...missed]).toEqual([]);
  expect(changed.size).toBeGreaterThan(0.9 * READS.length);
  expect(skipped).toBeGreaterThan(0.6 * slots * READS.length);
});

test('a read set reports only the first write to one of its own keys', () => {
  const state = stateOf();
  const watch = watchOf(state, (v) => v.map.get('a'));
  watch.run();
  execute(state, 1, (v) => v.map.set('b', { n: v.n++ }));
  expect(watch.writes).toBe(0);
  for (const slot of [2, 3]) execute(state, slot, (v) => v.map.set('a', { n: slot }));
  expect([watch.writes, watch.set.bytes]).toEqual([1, 0]);
});

test('a read of too many keys, or of a wrapped value, keeps no read set', () => {
  const state = stateOf({ ...initial(), list: Array.from({ length: 300 }, (_, n) => ({ n })) });
  const [scan, lookup] = [watchOf(state, (v) => v.list.filter(({ n }) => n < 0)), watchOf(state, (v) => v.n)];
  scan.run();
  state.isWrapped = true;
  lookup.run();
  for (const { set } of [scan, lookup]) expect([set.isComplete, set.bytes]).toEqual([false, 0]);
});
