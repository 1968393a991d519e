import { deepStrictEqual } from 'node:assert';
import { inspect, isDeepStrictEqual, types } from 'node:util';
import * as fc from 'fast-check';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { MalformedError } from '../../../../packages/core/src/encoding/byte-reader-writer.js';
import { entries } from '../../../../packages/core/src/replication/values/entries.js';
import { SET } from '../../../../packages/core/src/replication/values/native-container-operations.js';
import { ReadSet } from '../../../../packages/core/src/replication/values/read-set.js';
import { anyBuiltInCalls, everyKindOfPart } from '../../../support/random-built-in-calls.js';
import { byTier, FIRST_SEED } from '../../../support/tier.js';
import { type Command, DraftedState, hexOf } from './drafted-state.js';
import { describeData } from './random-commands.js';

type State = ReturnType<typeof everyKindOfPart>;

const INITIAL = new DraftedState(everyKindOfPart()).bytes;

/** Checks that a batch leaves no trace until it is applied, and that it then gives a follower what its commands have seen. */
const replicate = (...commands: Command<State>[]): { outcomes: unknown[]; follower: DraftedState<State> } => {
  const [executor, follower] = [new DraftedState(everyKindOfPart()), new DraftedState(everyKindOfPart())];
  const { writes, outcomes, seen } = executor.tentatively((draft) => ({ ...executor.record(draft, commands), seen: executor.bytes }));
  expect(executor.bytes).toBe(INITIAL);
  for (const replica of [executor, follower]) replica.apply(writes);
  expect([executor.bytes, follower.bytes]).toEqual([seen, seen]);
  return { outcomes, follower };
};

const failure = (text: string) => expect.objectContaining({ message: expect.stringContaining(text) });

const WORKING: [string, Command<State>][] = [
  ['Map.prototype.delete', ({ map }) => Map.prototype.delete.call(map, 'a')],
  ['Map.prototype.keys', ({ map }) => Map.prototype.keys.call(map).forEach((key) => void map.delete(key))],
  ['Map.prototype.forEach', ({ map }) => Map.prototype.forEach.call(map, (item) => void item.n++)],
  ['Map.prototype.get', ({ map }) => Map.prototype.get.call(map, 'a').n++],
  ['Set.prototype.delete', ({ set }) => Set.prototype.has.call(set, 'a') && Set.prototype.delete.call(set, 'a')],
  ['Date.prototype.setTime', ({ date }) => Date.prototype.setTime.call(date, 9)],
  ['Array.prototype.splice', ({ list }) => Array.prototype.splice.call(list, 0, 2, { n: 7 }).length],
  ['Reflect', ({ record }) => [Reflect.set(record, 'c', 1), Reflect.deleteProperty(record, 'a')]],
  ['Object.assign', ({ bytes, record }) => void [Object.assign(bytes, [9]), Object.assign(record, { b: [] })]],
  ['a write through a frozen object', ({ list }) => (Object.freeze(list)[0] as { n: number }).n++],
  ['a DataView over a stored buffer', ({ bytes }) => new DataView(bytes.buffer).setUint8(2, 9)],
  ['a typed array over a stored buffer', ({ buffer }) => void new Uint8Array(buffer).fill(1)],
  ['TextEncoder', ({ bytes }) => new TextEncoder().encodeInto('abc', bytes).written],
  ['a stored date that changes', (state) => (state.other = state.date).setTime(9)],
];

const REFUSED: [string, Command<State>, string][] = [
  ['Map.prototype.set', ({ map }) => void Map.prototype.set.call(map, 'a', 1), 'Call the method on the collection'],
  ['Map.prototype.clear', ({ map }) => Map.prototype.clear.call(map), 'Call the method on the collection'],
  ['Set.prototype.add', ({ set }) => void Set.prototype.add.call(set, 'b'), 'Call the method on the collection'],
  ['transfer', ({ bytes }) => void bytes.buffer.transfer(), 'Transfer a copy'],
  ['a property of a Map', ({ map }) => void Object.assign(map, { a: 1 }), 'not extensible'],
  ['a prototype of a date', ({ date }) => void Object.setPrototypeOf(date, null), 'not extensible'],
];

