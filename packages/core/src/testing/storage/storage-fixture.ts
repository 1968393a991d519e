import type { Storage, StorageIdentity } from '../../storage/storage.js';
import type { TestRunner } from '../runner.js';
import type { StoragePlace, StorageUnderTest } from '../storage-under-test.js';
import { DEFAULT_TIMEOUT_MS, Waiter, yieldToEventLoop } from '../waiter.js';
import { type AcknowledgedWrites, Model } from './model.js';
import { record, StorageIncarnation } from './storage-incarnation.js';

/** Max number of crash points tested during one operation. */
const MAX_CRASH_POINTS = 40;

export const IDENTITY = { cluster: 'conformance', node: 'a' };

/** Fixture for one storage test: a data location, and the storages that are opened on it one after another. */
export class StorageFixture {
  readonly waiting: Waiter;
  /** The storage that is currently open. */
  #storage: Storage | undefined;
  #lives = 0;

  constructor(
    readonly place: StoragePlace,
    patience: number,
    private model = new Model(),
  ) {
    this.waiting = new Waiter(patience);
  }

  identity(): StorageIdentity {
    return { ...IDENTITY, newGeneration: `generation ${++this.#lives}` };
  }

  /**
   * Opens a new incarnation after the previous one was closed, and checks the recovered data against the model. `least` is the minimum that
   * must be recovered.
   */
  async open(least?: AcknowledgedWrites): Promise<StorageIncarnation> {
    const storage = this.place.storage();
    const recovered = await this.waiting.end('open completes', () => storage.open(this.identity()));
    this.#storage = storage;
    this.model = this.model.check(recovered, least);
    return new StorageIncarnation(storage, recovered, this.model, this.waiting);
  }

  async close(): Promise<void> {
    const storage = this.#storage;
    this.#storage = undefined;
    if (storage) await this.waiting.end('close completes', () => storage.close());
  }

  async reopen(): Promise<StorageIncarnation> {
    await this.close();
    return this.open();
  }

  /**
   * Tests crashes at many points during `work`. Each crash must preserve all writes acknowledged up to that point, and leave a usable
   * storage.
   */
  async crashingIn(work: () => Promise<unknown>): Promise<void> {
    const { place } = this;
    const crashed: { readonly image: StoragePlace; readonly model: Model; readonly least: AcknowledgedWrites }[] = [];
    const crash = async (): Promise<void> => {
      if (place.crashes === undefined) throw new Error('the subject is durable, but its `place` has no `crashes`');
      const { model } = this;
      const least = model.acknowledged;
      for (const image of await place.crashes()) crashed.push({ image, model, least });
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
    let failure: unknown;
    for (const { image, model, least } of crashed) {
      if (failure === undefined)
        await goOn(new StorageFixture(image, this.waiting.patience, model), least).catch((error: unknown) => {
          failure = new Error(`after a crash ${error instanceof Error ? error.message : error}`, { cause: error });
        });
      await image.close();
    }
    if (failure !== undefined) throw failure;
  }

  async end(): Promise<void> {
    await this.close();
    await this.place.close();
  }
}

/** Opens a crash image, appends to it and reopens it. Checks that none of the recovered data is lost. */
const goOn = async (storageFixture: StorageFixture, least: AcknowledgedWrites): Promise<void> => {
  try {
    const life = await storageFixture.open(least);
    await life.append(record('after/crash', 'it goes on'), record('roles/acceptor', 'it goes on'));
    await storageFixture.reopen();
  } finally {
    await storageFixture.close();
  }
};

/** Registers storage conformance tests with the test runner. */
export class StorageCases {
  constructor(
    private readonly runner: TestRunner,
    readonly subject: StorageUnderTest,
  ) {}

  /** Registers a test that runs on its own data location. */
  rule(name: string, body: (storageFixture: StorageFixture) => Promise<void>): void {
    const patience = this.subject.timeout ?? this.subject.patience ?? DEFAULT_TIMEOUT_MS;
    this.runner.it(
      name,
      async () => {
        const storageFixture = new StorageFixture(await this.subject.create(), patience);
        let failure: unknown;
        await body(storageFixture).catch((error: unknown) => {
          failure = error ?? new Error('failed');
        });
        await storageFixture.end().catch((error: unknown) => {
          failure ??= error;
        });
        if (failure !== undefined) throw failure;
      },
      // The test timeout allows for several waits in sequence. The first wait that times out fails the test.
      10 * patience,
    );
  }
}
