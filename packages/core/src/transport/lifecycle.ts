import { StoppedError } from '../errors.js';

/** For transports: a start/stop lifecycle that opens once, closes once and never reopens. A failed start leaves nothing open. */
export class Lifecycle {
  readonly #closing = new AbortController();
  #running = false;
  #isStopped = false;
  #started: Promise<void> | undefined;
  #stopped: Promise<void> | undefined;

  constructor(
    /** Opens the transport. `signal` aborts before `close` is called. A pending call must then settle, because `stop` waits for it. */
    private readonly open: (signal: AbortSignal) => Promise<void>,
    /** Releases the transport's resources. Called at most once, and never while `open` is pending. */
    private readonly close: () => Promise<void>,
  ) {}

  /** True if the transport is open and `stop` has not been called. */
  get running(): boolean {
    return this.#running;
  }

  /** True once `stop` has been called. */
  get stopped(): boolean {
    return this.#isStopped;
  }

  /** Implements `Transport.start`. */
  start(): Promise<void> {
    if (this.stopped) return Promise.reject(new StoppedError('STOPPED', 'this transport was stopped; start a new one'));
    if (this.#started !== undefined) return this.#started;
    // `open` may report a status before it returns, and a subscriber may then call `stop`, which must find the pending start.
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#started = promise;
    resolve(this.#begin());
    return promise;
  }

  /** Implements `Transport.stop`. */
  stop(): Promise<void> {
    this.#running = false;
    this.#isStopped = true;
    this.#closing.abort();
    return (this.#stopped ??= this.#started === undefined ? this.close() : this.#started.then(() => this.close()).catch(() => {}));
  }

  async #begin(): Promise<void> {
    try {
      await this.open(this.#closing.signal);
    } catch (error) {
      this.#closing.abort();
      await this.close();
      throw error;
    }
    this.#running = !this.stopped;
  }
}
