import { MAX_WRITE_BYTES } from '../../storage/storage-driver.js';
import { check } from '../assertions.js';
import { insideLargerBuffer, pseudoRandomBytes } from '../test-bytes.js';
import type { StorageCases } from './storage-fixture.js';
import { record } from './storage-incarnation.js';

const ROLES = ['g/acceptor', 'g/learner', 'h/acceptor'];
/** A node's longest name is `GROUP/ROLE:aside`, with 64 characters for each. These have that length, and differ only in the last one. */
const LONGEST_ROLES = ['a', 'b'].map((last) => `${'g'.repeat(64)}/${'r'.repeat(69)}${last}`);

/** Registers the storage conformance tests for appending and recovering records. */
export const recordCases = (storageCases: StorageCases): void => {
  storageCases.addTest('reports the capabilities that its subject declares', async (fixture) => {
    const { durable } = fixture.place.storage().capabilities;
    check(durable === storageCases.subject.capabilities.durable, `capabilities.durable is ${durable}, but the subject declares otherwise`);
  });

  storageCases.addTest('is empty when new: position 0, the generation that it was given, no role', async (fixture) => {
    const { recovered } = await fixture.open();
    check(recovered.position === 0, `a new storage has position ${recovered.position}`);
    check(recovered.generation === 'generation 1', `a new storage takes the generation that it is given; it has ${recovered.generation}`);
    check(recovered.roles.size === 0, `a new storage has no roles; it has ${[...recovered.roles.keys()].join(', ')}`);
  });

  storageCases.addTest('keeps the generation that it was given first', async (fixture) => {
    for (let incarnation = 0; incarnation < 3; incarnation++) {
      const { generation } = (await fixture.reopen()).recovered;
      check(generation === 'generation 1', `incarnation ${incarnation} has ${generation}, but the storage was given generation 1 first`);
    }
  });

  storageCases.addTest('recovers the records of every role in append order', async (fixture) => {
    const incarnation = await fixture.open();
    for (let i = 0; i < 30; i++)
      await incarnation.append(
        ...Array.from({ length: 1 + (i % 5) }, (_, j) => record(ROLES[(i * j) % 3] as string, `batch ${i} record ${j}`)),
      );
    await fixture.reopen();
  });

  storageCases.addTest('keeps roles separate, regardless of their names', async (fixture) => {
    const incarnation = await fixture.open();
    const roles = ['g/a', 'g/ab', 'g/a/b', 'g', 'g/', '/a', 'G/a', 'g.a', 'g a', 'g%2Fa', 'ünï/cödé', '../escape', '__proto__/constructor'];
    roles.unshift(...LONGEST_ROLES);
    for (let i = 0; i < 3; i++) await incarnation.append(...roles.map((role) => record(role, `${role} has ${i}`)));
    for (const role of roles.slice(0, 8)) await incarnation.checkpoint(role, incarnation.model.position - 1, `the state of ${role}`);
    await fixture.reopen();
  });

  storageCases.addTest('continues positions across restarts, without a gap', async (fixture) => {
    for (let incarnation = 0; incarnation < 5; incarnation++) {
      const opened = await fixture.reopen();
      const { position } = opened.recovered;
      check(position === 3 * incarnation, `after ${3 * incarnation} records the position is ${position}`);
      await opened.append(record('g/acceptor', `run ${incarnation}`), record('g/learner', `run ${incarnation}`));
      await opened.append(record('g/acceptor', `run ${incarnation} again`));
    }
  });

  storageCases.addTest('accepts an empty batch, which has no position', async (fixture) => {
    const incarnation = await fixture.open();
    await incarnation.append();
    await incarnation.append(record('g/acceptor', 'one'));
    await incarnation.append();
    const { recovered } = await fixture.reopen();
    check(recovered.position === 1, `after one record and two empty batches the position is ${recovered.position}`);
  });

  storageCases.addTest('keeps records of one byte up to 1 MiB unchanged, regardless of their contents', async (fixture) => {
    const incarnation = await fixture.open();
    const sizes = [1, 2, 63, 64, 127, 128, 255, 256, 511, 512, 513, 4_095, 4_096, 4_097, 65_535, 65_536, 1 << 20];
    for (const size of sizes) await incarnation.append(record('g/acceptor', pseudoRandomBytes(size, size)));
    for (const byte of [0, 10, 255]) await incarnation.append(record('g/learner', new Uint8Array(1_000).fill(byte)));
    await incarnation.append(...sizes.map((size) => record('h/acceptor', pseudoRandomBytes(size, -size))));
    await fixture.reopen();
  });

  storageCases.addTest('keeps only the bytes of a record or chunk that is a view of a larger buffer', async (fixture) => {
    const incarnation = await fixture.open();
    const views = [1, 300, 70_000].map((size) => insideLargerBuffer(pseudoRandomBytes(size, size)));
    await incarnation.append(...views.map((view) => record('g/acceptor', view)));
    await incarnation.checkpoint('g/learner', 3, ...views);
    await fixture.reopen();
  });

  storageCases.addTest('accepts a record of 2 MiB, and a batch or a chunk of 4 MiB', async (fixture) => {
    const incarnation = await fixture.open();
    // The margin keeps the two records in one call of a driver when they get checksums.
    const sizes = [MAX_WRITE_BYTES / 2, MAX_WRITE_BYTES / 2 - 256];
    await incarnation.append(...sizes.map((size) => record('g/acceptor', pseudoRandomBytes(size, size))));
    await incarnation.checkpoint('g/learner', 2, pseudoRandomBytes(MAX_WRITE_BYTES, 3));
    await fixture.reopen();
  });

  // The total exceeds the usual page sizes of a query, and each batch exceeds the largest that a driver gets.
  storageCases.addTest('keeps many small records', async (fixture) => {
    const incarnation = await fixture.open();
    for (let i = 0; i < 10; i++)
      await incarnation.append(...Array.from({ length: 1_200 }, (_, j) => record(ROLES[j % 3] as string, `batch ${i} record ${j}`)));
    const { recovered } = await fixture.reopen();
    check(recovered.position === 12_000, `after 12,000 records the position is ${recovered.position}`);
  });
};
