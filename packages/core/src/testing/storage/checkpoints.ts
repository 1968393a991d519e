import { bytesOf, pseudoRandomBytes } from '../bytes.js';
import { check } from '../check.js';
import type { StorageCases, StorageFixture } from './storage-fixture.js';
import { record, type StorageIncarnation } from './storage-incarnation.js';

const MEGABYTE = 1 << 20;

const fill = async (life: StorageIncarnation, name: string): Promise<void> => {
  for (let i = 0; i < 5; i++) await life.append(record('g/acceptor', `${name} ${i}`), record('g/learner', `${name} ${i}`));
};

/** Registers the storage conformance tests for checkpoints. */
export const checkpointCases = (storageCases: StorageCases): void => {
  storageCases.rule('replaces the records that a checkpoint covers, and no others', async (trial) => {
    let life = await trial.open();
    await fill(life, 'first');
    await life.checkpoint('g/acceptor', 7, 'the state below 7, ', 'in two pieces');
    life = await trial.reopen();
    const found = [...(life.recovered.roles.get('g/acceptor')?.records ?? [])].length;
    check(found === 1, `of five records, four below position 7, a checkpoint that covers 7 leaves one; ${found} are found`);
    await fill(life, 'second');
    await trial.reopen();
  });

  storageCases.rule('finds the newest of several checkpoints of a role, and each role its own', async (trial) => {
    let life = await trial.open();
    for (const round of ['first', 'second', 'third']) {
      await fill(life, round);
      await life.checkpoint('g/acceptor', life.model.position, `acceptor, ${round}`);
      await life.checkpoint('g/learner', life.model.position - 3, `learner, ${round}`);
      life = await trial.reopen();
    }
    await life.checkpoint('h/acceptor', 0, 'of a role without records, covering nothing');
    await trial.reopen();
  });

  storageCases.rule('hands a checkpoint back in the pieces in which it was written', async (trial) => {
    const life = await trial.open();
    await fill(life, 'records');
    await life.checkpoint('g/learner', 10, ...Array.from({ length: 300 }, (_, i) => pseudoRandomBytes(1 + i, i)));
    await life.checkpoint('g/acceptor', 10, ...Array.from({ length: 20 }, (_, i) => pseudoRandomBytes(200_000, i)), 'the last');
    await trial.reopen();
  });

  storageCases.rule('takes a checkpoint of no pieces for a state like any other', async (trial) => {
    const life = await trial.open();
    await fill(life, 'before');
    await life.checkpoint('g/acceptor', 10);
    await life.append(record('g/acceptor', 'after'));
    await trial.reopen();
  });

  storageCases.rule('appends beside a checkpoint that is being written, and writes those of two roles side by side', async (trial) => {
    const life = await trial.open();
    await fill(life, 'before');
    const large = Array.from({ length: 64 }, (_, i) => pseudoRandomBytes(32_768, i));
    const written = Promise.all([life.checkpoint('g/acceptor', 10, ...large), life.checkpoint('g/learner', 8, ...large)]);
    // Prevents an unhandled rejection. The `await` below reports the failure.
    written.catch(() => {});
    for (let i = 0; i < 20; i++) await life.append(record('g/acceptor', `beside ${i}`), record('g/learner', `beside ${i}`));
    await written;
    await trial.reopen();
  });

  storageCases.rule('keeps the older checkpoint when the state of the next cannot be had, and acknowledges nothing more', async (trial) => {
    const life = await trial.open();
    await fill(life, 'before');
    await life.checkpoint('g/acceptor', 6, 'the older');
    const broken = function* (): Generator<Uint8Array> {
      yield bytesOf('the beginning of the newer');
      throw new Error('no state');
    };
    await trial.waiting.failure('checkpoint fails if its state throws', () => life.storage.checkpoint('g/acceptor', 10, broken()));
    await life.refusesAll('after an error of checkpoint');
    await trial.reopen();
  });

  if (!storageCases.subject.capabilities.durable) return;

  storageCases.rule('gives back the space of what checkpoints replaced', async (trial) => {
    const life = await trial.open();
    const rounds = 32;
    for (let i = 0; i < rounds; i++) {
      await life.append(record('g/acceptor', pseudoRandomBytes(MEGABYTE, i)));
      await life.checkpoint('g/acceptor', life.model.position, `all of round ${i}`);
    }
    await givesBackHalf(trial, rounds, 'what checkpoints replaced');
  });

  storageCases.rule('gives back the space of older checkpoints', async (trial) => {
    const life = await trial.open();
    await life.append(record('g/acceptor', 'one'));
    const rounds = 12;
    for (let i = 0; i < rounds; i++) await life.checkpoint('g/acceptor', 1, pseudoRandomBytes(MEGABYTE, i));
    await givesBackHalf(trial, rounds, 'checkpoints that a newer one replaced');
  });
};

/** Checks that the storage reclaims more than half of `written` MiB of obsolete data. */
const givesBackHalf = async (trial: StorageFixture, written: number, what: string): Promise<void> => {
  const { place } = trial;
  if (place.size === undefined) throw new Error('the subject is durable, but its `place` has no `size`');
  let size = Number.POSITIVE_INFINITY;
  const measure = (): void => void place.size?.().then((bytes) => (size = bytes));
  await trial.waiting.until(
    `the space of ${what} must be reclaimed: less than half of ${written} MiB may remain`,
    () => size < (written / 2) * MEGABYTE,
    measure,
    () => `${size} bytes are left`,
  );
  await trial.reopen();
};
