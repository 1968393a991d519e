import type { Storage, StorageIdentity } from '../../storage/storage.js';
import type { TestRunner } from '../runner.js';
import type { StoragePlace, StorageUnderTest } from '../storage-under-test.js';
import { PATIENCE, turn, Waiting } from '../waiting.js';
import { Life, record } from './life.js';
import { type Acknowledged, Model } from './model.js';

/** Max number of crash points tested during one operation. */
const MAX_CRASHES = 40;

export const IDENTITY = { cluster: 'conformance', node: 'a' };

/** Fixture for one storage test: a data location, and the storages that are opened on it one after another. */
export class Trial {
  readonly waiting: Waiting;
  /** The storage that is currently open. */
  #storage: Storage | undefined;
  #lives = 0;

  constructor(
    readonly place: StoragePlace,
    patience: number,
    private model = new Model(),
  ) {
    this.waiting = new Waiting(patience);
  }

  identity(): StorageIdentity {
    return { ...IDENTITY, newGeneration: `generation ${++this.#lives}` };
  }

  /**
   * Opens a new incarnation after the previous one was closed, and checks the recovered data against the model. `least` is the minimum that
   * must be recovered.
   */
  async open(least?: Acknowledged): Promise<Life> {
    const storage = this.place.storage();
    const recovered = await this.waiting.end('open completes', () => storage.open(this.identity()));
    this.#storage = storage;
    this.model = this.model.check(recovered, least);
    return new Life(storage, recovered, this.model, this.waiting);
  }

  async close(): Promise<void> {
    const storage = this.#storage;
    this.#storage = undefined;
    if (storage) await this.waiting.end('close completes', () => storage.close());
  }

  async reopen(): Promise<Life> {
    await this.close();
    return this.open();
  }

  /**
   * Tests crashes at many points during `work`. Each crash must preserve all writes acknowledged up to that point, and leave a usable
   * storage.
   */
  async crashingIn(work: () => Promise<unknown>): Promise<void> {
    const { place } = this;
    const crashed: { readonly image: StoragePlace; readonly model: Model; readonly least: Acknowledged }[] = [];
    const crash = async (): Promise<void> => {
      if (place.crashes === undefined) throw new Error('the subject is durable, and its place has no `crashes`');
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
    for (let i = 0; i < MAX_CRASHES && running; i++) {
      await crash();
      await turn();
    }
    await done;
    let failure: unknown;
    for (const { image, model, least } of crashed) {
      if (failure === undefined)
        await goOn(new Trial(image, this.waiting.patience, model), least).catch((error: unknown) => {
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
const goOn = async (trial: Trial, least: Acknowledged): Promise<void> => {
  try {
    const life = await trial.open(least);
    await life.append(record('after/crash', 'it goes on'), record('roles/acceptor', 'it goes on'));
    await trial.reopen();
  } finally {
    await trial.close();
  }
};

/** Registers storage conformance tests with the test runner. */
export class Cases {
  constructor(
    private readonly runner: TestRunner,
    readonly subject: StorageUnderTest,
  ) {}

  /** Registers a test that runs on its own data location. */
  rule(name: string, body: (trial: Trial) => Promise<void>): void {
    const patience = this.subject.patience ?? PATIENCE;
    this.runner.it(
      name,
      async () => {
        const trial = new Trial(await this.subject.create(), patience);
        let failure: unknown;
        await body(trial).catch((error: unknown) => {
          failure = error ?? new Error('failed');
        });
        await trial.end().catch((error: unknown) => {
          failure ??= error;
        });
        if (failure !== undefined) throw failure;
      },
      // The test timeout allows for several waits in sequence. The first wait that times out fails the test.
      10 * patience,
    );
  }
}
