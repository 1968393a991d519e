import { expect, test } from 'vitest';
import { OwnedObject, rawOf } from '../../../../packages/core/src/replication/values/owned-object.js';
import { type Command, DraftedState } from './drafted-state.js';

interface Item {
  n: number;
}

const initial = () => ({
  map: new Map<string, Item | Item[]>([
    ['record', { n: 1 }],
    ['array', [{ n: 1 }]],
  ]),
  record: { a: { n: 1 } } as Record<string, Item>,
  list: [{ n: 1 }],
});
type State = ReturnType<typeof initial>;

/** Returns the value, and the proxy of one of its parts that a read has kept. */
const withPart = (find: Command<State>): [DraftedState<State>, Item] => {
  const value = new DraftedState(initial());
  let part: unknown;
  value.read((state) => void (part = find(state)));
  return [value, part as Item];
};

const isTracked = (part: object): boolean => OwnedObject.existingTracker(rawOf(part) as object) !== undefined;

test.each<[string, Command<State>, Command<State>]>([
  ['replaced in a Map', ({ map }) => map.get('record'), ({ map }) => void map.set('record', { n: 2 })],
  ['deleted from a Map', ({ map }) => map.get('array'), ({ map }) => map.delete('array')],
  ['replaced in a record', ({ record }) => record.a, ({ record }) => (record.a = { n: 2 })],
  ['deleted from a record', ({ record }) => record.a, ({ record }) => delete record.a],
  ['replaced in an array', ({ list }) => list[0], ({ list }) => (list[0] = { n: 2 })],
])('an object that is %s loses its proxy only when that write commits', (_, find, remove) => {
  const [value, part] = withPart(find);
  const { writes } = value.draft(remove);
  value.tentatively((draft) => draft.applyWrites(writes));
  expect(value.read((state) => find(state) === part)).toBe(true);
  value.apply(writes);
  expect(isTracked(part)).toBe(false);
});

test('an object that a command moves keeps its proxy, also after a restore', () => {
  const [value, part] = withPart(({ record }) => record.a);
  value.execute(({ record, list }) => {
    const item = record.a as Item;
    delete record.a;
    list.push(item, item);
  });
  expect(value.read(({ list }) => list[1] === part)).toBe(true);

  value.restore([...value.state.snapshot()]);
  let restored: unknown;
  value.read(({ list }) => void (restored = list[1]));
  value.execute(({ list }) => (list[1] = { n: 2 }));
  expect(value.read(({ list }) => list[2] === restored)).toBe(true);
});

test('a kept proxy of a removed object still reads, and refuses writes', () => {
  const [value, part] = withPart(({ record }) => record.a);
  value.execute(({ record }) => delete record.a);
  const refusal = expect.objectContaining({ message: expect.stringContaining('kept from an earlier call') });
  const outcomes = value.execute(
    () => part.n,
    () => part.n++,
    ({ list }) => list.push(part),
  );
  expect(outcomes).toEqual([1, refusal, refusal]);
});
