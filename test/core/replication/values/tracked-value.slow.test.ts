import { entries, msgpack, state } from '@synod/core';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { decodeCommands, readResults } from '../../../../packages/core/src/replication/log/batch-encoding.js';
import { NEWEST_FORMAT } from '../../../../packages/core/src/replication/log/entry.js';
import { Adopter } from '../../../../packages/core/src/replication/values/adopter.js';
import { SnapshotReader } from '../../../../packages/core/src/replication/values/snapshot.js';
import { TrackedValue } from '../../../../packages/core/src/replication/values/tracked-value.js';
import { unwrapManagedState } from '../../../../packages/core/src/replication/versioned-machine.js';
import { CURRENT } from '../../../support/current-release.js';
import { anyCommand, anyKinds, type Command, dump, execute, initialOf, withoutInstances } from '../../../support/random-programs.js';
import { LogBuilder, ReplicaDriver } from '../../../support/replica-driver.js';
import { byTier, FIRST_SEED } from '../../../support/tier.js';

const SCALE = byTier(1, 4);

/** Plain JavaScript: a command runs on a copy, which replaces the value unless it throws. */
class Model {
  #value: object;

  constructor(initial: object, isEntries: boolean) {
    // Each part of `initial` gets its own objects.
    const own = (part: unknown): unknown => {
      if (Array.isArray(part)) return part.map(own);
      const isRecord = typeof part === 'object' && part !== null && Object.getPrototypeOf(part) === Object.prototype;
      return isRecord ? Object.fromEntries(Object.entries(part).map(([key, inner]) => [key, own(inner)])) : structuredClone(part);
    };
    this.#value = isEntries
      ? new Map(Object.entries(initial).map(([key, part]) => [key, structuredClone(part)]))
      : (own(initial) as object);
  }

