import { StoppedError } from '../errors.js';

/** For transports: a start/stop lifecycle that opens once, closes once and never reopens. A failed start leaves nothing open. */
export class Lifecycle {
  #running = false;
  #started: Promise<void> | undefined;
  #stopped: Promise<void> | undefined;

  constructor(
    private readonly open: () => Promise<void>,
    /** Releases the transport's resources. Called at most once, after `open` has completed or failed. */
    private readonly close: () => Promise<void>,
  ) {}

  /** True if the transport is open and `stop` has not been called. */
  get running(): boolean {
    return this.#running;
  }

  /** True once `stop` has been called. */
  get stopped(): boolean {
    return this.#stopped !== undefined;
  }

  /** Implements `Transport.start`. */
  start(): Promise<void> {
    if (this.stopped) return Promise.reject(new StoppedError('STOPPED', 'this transport was stopped; start a new one'));
    return (this.#started ??= this.#begin());
  }

  /** Implements `Transport.stop`. */
  stop(): Promise<void> {
    this.#running = false;
    return (this.#stopped ??= this.#started === undefined ? this.close() : this.#started.then(() => this.close()).catch(() => {}));
  }

  async #begin(): Promise<void> {
    try {
      await this.open();
    } catch (error) {
      await this.close();
      throw error;
    }
    this.#running = !this.stopped;
  }
}
