import { type ChildProcess, fork } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import type { Mutant } from '../mutants/index.js';
import type { Outcome, Scenario, Trial } from './trial.js';

const WORKER = fileURLToPath(new URL('../../dist/mutation/worker.js', import.meta.url));
/** Simulations allocate many short-lived objects, so a large young generation saves garbage collection. */
const NODE_OPTIONS = ['--max-semi-space-size=64'];
/** A trial that takes longer than this in real time counts as hung. */
const TRIAL_TIMEOUT_MS = 180_000;
const MAX_STDERR_CHARACTERS = 2000;

/** Runs trials, one at a time, in a child process with all the given mutants planted. If a mutant breaks the process, it is replaced. */
export class TrialRunner {
  #child: ChildProcess | undefined;
  #stderr = '';
  readonly #controls = new Map<string, Outcome>();

  constructor(
    private readonly mutants: readonly Mutant[],
    private readonly options: { readonly timeoutMs?: number } = {},
  ) {}

  async run(trial: Trial): Promise<Outcome> {
    const child = this.#child ?? (await this.#start());
    const { timeoutMs = TRIAL_TIMEOUT_MS } = this.options;
    let timer: NodeJS.Timeout | undefined;
    const hung = new Promise<Outcome>((resolve) => {
      timer = setTimeout(resolve, timeoutMs, { verdict: 'hung', message: `the trial took more than ${timeoutMs} ms` });
    });
    const outcome = await Promise.race([this.#request<Outcome>(child, trial), hung]);
    clearTimeout(timer);
    if (['hung', 'threw', 'died'].includes(outcome.verdict)) this.close();
    return outcome;
  }

  /** Runs a scenario without any mutant. The outcome is cached, since many mutants are caught by the same scenario. */
  async control(scenario: Scenario): Promise<Outcome> {
    const key = JSON.stringify(scenario);
    const outcome = this.#controls.get(key) ?? (await this.run({ active: [], scenario }));
    this.#controls.set(key, outcome);
    return outcome;
  }

  /** Kills the child process. The next trial starts another one. */
  close(): void {
    this.#child?.kill('SIGKILL');
    this.#child = undefined;
  }

  async #start(): Promise<ChildProcess> {
    const child = fork(WORKER, { execArgv: NODE_OPTIONS, stdio: ['ignore', 'ignore', 'pipe', 'ipc'] });
    this.#stderr = '';
    child.stderr?.setEncoding('utf8').on('data', (text: string) => {
      this.#stderr = (this.#stderr + text).slice(-MAX_STDERR_CHARACTERS);
    });
    const reply = await this.#request<'ready'>(child, this.mutants);
    if (reply !== 'ready') throw new Error(`the mutants could not be planted: ${this.#stderr}`);
    this.#child = child;
    return child;
  }

  #request<Reply>(child: ChildProcess, request: object): Promise<Reply | Outcome> {
    return new Promise((resolve, reject) => {
      const died = (code: number | null, signal: string | null): void =>
        resolve({ verdict: 'died', message: `the process exited with ${signal ?? code}: ${this.#stderr}` });
      child.once('close', died).once('message', (reply) => {
        child.off('close', died);
        resolve(reply as Reply);
      });
      child.send(request, (error) => error && reject(error));
    });
  }
}
