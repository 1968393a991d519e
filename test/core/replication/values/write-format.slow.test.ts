import { SeededRandom } from '@synod/core/simulation';
import { expect, test } from 'vitest';
import { MalformedError } from '../../../../packages/core/src/encoding/byte-reader-writer.js';
import { seeds } from '../../../support/tier.js';
import { DraftedState, hexOf } from './drafted-state.js';
import { describeData, randomInitial, runRandomCommand } from './random-commands.js';

const PLANNED = new RangeError('planned');

/** A command is a seed. One in eight throws after its writes. */
const throwsAfter = (seed: number): boolean => seed % 8 === 0;

const commandOf = (seed: number) => (root: object) => {
  const result = runRandomCommand(seed, root);
  if (throwsAfter(seed)) throw PLANNED;
  return result;
};

const batchOf = (random: SeededRandom): number[] => Array.from({ length: 1 + random.below(4) }, () => random.below(2 ** 31));

const create = () => new DraftedState<object>(randomInitial());

test.each(seeds(30, 600))('applied writes equal direct execution in plain JavaScript (seed %i)', (seed) => {
  const random = new SeededRandom(seed);
  const [plain, executor, follower, restored] = [randomInitial(), create(), create(), create()];
  let pending: { commands: number[]; writes: Uint8Array; outcomes: unknown[] }[] = [];
  for (let round = 0; round < 20; round++) {
    const before = executor.bytes;
    const open = [executor, follower].map(({ state }) => (random.below(4) === 0 ? state.contents() : undefined));
    executor.tentatively((draft) => {
      for (const { writes } of pending) draft.applyWrites(writes);
      for (let batches = 1 + random.below(2); batches > 0; batches--) {
        const commands = batchOf(random);
        pending.push({ commands, ...executor.record(draft, commands.map(commandOf)) });
      }
    });
    expect(executor.bytes).toBe(before);
    // A change of leader discards the drafts.
    if (random.below(10) === 0) pending = [];
    for (const { commands, writes, outcomes } of pending.splice(0, random.below(pending.length + 1))) {
      expect(outcomes).toEqual(commands.map((command) => (throwsAfter(command) ? PLANNED : runRandomCommand(command, plain))));
      if (random.below(3) === 0) restored.restore(executor.state.snapshot());
      expect(restored.draft(...commands.map(commandOf)).outcomes).toEqual(outcomes);
      for (const replica of [executor, follower, restored]) replica.apply(writes);
      expect(follower.read(describeData)).toBe(describeData(plain));
      expect([executor.bytes, restored.bytes]).toEqual([follower.bytes, follower.bytes]);
    }
    for (const snapshot of open) if (snapshot !== undefined) expect(hexOf(snapshot)).toBe(before);
  }
});

test.each(seeds(10, 200))('damaged writes apply or throw MalformedError, and a rollback leaves no trace of them (seed %i)', (seed) => {
  const random = new SeededRandom(seed);
  const replica = create();
  let refused = 0;
  for (let round = 0; round < 10; round++) {
    const { writes } = replica.draft(...batchOf(random).map(commandOf));
    const before = replica.bytes;
    for (let attempt = 0; attempt < 40 && writes.length > 0; attempt++) {
      const isTruncated = attempt % 8 === 0;
      const damaged = writes.slice(0, isTruncated ? 1 + random.below(writes.length - 1) : undefined);
      if (!isTruncated) damaged[random.below(damaged.length)] = random.below(attempt % 2 === 0 ? 24 : 256);
      const error = replica.tentatively((draft) => {
        try {
          draft.applyWrites(damaged);
        } catch (thrown) {
          return thrown;
        }
        return void replica.bytes;
      });
      if (isTruncated || error !== undefined) expect(error).toBeInstanceOf(MalformedError);
      if (error !== undefined) refused++;
      expect(replica.bytes).toBe(before);
    }
    replica.apply(writes);
  }
  expect(refused).toBeGreaterThan(0);
});
