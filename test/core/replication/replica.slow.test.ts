import { inspect, isDeepStrictEqual } from 'node:util';
import { msgpack, type StateMachine } from '@synod/core';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { encodeCommands } from '../../../packages/core/src/replication/log/batch-encoding.js';
import { barrierEntry, type Entry, EntryType, emptyEntry, NEWEST_FORMAT } from '../../../packages/core/src/replication/log/entry.js';
import { Replica } from '../../../packages/core/src/replication/replica.js';
import { valueMachine } from '../../../packages/core/src/replication/values/value-machine.js';
import { byTier, FIRST_SEED } from '../../support/tier.js';

/** A random operation on the slots of an array, modelled on typical user code. */
type Act =
  /** Stores one of the constants of the program. */
  | readonly ['constant', to: number, which: number]
  | readonly ['make', to: number, what: unknown]
  | readonly ['same', to: number, from: number]
  | readonly ['within', to: number, from: number]
  | readonly ['change', at: number]
  | readonly ['delete', at: number]
  | readonly ['give back', at: number]
  | readonly ['are one', a: number, b: number]
  | readonly ['is constant', at: number, which: number]
  | readonly ['is of class', at: number];

class Point {
  constructor(
    readonly x: number,
    public label: string | undefined,
  ) {}
}

class Money {
  constructor(private readonly cents: number) {}
  toJSON(): string {
    return `${this.cents} cents`;
  }
}

/**
 * Creates one run of a program. Its constants are new objects in each run, and are frozen, because changing them would keep state
 * outside the value.
 */
const program = (filler: unknown) => {
  const constants = [
    Object.freeze({ name: 'gold', discount: 10 }),
    Object.freeze([1, Object.freeze({ deep: true })]),
    Object.freeze(new Point(1, undefined)),
    Object.freeze(new Money(5)),
    Object.freeze({ plain: Object.freeze({ x: -0 }) }),
    Object.freeze('text'.match(/(?<first>t)/)),
    Object.freeze(() => 1),
    Symbol('x'),
    Object.freeze(Promise.resolve(1)),
  ];
  const act = (state: unknown[], [what, at, other]: Act): unknown => {
    const found = state[at] as { [key: string]: unknown };
    switch (what) {
      case 'constant':
        state[at] = constants[other];
        return at;
      case 'make':
        state[at] = other;
        return at;
      case 'same':
        state[at] = state[other];
        return at;
      case 'within':
        if (found instanceof Map) found.set(state[other], at);
        else if (found instanceof Set) found.add(state[other]);
        // A property of bytes is no data.
        else if (!ArrayBuffer.isView(found)) found.part = state[other];
        return at;
      case 'change':
        return changed(state, at);
      case 'delete':
        delete state[at];
        return state.length;
      case 'give back':
        return state[at];
      case 'are one':
        return state[at] === state[other];
      case 'is constant':
        return state[at] === constants[other];
      case 'is of class':
        return state[at] instanceof Point || Object.isFrozen(state[at]);
    }
  };
  return valueMachine(
    {
      initial: [{ count: 0 }, new Map(), 'x', 0, 0, 0, filler] as unknown[],
      apply: (state, acts: readonly Act[]) => acts.map((each) => act(state, each)).at(-1),
      query: (state) => state,
    },
    () => {},
  );
};

const changed = (state: unknown[], at: number): unknown => {
  const found = state[at];
  if (typeof found === 'number') return (state[at] = found + 1);
  if (typeof found === 'string') return (state[at] = `${found}\ud83d\ude00`.slice(0, -1));
  if (Array.isArray(found)) return found.push(found.length);
  if (found instanceof Date) return found.setTime(found.getTime() + 1);
  if (found instanceof Map) return found.set(found.size, found).size;
  if (found instanceof Set) return found.add(found.size).size;
  if (found instanceof Uint8Array) return (found[0] = (found[0] ?? 0) + 1);
  // As a `Buffer` it would be other text.
  if (typeof found === 'object' && found !== null) return ((found as { count?: number }).count = String(found).length);
  return typeof found;
};

const place = fc.nat(5);
const act: fc.Arbitrary<Act> = fc.oneof(
  fc.tuple(fc.constant('constant' as const), place, fc.nat(8)),
  fc.tuple(
    fc.constant('make' as const),
    place,
    fc.anything({ withDate: true, withTypedArray: true, stringUnit: 'binary', maxDepth: 2, maxKeys: 3 }),
  ),
  // Large enough to trigger a copy of the state.
  fc.tuple(fc.constant('make' as const), place, fc.constant('long'.repeat(20_000))),
  fc.tuple(fc.constantFrom('same' as const, 'within' as const, 'are one' as const), place, place),
  fc.tuple(fc.constantFrom('change' as const, 'delete' as const, 'give back' as const, 'is of class' as const), place),
  fc.tuple(fc.constant('is constant' as const), place, fc.nat(8)),
);
const slots = fc.array(fc.array(fc.array(act, { minLength: 1, maxLength: 3 }), { minLength: 1, maxLength: 3 }), { maxLength: 12 });

const BALLOT = '1.a';
const CODECS = { command: msgpack(), result: msgpack(), query: msgpack(), answer: msgpack() };
const replica = (machine: StateMachine): Replica => new Replica(machine, CODECS);

/** Returns the outcome of a slot, and the commands that threw. */
const execute = (to: Replica, entry: Entry): unknown => {
  const outcome = to.execute(entry);
  if (outcome?.outcome !== 'threw') return outcome;
  return [outcome.threw.map(({ command }) => command), to.execute(entry, new Set(outcome.threw.map(({ command }) => command)))];
};

test.each<[string, unknown]>([
  ['', undefined],
  [', with a value too large to normalize after each slot', Array.from({ length: 200 }, (_, i) => i)],
])('a replica that restarts between any two slots behaves like one that never restarts%s', async (_, filler) => {
  await fc.assert(
    fc.property(slots, fc.iterator(fc.boolean(), { minLength: Infinity }), (batches, restarts) => {
      const machines = [program(filler), program(filler)];
      const [always, again] = machines.map((machine) => replica(machine as StateMachine)) as [Replica, Replica];
      let now = again;
      const log: Entry[] = [
        barrierEntry(0, BALLOT, NEWEST_FORMAT),
        { ...emptyEntry(EntryType.Noop, 0), type: EntryType.Open, payload: new Uint8Array(16), firstBallot: BALLOT },
        ...batches.map((commands, i) => ({
          ...emptyEntry(EntryType.Noop, 0),
          type: EntryType.Batch,
          session: 1,
          seq: i + 1,
          floor: 1,
          payload: encodeCommands(commands.map((command) => msgpack().encode(command))),
          firstBallot: BALLOT,
        })),
      ];
      for (const entry of log) {
        const [actual, expected] = [execute(now, entry), execute(always, entry)];
        // `toEqual` is slow on large byte arrays, so it only runs to explain a difference.
        if (!isDeepStrictEqual(actual, expected)) expect(actual).toEqual(expected);
        expect(inspect(machines[1]?.query(undefined), SHOWN)).toBe(inspect(machines[0]?.query(undefined), SHOWN));
        if (restarts.next().value !== true) continue;
        machines[1] = program(filler);
        const next = replica(machines[1] as StateMachine);
        next.restore([...now.snapshot()].map((piece) => piece.slice()));
        now = next;
      }
    }),
    { numRuns: byTier(100, 400), seed: FIRST_SEED },
  );
});

const SHOWN = { depth: 9, showHidden: false };