  get text(): string {
    return dump(this.#value);
  }

  /** Undefined if it throws. */
  run(command: Command): string | undefined {
    if (command.throws) return undefined;
    const value = this.#value;
    const result = execute(value instanceof Map ? Object.create(facadeOf(value)) : value, command);
    this.#value = structuredClone(value);
    return result;
  }
}

/** Has the methods of `entries()` without being a `Map`. */
const facadeOf = (map: Map<unknown, unknown>): object => ({
  get size() {
    return map.size;
  },
  get: (key: unknown) => map.get(key),
  set: (key: unknown, value: unknown) => map.set(key, value),
  delete: (key: unknown) => map.delete(key),
  [Symbol.iterator]: () => map.entries(),
});

const resultsIn = (bytes: Uint8Array | undefined): unknown[] => {
  const results = readResults(bytes as Uint8Array);
  if ('together' in results) return decodeCommands(results.together).map((one) => msgpack().decode(one));
  return results.outcomes.map(({ ok, bytes }) => (ok ? msgpack().decode(bytes) : undefined));
};

const slot = fc.record({
  commands: fc.array(anyCommand.map(withoutInstances), { minLength: 1, maxLength: 4 }),
  restarts: fc.boolean(),
  /** A read that changes the value, at one replica only. */
  read: fc.option(anyCommand, { freq: 2 }),
});

// Earlier formats changed their strategy at 100 parts, 1,000 entries, 1 MB and 32 MB.
test.each([
  { size: 'a few parts', filler: 0, megabytes: 0, isEntries: false, runs: 120 },
  { size: '150 parts', filler: 150, megabytes: 0, isEntries: false, runs: 15 },
  { size: 'a few entries', filler: 0, megabytes: 0, isEntries: true, runs: 40 },

  { size: '1,200 entries', filler: 1200, megabytes: 0, isEntries: true, runs: 3 },
  { size: '2 MB', filler: 0, megabytes: 2, isEntries: false, runs: 3 },

  { size: '34 MB', filler: 0, megabytes: 34, isEntries: false, runs: 1 },
])(
  'with $size, a restored replica, one that never restarted, and plain JavaScript agree',
  async ({ filler, megabytes, isEntries, runs }) => {
    const ballast = new Array<string>(megabytes).fill('x'.repeat(1024 * 1024));
    const slots = fc.array(slot, { minLength: 4, maxLength: megabytes > 2 ? 4 : 10 });
    const property = fc.property(anyKinds, slots, (kinds, history) => {
      const initial = initialOf(kinds, filler);
      const inner = (value: object): object => (isEntries ? value : (value as { inner: object }).inner);
      const part = state({
        initial: (isEntries ? entries(initial) : { ballast, inner: initial }) as object,
        apply: (value, command: Command) => execute(inner(value), command),
        read: (value, command: Command | null) =>
          command === null ? dump(inner(value)) : execute(inner(value), { ...command, throws: false }),
      });
      const model = new Model(initial, isEntries);
      const log = new LogBuilder(CURRENT);
      const steady = new ReplicaDriver(CURRENT, part);
      let restarting = new ReplicaDriver(CURRENT, part);
      for (const entry of [log.barrier(NEWEST_FORMAT), log.open()]) for (const driver of [steady, restarting]) driver.execute(entry);
      for (const { commands, restarts, read } of history) {
        // The snapshot is read only after the slot has been executed.
        const late = restarts ? restarting.replica.snapshot() : undefined;
        const entry = log.batch(commands);
        // The read fails if it writes.
        if (read !== null) steady.replica.query(msgpack().encode(read));
        if (late !== undefined) {
          restarting.execute(entry);
          restarting = new ReplicaDriver(CURRENT, part);
          restarting.replica.restore(late);
        }
        const expected = commands.map((command) => model.run(command));
        for (const driver of [steady, restarting]) {
          expect(resultsIn(driver.execute(entry).results)).toEqual(expected);
          expect(driver.query(null)).toBe(model.text);
        }
        const [one, other] = [steady, restarting].map(({ machine, replica }) => [
          replica.lastDigest.writes,
          unwrapManagedState(machine)?.digest(),
        ]);
        expect(one?.[0]).toBe(other?.[0]);
        if (megabytes === 0) expect(one?.[1]).toBe(other?.[1]);
      }
    });
    await fc.assert(property, { seed: FIRST_SEED, numRuns: Math.ceil(runs * SCALE), endOnFailure: megabytes > 0 });
  },
);

test('a snapshot has the value of its beginning, whichever commands and rollbacks come between its pieces', async () => {
  const property = fc.property(
    anyKinds,
    fc.array(fc.tuple(anyCommand, fc.boolean()), { minLength: 5, maxLength: 25 }),
    (kinds, history) => {
      const value = new TrackedValue(new Adopter().adopt(initialOf(kinds, 0)), {});
      const textOf = (tracked: TrackedValue): unknown => tracked.read(dump, () => expect.unreachable());
      const snapshots: { readonly text: unknown; readonly pieces: Iterator<Uint8Array>; readonly read: Uint8Array[] }[] = [];
      for (const [command, begins] of history) {
        if (begins) snapshots.push({ text: textOf(value), pieces: value.snapshot(20)[Symbol.iterator](), read: [] });
        for (const { pieces, read } of snapshots) {
          const next = pieces.next();
          if (next.done !== true) read.push(next.value);
        }
        value.begin(1);
        value.run((root) => execute(root as object, { ...command, throws: false }));
        // A read inside the slot, as a wrapper of the machine may make, sees the slot's writes and reverts only its own.
        const before = textOf(value);
        value.read(
          (root) => execute(root as object, { ...command, throws: false }),
          () => {},
        );
        expect(textOf(value)).toBe(before);
        if (command.throws) value.rollback();
        else value.commit();
      }
      for (const { text, pieces, read } of snapshots) {
        const reader = new SnapshotReader();
        for (const piece of [...read, ...{ [Symbol.iterator]: () => pieces }].slice(1)) reader.add(piece);
        expect(textOf(new TrackedValue(reader.finish(), {}))).toBe(text);
      }
    },
  );
  await fc.assert(property, { seed: FIRST_SEED, numRuns: Math.ceil(60 * SCALE) });
});
