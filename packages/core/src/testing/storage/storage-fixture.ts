import { messageOf } from '../../errors.js';
import type { Storage, StorageIdentity } from '../../storage/storage.js';
import { type FormatChoice, SKIPS_CHECKSUMS } from '../../storage/store-format.js';
import { check, runAndCleanUp } from '../assertions.js';
import type { StoragePlace, StorageUnderTest } from '../storage-under-test.js';
import type { TestRunner } from '../test-runner-interface.js';
import { DEFAULT_TIMEOUT_MS, Waiter, yieldToEventLoop } from '../waiter.js';
import { type AcknowledgedWrites, ReferenceModel } from './reference-model.js';
import { record, StorageIncarnation } from './storage-incarnation.js';

/** Max number of crash points tested during one operation. */
const MAX_CRASH_POINTS = 40;

export const IDENTITY = { cluster: 'conformance', node: 'a' };

/** Fixture for one storage test: a data location, and the storages that are opened on it one after another. */
export class StorageFixture {
  readonly waiter: Waiter;
  /** The storage that is currently open. */
  #storage: Storage | undefined;
  #incarnations = 0;

  constructor(
    readonly place: StoragePlace,
    timeoutMs: number,
    private readonly formatChoice: FormatChoice,
    private model = new ReferenceModel(),
  ) {
    this.waiter = new Waiter(timeoutMs);
  }

  identity(): StorageIdentity {
    return { ...IDENTITY, ...this.formatChoice, newGeneration: `generation ${++this.#incarnations}` };
  }

  /**
   * Opens the storage as a restarted process would, after the previous one was closed, and checks the recovered data against the reference
   * model. `required` holds the writes that must have survived.
   */
  async open(required?: AcknowledgedWrites): Promise<StorageIncarnation> {
    const storage = this.place.storage();
    const recovered = await this.waiter.result('open completes', () => storage.open(this.identity()));
    this.#storage = storage;
    this.model = this.model.check(recovered, required);
    return new StorageIncarnation(storage, recovered, this.model, this.waiter);
  }

  async close(): Promise<void> {
    const storage = this.#storage;
    this.#storage = undefined;
    if (storage) await this.waiter.result('close completes', () => storage.close());
  }

  async reopen(): Promise<StorageIncarnation> {
    await this.close();
    return this.open();
  }

  /**
   * Tests crashes at many points during `work`. Each crash must preserve all writes acknowledged up to that point, and leave a usable
   * storage.
   */
  async crashDuring(work: () => Promise<unknown>): Promise<void> {
    const { place } = this;
    const crashed: { readonly image: StoragePlace; readonly model: ReferenceModel; readonly least: AcknowledgedWrites }[] = [];
    const crash = async (): Promise<void> => {
      if (place.crashes === undefined) throw new Error('the subject is durable, but its `place` has no `crashes`');
      const { model } = this;
      const required = model.acknowledged;
      for (const image of await place.crashes()) crashed.push({ image, model, least: required });
    };
    let running = true;
    const done = work().finally(() => {
      running = false;
      // Take the crash image immediately: acknowledged writes must already be durable.
      return crash();
    });
    // Prevents an unhandled rejection. The `await` below reports the failure.
    done.catch(() => {});
    for (let i = 0; i < MAX_CRASH_POINTS && running; i++) {
      await crash();
      await yieldToEventLoop();
    }
    await done;
    check(crashed.length > 0, 'the `crashes` of the place returned no crash image, so recovery cannot be tested');
    let failure: unknown;
    for (const { image, model, least: required } of crashed) {
      if (failure === undefined)
        await checkCrashImage(new StorageFixture(image, this.waiter.timeoutMs, this.formatChoice, model), required).catch(
          (error: unknown) => {
            failure = new Error(`after a crash ${error instanceof Error ? error.message : error}`, { cause: error });
          },
        );
      await image.close();
    }
    if (failure !== undefined) throw failure;
  }

  async end(): Promise<void> {
    await this.close();
    await this.place.close();
  }
}

/**
 * Checks a copy of a storage's files as a crash left them: opening it must recover the `required` writes, and appending to it and reopening
 * it must lose none of the recovered data.
 */
const checkCrashImage = async (storageFixture: StorageFixture, required: AcknowledgedWrites): Promise<void> => {
  try {
    const incarnation = await storageFixture.open(required);
    await incarnation.append(record('after/crash', 'it goes on'), record('roles/acceptor', 'it goes on'));
    await storageFixture.reopen();
  } finally {
    await storageFixture.close();
  }
};

type TestBody = (storageFixture: StorageFixture) => Promise<void>;

export class StorageCases {
  constructor(
    private readonly runner: TestRunner,
    readonly subject: StorageUnderTest,
  ) {}

  /**
   * Registers a conformance test, which gets a fixture with an empty data location of its own. A driver runs it in both formats: checksums
   * hide some bugs, because the driver then never gets a view of a larger buffer or an empty checkpoint.
   */
  addTest(name: string, body: TestBody): void {
    const timeoutMs = this.subject.timeout ?? DEFAULT_TIMEOUT_MS;
    this.runner.it(
      name,
      async () => {
        let isDriver = false;
        try {
          await this.#run(body, timeoutMs, { [SKIPS_CHECKSUMS]: () => (isDriver = true) });
        } catch (error) {
          if (!isDriver) throw error;
          throw new Error(`${messageOf(error)} (in a store without checksums, as 0.10 wrote it)`, { cause: error });
        }
        if (isDriver) await this.#run(body, timeoutMs, {});
      },
      // The test timeout allows for several waits in sequence, in each format. The first wait that times out fails the test.
      20 * timeoutMs,
    );
  }

  async #run(body: TestBody, timeoutMs: number, formatChoice: FormatChoice): Promise<void> {
    await runAndCleanUp(new StorageFixture(await this.subject.create(), timeoutMs, formatChoice), body);
  }
}
