import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';

/** A message from a child process to its parent. `is` names its kind. */
export interface Word {
  readonly is: string;
}

/** A program in a child process. `Words`: the messages that it sends. */
export class Child<Words extends Word = Word> {
  readonly #process: ChildProcess;
  /** Resolves when the process has exited. */
  readonly ended: Promise<unknown>;
  readonly name: string;

  /** `settings` must be plain data. `heard` is called with each message. */
  constructor(name: string, program: URL, settings: object, heard: (word: Words) => void = () => {}) {
    this.name = name;
    this.#process = fork(program, [JSON.stringify(settings)], { stdio: ['pipe', 'inherit', 'inherit', 'ipc'] });
    this.#process.on('message', heard);
    this.ended = once(this.#process, 'close');
  }

  get running(): boolean {
    return this.#process.exitCode === null && this.#process.signalCode === null;
  }

  say(word: object): void {
    this.#process.send(word, () => {});
  }

  /** Resolves with the next message of this kind. Rejects if the process exits. */
  hears<Is extends Words['is']>(is: Is): Promise<Extract<Words, { readonly is: Is }>> {
    const hearing = new Promise<Extract<Words, { readonly is: Is }>>((resolve, reject) => {
      const hear = (word: Words): void => {
        if (word.is !== is) return;
        this.#process.off('message', hear);
        resolve(word as Extract<Words, { readonly is: Is }>);
      };
      this.#process.on('message', hear);
      void this.ended.then(() => reject(new Error(`${this.name} has exited`)));
    });
    // Avoid an unhandled rejection: a caller that awaits something else first still gets the error later.
    hearing.catch(() => {});
    return hearing;
  }

  /** Blocks a program that calls `serve` before its next message, as a long garbage collection would. Its peers get no notice. */
  freeze(): void {
    this.say({ is: 'freeze' } satisfies Word);
  }

  goOn(): void {
    this.#process.stdin?.on('error', () => {}).write('\n');
  }

  async kill(): Promise<void> {
    this.#process.kill('SIGKILL');
    await this.ended;
  }

  /** Asks the process to stop, and kills it if it does not. */
  async stop(timeoutMs = 5_000): Promise<void> {
    const timer = setTimeout(() => this.#process.kill('SIGKILL'), timeoutMs);
    this.#process.kill('SIGTERM');
    await this.ended;
    clearTimeout(timer);
  }
}
