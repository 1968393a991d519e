import { StorageError } from '../../errors.js';
import { refuseRenamedOption } from '../../text/typo-detector.js';
import { check, checkErrorType } from '../assertions.js';
import type { StoragePlace } from '../storage-under-test.js';
import { yieldToEventLoop } from '../waiter.js';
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
    check(recovered.roles.get('g/learner')?.checkpoint === undefined, 'a checkpoint that was refused after close must not be stored');
  });

  storageCases.addTest('releases its lock when it is closed during open', async (fixture) => {
    const { place, waiter } = fixture;
    await (await fixture.open()).append(record('g/acceptor', 'before'));
    await fixture.close();
    for (let turns = 0; turns < 3; turns++) {
      const storage = place.storage();
      const close = async (): Promise<void> => {
        for (let i = 0; i < turns; i++) await yieldToEventLoop();
        await waiter.result('close during open completes', () => storage.close());
      };
      await Promise.all([waiter.outcome('open completes or fails after close', () => storage.open(fixture.identity())), close()]);
      await fixture.open();
      await fixture.close();
    }
  });

  storageCases.addTest('keeps acknowledged records when it is closed during an append', async (fixture) => {
    for (let i = 0; i < 5; i++) {
      const incarnation = await fixture.open();
      await Promise.all([incarnation.tryAppend(record('g/acceptor', `run ${i}`), record('g/learner', `run ${i}`)), fixture.close()]);
    }
    await fixture.open();
  });

  storageCases.addTest('keeps the older or the newer checkpoint when it is closed during a checkpoint', async (fixture) => {
    for (let i = 0; i < 3; i++) {
      const incarnation = await fixture.open();
      await incarnation.append(record('g/acceptor', `run ${i}`));
      await incarnation.checkpoint('g/acceptor', incarnation.model.position - 1, `the older of run ${i}`);
      const written = incarnation.tryCheckpoint('g/acceptor', incarnation.model.position, `the newer of run ${i}, `, 'in two chunks');
      await Promise.all([written, fixture.close()]);
    }
    await fixture.open();
  });

  storageCases.addTest('refuses a second open, and the first keeps working', async (fixture) => {
    const incarnation = await fixture.open();
    await incarnation.append(record('g/acceptor', 'before'));
    const what = 'open of data that is in use';
    for (let i = 0; i < 2; i++) {
      const second = fixture.place.storage();
      const error = await fixture.waiter.failure(`${what} fails`, () => second.open(fixture.identity()));
      checkErrorType(StorageError, error, what);
      // A node closes a storage that failed to open. The next round shows whether that has released the lock of the first.
      if (second !== incarnation.storage) await fixture.waiter.result('close after a failed open completes', () => second.close());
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
      await injectFailure(fixture.place);
      const work = async (): Promise<void> => {
        await incarnation.expectRefusal(first, 'when it cannot be written');
        await incarnation.expectAllRefused(`after an error of ${first}`);
      };
      if (storageCases.subject.capabilities.durable) await fixture.crashDuring(work);
      else await work();
      if (await repair(fixture.place)) await fixture.reopen();
    });

  storageCases.addTest('acknowledges nothing more after a write that failed, though the disk works again', async (fixture) => {
    if (fixture.place.repair === undefined) return;
    for (const call of ['append', 'checkpoint'] as const) {
      const incarnation = await fixture.reopen();
      await incarnation.append(record('g/acceptor', 'acknowledged'));
      await injectFailure(fixture.place);
      await incarnation.expectRefusal(call, 'when it cannot be written');
      await repair(fixture.place);
      await incarnation.expectAllRefused(`after an error of ${call}, though the disk works again: its contents are now unknown`);
    }
    await fixture.reopen();
  });
};

const injectFailure = async (place: StoragePlace): Promise<void> => {
  if (place.fail === undefined) throw new Error('the subject declares `failing`, but its `place` has no `fail`');
  await place.fail();
};

/** Ends an injected failure. Returns false if the place cannot do that. */
const repair = async (place: StoragePlace): Promise<boolean> => {
  refuseRenamedOption('a storage under test', place, 'mend', 'repair');
  await place.repair?.();
  return place.repair !== undefined;
};
