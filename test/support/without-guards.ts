import { register } from 'node:module';
import { relative } from 'node:path';
import { performance } from 'node:perf_hooks';
import * as fc from 'fast-check';
import { type RunnerTestCase, TestRunner } from 'vitest';
import { append, Journal, readPlan } from '../simulator/src/guards/journal.js';
import { MutantSwitches } from '../simulator/src/guards/mutant-switches.js';

const MAX_RUNS = 100_000;
const RUN_AGAIN = [{ name: 'RunAgain', message: 'with the next mutant' }];
/** A test that is faster than this runs against every live mutant that it reaches, regardless of `Plan.maxMutantMs`. */
const FAST_TEST_MS = 5;
/** A test counts as hung once a mutant multiplies its duration, or the number of switches that it evaluates, by this factor. */
const HANG_FACTOR = 20;

const nameOf = ({ file, fullTestName }: RunnerTestCase): string => `${relative(process.cwd(), file.filepath)} > ${fullTestName}`;

/** Returns the time that this process has spent computing or idle. It excludes waiting for a core on a busy machine. */
const elapsedMs = (): number => {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000 + performance.eventLoopUtilization().idle;
};

/** The test runner of `npm run guards`. Runs each test against the original code, and then against each live mutant that it reached. */
export default class MutationRunner extends TestRunner {
  readonly #plan = readPlan();
  readonly #journal = new Journal(this.#plan.journal);
  readonly #switches = new MutantSwitches();
  #queue: number[] = [];
  /** The mutant that has just failed the test. It counts as killed if the test passes again without it. */
  #suspect: number | undefined;
  #lastRunMs = 0;
  #timeoutMs: number | undefined;

  constructor(...args: ConstructorParameters<typeof TestRunner>) {
    super(...args);
    if (!('mutantSwitches' in globalThis)) register('../simulator/dist/guards/loader.js', import.meta.url);
    // A counterexample need not be shrunk.
    fc.configureGlobal({ endOnFailure: true });
    Object.assign(globalThis, { mutantSwitches: this.#switches });
  }

  override async onBeforeRunTask(test: RunnerTestCase): Promise<void> {
    const name = nameOf(test);
    if (test.fails || this.#journal.done.has(name)) test.mode = 'skip';
    await super.onBeforeRunTask(test);
    if (test.mode === 'skip') return;
    append(this.#plan.journal, { started: name });
    test.retry = MAX_RUNS;
    this.#activate(undefined);
    this.#switches.reached.clear();
    this.#timeoutMs = undefined;
  }

  async runTask(test: RunnerTestCase): Promise<void> {
    const start = elapsedMs();
    const run = (async () => TestRunner.getTestFn(test)())();
    let timer: NodeJS.Timeout | undefined;
    const timeout = new Promise((_, reject) => {
      if (this.#timeoutMs !== undefined) timer = setTimeout(() => reject(new Error('the test does not terminate')), this.#timeoutMs);
    });
    // Vitest would spend much longer on a diff and a stack trace of the real error than on the test.
    await Promise.race([run, timeout])
      .catch(() => Promise.reject(RUN_AGAIN[0]))
      .finally(() => clearTimeout(timer));
    this.#lastRunMs = elapsedMs() - start;
  }

  /** Vitest retries a test as long as it fails, so the test is marked as failed until no mutant is left. */
  override async onAfterRetryTask(test: RunnerTestCase): Promise<void> {
    const { result } = test;
    if (result === undefined || result.state === 'skip') return;
    const runsAgain = this.#advance(nameOf(test), result.state !== 'fail');
    if (!runsAgain) this.#switches.maxEvaluations = Number.POSITIVE_INFINITY;
    result.state = runsAgain ? 'fail' : 'pass';
    result.errors = runsAgain ? RUN_AGAIN : [];
  }

  /** Records the result of a run and activates the next mutant. Returns whether the test must run again. */
  #advance(test: string, passed: boolean): boolean {
    const { active } = this.#switches;
    if (active !== undefined) {
      if (passed) this.#recordSurvival(active);
      else this.#suspect = active;
    } else if (!passed) {
      append(this.#plan.journal, { failed: test });
      this.#suspect = undefined;
      return false;
    } else if (this.#suspect !== undefined) {
      this.#journal.killed.set(this.#suspect, test);
      append(this.#plan.journal, { killed: this.#suspect, by: test });
      this.#suspect = undefined;
    } else {
      if (this.#lastRunMs > this.#plan.maxTestMs) return false;
      this.#queue = [...this.#switches.reached].filter((id) => this.#isWorthTrying(id, test));
      this.#timeoutMs = 5000 + HANG_FACTOR * this.#lastRunMs;
      this.#switches.maxEvaluations = 10_000 + HANG_FACTOR * this.#switches.evaluations;
    }
    const next = this.#suspect === undefined ? this.#queue.shift() : undefined;
    if (next !== undefined) append(this.#plan.journal, { trying: next, test });
    this.#activate(next);
    return next !== undefined || this.#suspect !== undefined;
  }

  #activate(id: number | undefined): void {
    this.#switches.active = id;
    this.#switches.evaluations = 0;
  }

  #isWorthTrying(id: number, test: string): boolean {
    const { killed, spentMs, interrupted, tried } = this.#journal;
    if (killed.has(id) || (test === interrupted && tried.has(id))) return false;
    return this.#lastRunMs < FAST_TEST_MS || (spentMs.get(id) ?? 0) < this.#plan.maxMutantMs;
  }

  #recordSurvival(id: number): void {
    const { spentMs } = this.#journal;
    spentMs.set(id, (spentMs.get(id) ?? 0) + this.#lastRunMs);
    append(this.#plan.journal, { survived: id, ms: Math.round(this.#lastRunMs) });
  }
}