describe('no write escapes the tracking', () => {
  test.each(WORKING)('%s works as on plain data', (_, command) => {
    const plain = everyKindOfPart();
    const { outcomes, follower } = replicate(command);
    expect(outcomes).toEqual([command(plain)]);
    expect(follower.read(describeData)).toBe(describeData(plain));
  });

  test.each(REFUSED)('%s fails its own command, which has no effect', (_, command, message) => {
    const { outcomes, follower } = replicate(
      (state) => [(state.other = 1), command(state)],
      ({ map, set, bytes }) => map.size + set.size + bytes.length,
    );
    expect(outcomes).toEqual([failure(message), 6]);
    expect(follower.bytes).toBe(INITIAL);
  });

  test.each([...WORKING, ...REFUSED].map(([name, write]) => [name, write] as const))('%s fails a read, and has no effect', (_, write) => {
    const value = new DraftedState(everyKindOfPart());
    expect(() => value.read(write)).toThrow(TypeError);
    expect(value.bytes).toBe(INITIAL);
  });

  test('parts that a command or a read has kept cannot change the value later', () => {
    const value = new DraftedState(everyKindOfPart());
    const kept: State[] = [];
    const keep = (state: State): void => void kept.push(state, { ...state });
    value.execute(keep);
    value.read(keep);
    for (const { map, set, date, bytes } of kept) {
      Map.prototype.set.call(map, 'a', 1);
      Set.prototype.clear.call(set);
      Date.prototype.setTime.call(date, 1);
      bytes.fill(0);
    }
    expect(value.bytes).toBe(INITIAL);
    expect(value.execute(({ map, set, date }) => [map.size, set.size, date.getTime()])).toEqual([[1, 2, 5]]);
  });

  test.each<[string, (state: State, kept: State) => unknown]>([
    ['changes', (_, kept) => kept.map.set('b', 1)],
    ['changes a child of', (_, kept) => kept.record.a.n++],
    ['changes a date as', (_, kept) => kept.date.setTime(1)],
    ['stores', (state, kept) => (state.other = kept.record)],
    ['stores a new object with', (state, kept) => (state.other = [kept.record])],
    ['inserts', (state, kept) => state.list.unshift(1, kept.record.a)],
    ['uses as a key', (state, kept) => state.set.add(kept.list)],
  ])('a command that %s a part from an earlier batch is refused', (_, use) => {
    const value = new DraftedState(everyKindOfPart());
    let kept: State;
    value.execute((state) => void (kept = { ...state }));
    expect(value.execute((state) => use(state, kept))).toEqual([failure('kept from an earlier call')]);
    expect(value.bytes).toBe(INITIAL);
  });

  test('a date from an earlier batch is stored as a copy', () => {
    const value = new DraftedState(everyKindOfPart());
    let kept: Date;
    value.execute(({ date }) => void (kept = date));
    value.execute((state) => [(state.other = kept), state.date.setTime(6)]);
    expect(value.read(({ date, other }) => [date, other])).toStrictEqual([new Date(6), new Date(5)]);
  });

  test('a stack overflow within a write leaves no trace', () => {
    const writes: Command<State>[] = [
      ({ list }) => list.unshift(list.pop() as number),
      ({ list }) => list.push(...list.splice(1)),
      ({ map }) => map.set(map.delete('a'), 1).set('a', 2),
      ({ set }) => set.add(1).clear(),
      ({ record }) => Object.assign(record, { c: Reflect.deleteProperty(record, 'b'), b: 1 }),
    ];
    const overflow = (write: Command<State>) => (state: State) => {
      // The write is repeated with a little more free stack each time, until it succeeds.
      const descend = (): void => {
        try {
          descend();
        } catch {
          write(state);
        }
      };
      descend();
      throw new Error('undone');
    };
    expect(replicate(...writes.map(overflow)).follower.bytes).toBe(INITIAL);
  });

  test('a sparse array with a property is refused', () => {
    const { outcomes } = replicate((state) => (state.other = Object.assign(new Array(1), { name: {} })));
    expect(outcomes).toEqual([failure('has the key name')]);
  });

  test('an object from a command that was undone is refused', () => {
    let kept: unknown;
    const { outcomes } = replicate(
      (state) => {
        kept = state.list.shift();
        throw new Error('undone');
      },
      (state) => (state.other = kept),
    );
    expect(outcomes[1]).toEqual(failure('kept from an earlier call'));
  });

  test('a getter of a result that writes fails its command', () => {
    const { outcomes, follower } = replicate((state) =>
      Object.defineProperty({}, 'a', { enumerable: true, get: () => (state.other = {}) }),
    );
    expect(outcomes).toEqual([failure('a getter changed')]);
    expect(follower.bytes).toBe(INITIAL);
  });

  test('whatever commands do with built-in functions, a follower gets what they have seen', async () => {
    const property = fc.property(fc.array(anyBuiltInCalls, { minLength: 1, maxLength: 3 }), (commands) => void replicate(...commands));
    await fc.assert(property, { seed: FIRST_SEED, numRuns: byTier(200, 20_000) });
  });
});

