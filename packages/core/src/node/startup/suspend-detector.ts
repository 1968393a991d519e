import { type SchedulerLike, Subject } from 'rxjs';
import type { SuspendedTime } from '../../actor/actor.js';
import { nodeProcess } from '../../node-process.js';
import type { WallClock } from '../../wiring/injection-tokens.js';

/** Min jump of the wall clock in ms after which the uptime is read, which takes a system call. */
const MIN_JUMP_MS = 250;
/** Max time in ms between readings of the clocks that count as simultaneous. */
const MAX_READING_MS = 100;

/** Counts the suspends of a machine whose monotonic clock omits them: the jumps of its wall clock that its uptime confirms. */
export class SuspendDetector implements SuspendedTime {
  readonly resumes$ = new Subject<void>();
  #totalMs = 0;
  /** The total that `resumes$` has reported. */
  #reportedMs = 0;
  /** The wall clock and the uptime after the last jump, each minus the monotonic clock. */
  #wallOffset: number;
  #uptimeOffset: number;

  constructor(
    private readonly scheduler: SchedulerLike,
    private readonly wallClock: WallClock,
    private readonly uptimeMs: () => number,
  ) {
    this.#wallOffset = wallClock.now() - scheduler.now();
    this.#uptimeOffset = uptimeMs() - scheduler.now();
  }

  /** Returns a detector for this machine; undefined except on Linux, because the monotonic clocks of other systems count a suspend. */
  static ofMachine(scheduler: SchedulerLike, wallClock: WallClock): SuspendDetector | undefined {
    const process = nodeProcess();
    const os = process?.platform === 'linux' ? process.getBuiltinModule?.('node:os') : undefined;
    return os && new SuspendDetector(scheduler, wallClock, () => os.uptime() * 1000);
  }

  check(): void {
    const before = this.#reportedMs;
    this.#reportedMs = this.totalMs();
    if (this.#reportedMs > before) this.resumes$.next();
  }

  totalMs(): number {
    const now = this.scheduler.now();
    const jumpMs = this.wallClock.now() - now - this.#wallOffset;
    if (Math.abs(jumpMs) < MIN_JUMP_MS) return this.#totalMs;
    const uptimeJumpMs = this.uptimeMs() - now - this.#uptimeOffset;
    // A pause of the process between these readings, such as a garbage collection, looks like a suspend. The next call reads them again.
    if (this.scheduler.now() - now >= MAX_READING_MS) return this.#totalMs;
    this.#wallOffset += jumpMs;
    this.#uptimeOffset += uptimeJumpMs;
    const confirmedMs = Math.min(jumpMs, uptimeJumpMs);
    if (confirmedMs >= MIN_JUMP_MS) this.#totalMs += confirmedMs;
    return this.#totalMs;
  }
}
