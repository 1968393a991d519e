import { check } from '../assertions.js';
import { bytesOf, pseudoRandomBytes } from '../test-bytes.js';
import type { StorageCases, StorageFixture } from './storage-fixture.js';
import { record, type StorageIncarnation } from './storage-incarnation.js';

const MEGABYTE = 1 << 20;

const fill = async (incarnation: StorageIncarnation, name: string): Promise<void> => {
  for (let i = 0; i < 5; i++) await incarnation.append(record('g/acceptor', `${name} ${i}`), record('g/learner', `${name} ${i}`));
};

export const checkpointCases = (storageCases: StorageCases): void => {
  storageCases.addTest('replaces the records that a checkpoint covers, and no others', async (fixture) => {
    let incarnation = await fixture.open();
    await fill(incarnation, 'first');
    await incarnation.checkpoint('g/acceptor', 7, 'the state below 7, ', 'in two pieces');
    incarnation = await fixture.reopen();
    const found = [...(incarnation.recovered.roles.get('g/acceptor')?.records ?? [])].length;
    check(found === 1, `of five records, four below position 7, a checkpoint that covers 7 leaves one; ${found} are found`);
    await fill(incarnation, 'second');
    await fixture.reopen();
  });

  storageCases.addTest('recovers the newest checkpoint of each role', async (fixture) => {
    let incarnation = await fixture.open();
    for (const round of ['first', 'second', 'third']) {
      await fill(incarnation, round);
      await incarnation.checkpoint('g/acceptor', incarnation.model.position, `acceptor, ${round}`);
      await incarnation.checkpoint('g/learner', incarnation.model.position - 3, `learner, ${round}`);
      incarnation = await fixture.reopen();
    }
    await incarnation.checkpoint('h/acceptor', 0, 'of a role without records, covering nothing');
    await fixture.reopen();
  });

  storageCases.addTest('continues positions after checkpoints have replaced all records', async (fixture) => {
    for (let round = 0; round < 2; round++) {
      const incarnation = await fixture.reopen();
      await fill(incarnation, `round ${round}`);
      await incarnation.checkpoint('g/learner', incarnation.model.position, `learner, round ${round}`);
      // The checkpoint that is written last does not cover the most.
      await incarnation.checkpoint('g/acceptor', incarnation.model.position - 1, `acceptor, round ${round}`);
    }
    await fixture.reopen();
  });

  storageCases.addTest('returns a checkpoint in the chunks in which it was written', async (fixture) => {
    const incarnation = await fixture.open();
    await fill(incarnation, 'records');
    await incarnation.checkpoint('g/learner', 10, ...Array.from({ length: 1_024 }, (_, i) => pseudoRandomBytes(1 + (i % 300), i)));
    await incarnation.checkpoint('g/acceptor', 10, ...Array.from({ length: 20 }, (_, i) => pseudoRandomBytes(200_000, i)), 'the last');
    await fixture.reopen();
  });

  storageCases.addTest('keeps no chunk of a longer checkpoint that a shorter one replaces', async (fixture) => {
    for (const counts of [[6, 3], [1]]) {
      const incarnation = await fixture.reopen();
      await fill(incarnation, 'before');
      for (const count of counts) {
        const chunks = Array.from({ length: count }, (_, i) => pseudoRandomBytes(100 * count, i));
        await incarnation.checkpoint('g/acceptor', incarnation.model.position, ...chunks);
      }
    }
    await fixture.reopen();
  });

  storageCases.addTest('accepts a checkpoint without chunks', async (fixture) => {
    const incarnation = await fixture.open();
    await fill(incarnation, 'before');
    await incarnation.checkpoint('g/acceptor', 10);
    await incarnation.checkpoint('g/learner', 4, 'replaced by an empty one');
    await incarnation.checkpoint('g/learner', 10);
    await incarnation.append(record('g/acceptor', 'after'));
    await fixture.reopen();
  });

  storageCases.addTest('appends while a checkpoint is being written, and writes checkpoints of two roles concurrently', async (fixture) => {
    const incarnation = await fixture.open();
    await fill(incarnation, 'before');
    const large = Array.from({ length: 64 }, (_, i) => pseudoRandomBytes(32_768, i));
    const written = Promise.all([incarnation.checkpoint('g/acceptor', 10, ...large), incarnation.checkpoint('g/learner', 8, ...large)]);
    // Prevents an unhandled rejection. The `await` below reports the failure.
    written.catch(() => {});
    for (let i = 0; i < 20; i++) await incarnation.append(record('g/acceptor', `beside ${i}`), record('g/learner', `beside ${i}`));
    await written;
    await fixture.reopen();
  });

  storageCases.addTest(
    'keeps the older checkpoint when reading the state of the next fails, and acknowledges nothing more',
    async (fixture) => {
      const incarnation = await fixture.open();
      await fill(incarnation, 'before');
      await incarnation.checkpoint('g/acceptor', 6, 'the older');
      const broken = function* (): Generator<Uint8Array> {
        yield bytesOf('the beginning of the newer');
        throw new Error('no state');
      };
      await fixture.waiter.failure('checkpoint fails if its state throws', () =>
        incarnation.storage.checkpoint('g/acceptor', 10, broken()),
      );
      await incarnation.expectAllRefused('after an error of checkpoint');
      await fixture.reopen();
    },
  );

  if (!storageCases.subject.capabilities.durable) return;

  storageCases.addTest('reclaims the space of records that checkpoints replaced', async (fixture) => {
    const incarnation = await fixture.open();
    const rounds = 32;
    for (let i = 0; i < rounds; i++) {
      await incarnation.append(record('g/acceptor', pseudoRandomBytes(MEGABYTE, i)));
      await incarnation.checkpoint('g/acceptor', incarnation.model.position, `all of round ${i}`);
    }
    await checkReclaimsHalf(fixture, rounds, 'records that checkpoints replaced');
  });

  storageCases.addTest('reclaims the space of older checkpoints', async (fixture) => {
    const incarnation = await fixture.open();
    await incarnation.append(record('g/acceptor', 'one'));
    const rounds = 12;
    for (let i = 0; i < rounds; i++) await incarnation.checkpoint('g/acceptor', 1, pseudoRandomBytes(MEGABYTE, i));
    await checkReclaimsHalf(fixture, rounds, 'checkpoints that a newer one replaced');
  });
};

/** Checks that the storage reclaims more than half of `written` MiB of obsolete data. */
const checkReclaimsHalf = async (fixture: StorageFixture, written: number, what: string): Promise<void> => {
  const { place } = fixture;
  if (place.size === undefined) throw new Error('the subject is durable, but its `place` has no `size`');
  let size = Number.POSITIVE_INFINITY;
  const measure = (): void => void place.size?.().then((bytes) => (size = bytes));
  await fixture.waiter.until(
    `the space of ${what} must be reclaimed: less than half of ${written} MiB may remain`,
    () => size < (written / 2) * MEGABYTE,
    measure,
    () => `${size} bytes are left`,
  );
  await fixture.reopen();
};
