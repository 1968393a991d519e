import { StorageError } from '../../errors.js';
import { check, checkErrorType } from '../assertions.js';
import { ReferenceModel } from './reference-model.js';
import { IDENTITY, type StorageCases } from './storage-fixture.js';
import { record, StorageIncarnation } from './storage-incarnation.js';

/** Registers the conformance tests for operations that a storage must reject. */
export const refusalCases = (storageCases: StorageCases): void => {
  storageCases.addTest('acknowledges nothing before open and after close', async (fixture) => {
    const unopened = new StorageIncarnation(
      fixture.place.storage(),
      { generation: '', position: 0, roles: new Map() },
      new ReferenceModel(),
      fixture.waiter,
    );
    await unopened.expectAllRefused('before open');
    await fixture.waiter.result('close of a storage that was not opened completes', () => unopened.storage.close());
    const incarnation = await fixture.open();
    await incarnation.append(record('g/acceptor', 'in time'));
    await fixture.close();
    await incarnation.expectAllRefused('after close');
    await fixture.waiter.result('a second close completes', () => incarnation.storage.close());
    const { recovered } = await fixture.open();
    check(
      recovered.position === 1,
      `refused records must not be stored: one record was acknowledged, and the position is ${recovered.position}`,
    );
  });

  storageCases.addTest('keeps acknowledged records when it is closed during an append', async (fixture) => {
    for (let i = 0; i < 5; i++) {
      const incarnation = await fixture.open();
      const appended = incarnation.append(record('g/acceptor', `run ${i}`), record('g/learner', `run ${i}`)).catch(() => {});
      await Promise.all([appended, fixture.close()]);
    }
    await fixture.open();
  });

  storageCases.addTest('refuses a second open, and the first keeps working', async (fixture) => {
    const incarnation = await fixture.open();
    await incarnation.append(record('g/acceptor', 'before'));
    const what = 'open of data that is in use';
    for (let i = 0; i < 2; i++) {
      const error = await fixture.waiter.failure(`${what} fails`, () => fixture.place.storage().open(fixture.identity()));
      checkErrorType(StorageError, error, what);
      await incarnation.append(record('g/acceptor', 'after'));
    }
    await fixture.reopen();
  });

  storageCases.addTest('refuses to open the data of another node or cluster, and leaves it unchanged', async (fixture) => {
    const incarnation = await fixture.open();
    await incarnation.append(record('g/acceptor', 'mine'));
    await fixture.close();
    for (const other of [{ node: 'b' }, { cluster: 'another' }, { node: 'A' }]) {
      const identity = { ...IDENTITY, ...other, newGeneration: 'another' };
      const what = `open of the data of ${JSON.stringify(IDENTITY)} as ${JSON.stringify({ ...IDENTITY, ...other })}`;
      const storage = fixture.place.storage();
      const error = await fixture.waiter.failure(`${what} fails`, () => storage.open(identity));
      checkErrorType(StorageError, error, what);
    }
    await fixture.open();
  });

  if (!storageCases.subject.failing) return;

  for (const first of ['append', 'checkpoint'] as const)
    storageCases.addTest(`acknowledges nothing more after an error of ${first}, and loses nothing`, async (fixture) => {
      const incarnation = await fixture.open();
      for (let i = 0; i < 3; i++) await incarnation.append(record('g/acceptor', `acknowledged ${i}`));
      await incarnation.checkpoint('g/acceptor', 2, 'acknowledged');
      if (fixture.place.fail === undefined) throw new Error('the subject declares `failing`, but its `place` has no `fail`');
      await fixture.place.fail();
      const work = async (): Promise<void> => {
        await incarnation.expectRefusal(first, 'when it cannot be written');
        await incarnation.expectAllRefused(`after an error of ${first}`);
      };
      if (storageCases.subject.capabilities.durable) await fixture.crashDuring(work);
      else await work();
    });

  storageCases.addTest('acknowledges nothing more after a write that failed, though the disk works again', async (fixture) => {
    const { fail } = fixture.place;
    const repair = fixture.place.mend ?? fixture.place.repair;
    if (fail === undefined || repair === undefined) return;
    const incarnation = await fixture.open();
    await incarnation.append(record('g/acceptor', 'acknowledged'));
    await fail.call(fixture.place);
    await incarnation.expectRefusal('append', 'when it cannot be written');
    await repair.call(fixture.place);
    await incarnation.expectAllRefused('after a write that failed, though the disk works again: its contents are now unknown');
    await fixture.reopen();
  });
};