test('parts look like ordinary objects to other code', () => {
  const describeParts = (state: State) => {
    state.map.set('b', 1).delete('a');
    state.date.setTime(7);
    state.bytes[0] = 9;
    const { map, set, date, bytes } = state;
    deepStrictEqual([map, date, bytes], [new Map([['b', 1]]), new Date(7), Uint8Array.of(9, 2, 3)]);
    return [
      [map instanceof Map, types.isMap(map), types.isSet(set), types.isDate(date), date === state.date, map === state.map],
      [describeData(structuredClone(state)), JSON.stringify(state), inspect([map, date, bytes])],
      [new Map(map), [...set], Object.fromEntries(map), new Set(['z']).union(set).size],
      [isDeepStrictEqual(map, new Map([['b', 1]])), isDeepStrictEqual(set, new Set(['a', {}]))],
    ];
  };
  expect(replicate(describeParts).outcomes).toEqual([describeParts(everyKindOfPart())]);
});

test('a push beyond the max length of an array fails its own command', () => {
  const { outcomes } = replicate(
    ({ list }) => (list[2 ** 32 - 2] = 1),
    ({ list }) => list.push(2),
  );
  expect(outcomes).toEqual([1, failure('Invalid array length')]);
});

test('the writes of entries() apply', () => {
  const create = () => new DraftedState(entries({ a: { n: 1 }, b: { n: 2 } }));
  const follower = create();
  follower.apply(create().draft((all) => [(all.get('b') as { n: number }).n++, all.delete('a'), all.set('a', { n: 0 })]).writes);
  expect(follower.read((all) => JSON.stringify([...all]))).toBe('[["b",{"n":3}],["a",{"n":0}]]');
});

test('a wrapper may restore a snapshot in the middle of a batch', () => {
  const [executor, follower] = [new DraftedState({ list: [1] }), new DraftedState({ list: [1] })];
  const chunks = [...new DraftedState({ list: [5] }).state.snapshot()];
  const writes = executor.tentatively((draft) =>
    draft.record(() => {
      executor.state.runCommand(({ list }) => list.push(2));
      executor.restore(chunks);
      executor.state.runCommand(({ list }) => list.push(6));
    }, 1000),
  );
  follower.apply(writes as Uint8Array);
  expect([executor.state.value, follower.state.value]).toEqual([{ list: [1] }, { list: [5, 6] }]);
});

describe('the size of the writes', () => {
  const sizeOf = <Value>(initial: Value, ...commands: Command<Value>[]): number =>
    new DraftedState(initial).draft(...commands).writes.length;

  test('is zero without a change', () => {
    expect(sizeOf(everyKindOfPart(), describeData, (state) => state.date.setTime(5))).toBe(0);
  });

  test('does not include overwritten values', () => {
    const overwrite: Command<{ a: number; b: object }> = (state) => [state.a++, (state.b = { text: 'x'.repeat(100) })];
    expect(sizeOf({ a: 0, b: {} }, ...new Array(50).fill(overwrite))).toBe(sizeOf({ a: 0, b: {} }, overwrite));
  });

  test('covers only the changed bytes of a typed array', () => {
    expect(sizeOf(new Uint8Array(100_000), (bytes) => [bytes[1]!++, bytes[99_998]!++])).toBeLessThan(20);
  });

  test('is limited exactly, and the encoder stops at the limit', () => {
    const value = new DraftedState({ list: [] as string[] });
    const record = (count: number, text: string, maxBytes: number) =>
      value.tentatively((draft) =>
        draft.record(() => value.state.runCommand((state) => void (state.list = new Array(count).fill(text))), maxBytes),
      );
    const size = record(3, 'abc', 1000)?.length as number;
    expect([record(3, 'abc', size)?.length, record(3, 'abc', size - 1)]).toEqual([size, undefined]);
    expect(record(10_000, 'x'.repeat(10_000_000), 25_000_000)).toBeUndefined();
  });
});

