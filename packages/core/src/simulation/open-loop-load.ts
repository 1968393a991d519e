import type { Operation } from '../consensus/simulation-observer-types.js';
import type { Clients } from './clients.js';
import { describeProgress } from './invariants/progress-diagnosis.js';
import { callerNodesOf, type Overload } from './overload.js';
import type { SeededRandom } from './seeded-random.js';
import type { World } from './world.js';

/** The timeout of each call, which is the default of real clients. */
export const CALL_TIMEOUT_MS = 5000;
/** The cluster has recovered once all calls of a period of this length have succeeded. */
const STABLE_MS = 5000;
const POLL_MS = 100;
/** Few callers retry an unknown outcome, because the retries prolong the surge. */
const RETRIES_PER_MILLE = 50;

/**
 * Starts calls at a fixed rate, whether or not earlier calls have ended. Only such a load can sustain an overload after its cause is gone.
 */
export class OpenLoopLoad<Client> {
  readonly #random: SeededRandom;
  readonly #callerNodes: readonly string[] | undefined;
  /** The positions of this load's calls in `clients.operations`. */
  readonly #calls: number[] = [];
  #phase: 'faults' | 'recovery' | 'stopped' = 'faults';

  constructor(
    private readonly world: World,
    private readonly clients: Clients<Client>,
    private readonly overload: Overload,
  ) {
    this.#random = world.random.split('open loop');
    this.#callerNodes = overload.callers ? callerNodesOf(overload) : undefined;
    this.#scheduleCall();
  }

  /**
   * Checks RecoversUnderLoad: while the ordinary load continues, a period in which every call succeeds must begin within `recoveryMs`.
   * Then stops the load. Yields each time in ms by which the caller must advance the world.
   */
  *recoverySteps(recoveryMs: number): Generator<number> {
    const { world } = this;
    this.#phase = 'recovery';
    const [startedAt, first] = [world.now(), this.#calls.length];
    for (; ; yield POLL_MS) {
      const calls = this.#calls.slice(first).map((index) => this.clients.operations[index] as Operation);
      const sinceFailure = calls.slice(calls.findLastIndex(({ outcome }) => outcome === 'refused' || outcome === 'unknown') + 1);
      const stableFrom = sinceFailure[0]?.invokedAt ?? world.now();
      const stableUntil = sinceFailure.find(({ outcome }) => outcome === 'pending')?.invokedAt ?? world.now();
      // A call that is still pending after its retry has timed out will never end.
      if (stableFrom > startedAt + recoveryMs || world.now() > stableUntil + 2 * CALL_TIMEOUT_MS + recoveryMs) {
        world.report('RecoversUnderLoad', this.#describe(calls, recoveryMs));
        yield 0;
        break;
      }
      if (stableUntil - stableFrom >= STABLE_MS) break;
    }
    this.#phase = 'stopped';
  }

  #scheduleCall(): void {
    this.world.scheduler.schedule(() => {
      if (this.#phase === 'stopped') return;
      const retries = Number(this.#random.chance(RETRIES_PER_MILLE));
      const index = this.clients.operations.length;
      if (this.clients.invokeNext(this.#random, { retries }, this.#callerNodes)) this.#calls.push(index);
      this.#scheduleCall();
    }, this.#gapMs());
  }

  #gapMs(): number {
    const { surge, callsPerSecond } = this.overload;
    const ordinaryMs = 1000 / callsPerSecond;
    if (surge === undefined || this.#phase !== 'faults') return ordinaryMs;
    const elapsedMs = this.world.now() - surge.startMs;
    if (elapsedMs < 0) return Math.min(ordinaryMs, -elapsedMs);
    return elapsedMs < surge.durationMs ? 1000 / surge.callsPerSecond : ordinaryMs;
  }

  #describe(calls: readonly Operation[], recoveryMs: number): string {
    const counts = new Map<string, number>();
    for (const { outcome, code = outcome } of calls) counts.set(code, (counts.get(code) ?? 0) + 1);
    const rounded = (_key: string, value: unknown): unknown => (typeof value === 'number' ? Number(value.toFixed(1)) : value);
    return [
      `calls at the ordinary rate still fail ${recoveryMs} ms after the surge and the faults`,
      `outcomes since then: ${[...counts].map(([code, count]) => `${count} ${code}`).join(', ')}`,
      `last error: ${calls.findLast(({ reason }) => reason !== undefined)?.reason ?? 'none'}`,
      `overload: ${JSON.stringify(this.overload, rounded)}`,
      ...describeProgress(this.world.members.map((id) => this.world.host(id))),
    ].join('\n  ');
  }
}
