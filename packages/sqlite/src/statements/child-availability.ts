import { existsSync } from 'node:fs';
import type { SchedulerLike } from 'rxjs';
import { CHILD_REPLICA_URL } from './child-replica.js';
import { canStartProcess } from './sql-process.js';

/** Time in ms after a failed start during which that kind of child is not started again. It doubles, because a start may hang. */
const RETRY_PAUSE_MS = { min: 10_000, max: 300_000 };

/** A process that loads Synod, or a process or thread that needs only the driver, and can only read a file. */
export type ChildKind = 'replica' | 'process' | 'thread';

const FALLBACKS: Readonly<Record<ChildKind, string>> = {
  replica:
    'recursive statements and calls with a timeout run on the event loop, where nothing can stop them, because no child process can run them',
  process: 'snapshots of the file are read in threads, where nothing can stop a statement, because no child process can start',
  thread: 'snapshots of the file are read on the event loop, because no thread can start either',
};

/** True if the scheduler's clock advances by itself. A simulation's does not, and would not wait for a process. */
const runsInRealTime = (scheduler: SchedulerLike): boolean => {
  const before = scheduler.now();
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20);
  return scheduler.now() !== before;
};

/** Webpack replaces a module's URL with that of its source file, which need not exist where the bundle runs. */
const canImport = (url: string | undefined): boolean => url !== undefined && (!url.startsWith('file:') || existsSync(new URL(url)));

/** Returns the reason why starting this kind of child is pointless, if there is one. */
const obstacleTo = (kind: ChildKind): string | undefined => {
  if (kind !== 'thread' && !canStartProcess()) return 'the runtime is embedded in an executable, or may not start processes';
  return kind === 'replica' && !canImport(CHILD_REPLICA_URL) ? 'Synod is bundled, or its files are missing' : undefined;
};

/** Tracks which kinds of children a replica can start, and warns once about each kind until it works again. */
export class ChildAvailability {
  /** For each kind whose last start failed, the length and the end of its pause. */
  readonly #pauses = new Map<ChildKind, { readonly ms: number; readonly endsAt: number }>();
  #isRealTime: boolean | undefined;

  /** `warn` logs a warning for the operator. */
  constructor(
    private readonly scheduler: SchedulerLike,
    private readonly warn: (message: string) => void,
  ) {}

  get isSimulated(): boolean {
    this.#isRealTime ??= runsInRealTime(this.scheduler);
    return !this.#isRealTime;
  }

  mayStart(kind: ChildKind): boolean {
    if (performance.now() < (this.#pauses.get(kind)?.endsAt ?? 0)) return false;
    const obstacle = obstacleTo(kind);
    if (obstacle !== undefined) this.onFailure(kind, obstacle);
    return obstacle === undefined;
  }

  onFailure(kind: ChildKind, reason: string): void {
    const [last, now] = [this.#pauses.get(kind), performance.now()];
    if (last === undefined) this.warn(`${FALLBACKS[kind]}: ${reason}. The node tries again later`);
    else if (now < last.endsAt) return;
    const ms = last === undefined ? RETRY_PAUSE_MS.min : Math.min(RETRY_PAUSE_MS.max, 2 * last.ms);
    this.#pauses.set(kind, { ms, endsAt: now + ms });
  }

  onStarted(kind: ChildKind): void {
    this.#pauses.delete(kind);
  }
}