test('a follower gets the writes of commands whose errors a wrapper has caught', async () => {
  const property = fc.property(fc.array(anyBuiltInCalls, { minLength: 1, maxLength: 3 }), (commands) => {
    const [executor, follower] = [new DraftedState(everyKindOfPart()), new DraftedState(everyKindOfPart())];
    const seen = executor.tentatively((draft) => {
      const run = (command: Command<State>): void => {
        draft.savepoint();
        try {
          executor.state.runCommand(command);
        } catch {}
      };
      follower.apply(draft.record(() => commands.forEach(run), 10_000) as Uint8Array);
      return executor.bytes;
    });
    expect([executor.bytes, follower.bytes]).toEqual([INITIAL, seen]);
  });
  await fc.assert(property, { seed: FIRST_SEED, numRuns: byTier(200, 20_000) });
});

test('a value with the object ids of log format 11 has the same snapshot after drafts, whether or not it was restored', () => {
  const [replayed, restored] = [new DraftedState(everyKindOfPart()), new DraftedState(everyKindOfPart())];
  const slot = replayed.state.beginSlot(1);
  replayed.state.runCommand(({ map, set, date }) => void map.set(date, set));
  slot?.commit();
  restored.restore(replayed.state.snapshot());
  const { writes } = replayed.draft(({ map, date }) => void (map.get(date) as Set<unknown>).add([date.setTime(1)]));
  for (const replica of [replayed, restored]) replica.apply(writes);
  expect(hexOf(restored.state.snapshot())).toBe(hexOf(replayed.state.snapshot()));
  expect(restored.read(({ set }) => [...set].at(-1))).toEqual([1]);
});

test('drafting and applying the eviction of object keys visits as many entries at ten times the size', () => {
  const visitsAt = (size: number): number => {
    const value = new DraftedState(new Set(Array.from({ length: size }, () => ({}))));
    const { entries: entriesOf } = SET;
    let visits = 0;
    using _entries = vi.spyOn(SET, 'entries').mockImplementation((raw) => Iterator.from(entriesOf(raw)).filter(() => ++visits));
    using keys = vi.spyOn(SET, 'keys');
    value.execute(...new Array<Command<Set<object>>>(20).fill((set) => set.add({}).delete(set.values().next().value as object)));
    expect(keys).not.toHaveBeenCalled();
    return visits;
  };
  expect(visitsAt(1000)).toBe(visitsAt(100));
});

test('writes for another value are refused', () => {
  const { writes } = new DraftedState({ part: { n: 1 } }).draft(({ part }) => part.n++);
  for (const other of [{}, { part: 1 }, { part: new Date(0) }])
    expect(() => new DraftedState(other).tentatively((draft) => draft.applyWrites(writes))).toThrow(MalformedError);
});

test.each(WORKING)('a watch learns of %s when its writes commit, and not before', (_, command) => {
  const value = new DraftedState(everyKindOfPart());
  let notifications = 0;
  const readSet = new ReadSet(() => notifications++);
  onTestFinished(() => readSet.clear());
  readSet.record(() => value.read(describeData));
  const { writes } = value.draft(command);
  value.tentatively((draft) => draft.applyWrites(writes));
  expect(notifications).toBe(0);
  value.apply(writes);
  expect(notifications).toBe(1);
});

test('the encoding of log format 12 stays as it is', () => {
  const { writes } = new DraftedState(everyKindOfPart()).draft((state) => {
    state.record.a.n = -300;
    (state.list as unknown[]).splice(0, 2, state.record, 0.5, 'ü', 2n);
    state.list.length = 1;
    for (const member of state.set) if (typeof member === 'object') state.set.delete(member);
    state.map.clear();
    state.date.setTime(1);
    state.bytes[1] = 7;
    state.other = new Map<unknown, unknown>([[{ n: null }, [new Date(2), Int16Array.of(3), '\ud800']]]);
  });
  expect(writes.toHex()).toMatchInlineSnapshot(
    `"01000007067265636f726401010007016104010007016e05ac0201000007046c697374090100020401200a02040121063fe00000000000000401220702c3bc04012309013207010101000007037365740201030105030a0101000007036d617006010100000704646174650100000705627974657304000007056f7468657214010a053ff00000000000000b03010107001001120303010b40000000000000000c00070a496e74313641727261790203000802d800"`,
  );
});
