import { pseudoRandomBytes } from '../test-bytes.js';
import type { StorageCases } from './storage-fixture.js';
import { record } from './storage-incarnation.js';

export const crashCases = (storageCases: StorageCases): void => {
  if (!storageCases.subject.capabilities.durable) return;

  storageCases.addTest('recovers every acknowledged record after a crash at any moment, and a prefix of the rest', async (fixture) => {
    const incarnation = await fixture.open();
    const sizes = [10, 700, 3_000];
    for (let i = 0; i < 12; i++)
      await fixture.crashDuring(() =>
        incarnation.append(
          record('g/acceptor', pseudoRandomBytes(sizes[i % 3] as number, i)),
          record('g/learner', pseudoRandomBytes(sizes[(i + 1) % 3] as number, -i)),
        ),
      );
  });

  storageCases.addTest('recovers all, a prefix or none of a batch that a crash interrupted', async (fixture) => {
    const incarnation = await fixture.open();
    await incarnation.append(record('g/acceptor', 'before'));
    for (const [count, size] of [
      [200, 100],
      [20, 5_000],
      [1, 300_000],
    ] as const)
      await fixture.crashDuring(() =>
        incarnation.append(
          ...Array.from({ length: count }, (_, i) => record(i % 3 ? 'g/acceptor' : 'g/learner', pseudoRandomBytes(size, i))),
        ),
      );
  });

  storageCases.addTest('recovers the older checkpoint, and the records above it, when a crash interrupts the next', async (fixture) => {
    const incarnation = await fixture.open();
    for (let round = 0; round < 3; round++) {
      for (let i = 0; i < 4; i++)
        await incarnation.append(record('g/acceptor', pseudoRandomBytes(900, i)), record('g/learner', pseudoRandomBytes(50, i)));
      const chunks = Array.from({ length: 3 }, (_, i) => pseudoRandomBytes(40_000, 10 * round + i));
      await fixture.crashDuring(() => incarnation.checkpoint('g/acceptor', incarnation.model.position - 2, ...chunks));
      await fixture.crashDuring(() => incarnation.append(record('g/acceptor', `after checkpoint ${round}`)));
    }
  });

  storageCases.addTest('can be opened again when a crash interrupted its opening, first or later', async (fixture) => {
    await fixture.crashDuring(() => fixture.open());
    for (let i = 0; i < 3; i++) {
      const incarnation = await fixture.reopen();
      await incarnation.append(record('g/acceptor', pseudoRandomBytes(2_000, i)));
      await incarnation.checkpoint('g/learner', i, `state ${i}`);
      await fixture.close();
      await fixture.crashDuring(() => fixture.open());
    }
  });
};
