import type { StateScan } from '../../../../replication/divergence/state-scan.js';
import { Kind } from '../../messages/kinds.js';
import type { HealthContext } from '../health/health-context.js';

/** Pause in ms between two steps of a scan, so that the node can do its other work. */
const STEP_PAUSE_MS = 2;
/** Max number of unfinished scans, each of which keeps an old state alive. Beyond that, the oldest is abandoned. */
const MAX_SCANS = 4;

type OnHash = (digest: string, value: readonly Uint8Array[]) => void;

/** Hashes a replica's whole state, in small steps and newest first. */
export class StateHasher {
  readonly #scans: { readonly scan: StateScan; readonly onHash: OnHash }[] = [];

  /** `checkDamage` returns true if the state machine reports damage, which explains a failed scan. */
  constructor(
    private readonly healthContext: HealthContext,
    private readonly checkDamage: () => boolean,
  ) {}

  get isBusy(): boolean {
    return this.#scans.length > 0;
  }

  /** Starts hashing the state as it is now. */
  hash(onHash: OnHash): void {
    const scan = this.#attempt(() => this.healthContext.replica.digestLog.scanState());
    if (scan && this.#scans.push({ scan, onHash }) > MAX_SCANS) this.#scans.shift()?.scan.close();
    if (scan) this.healthContext.effects.startTimer('scan', STEP_PAUSE_MS, { kind: Kind.hashStepTimer });
  }

  /** Performs the next step of the newest scan. */
  onHashStepTimer(): void {
    const running = this.#scans.at(-1);
    const digest = running && this.#attempt(() => running.scan.step());
    if (digest !== undefined) this.#scans.pop()?.scan.close();
    if (this.isBusy) this.healthContext.effects.startTimer('scan', STEP_PAUSE_MS, { kind: Kind.hashStepTimer });
    if (typeof digest === 'string') running?.onHash(digest, running.scan.value ?? []);
  }

  /** Abandons all scans, because the state is replaced. */
  cancel(): void {
    for (const { scan } of this.#scans.splice(0)) scan.close();
  }

  /** Returns false if the state machine throws. */
  #attempt<Result>(work: () => Result): Result | false {
    try {
      return work();
    } catch (error) {
      if (!this.checkDamage())
        this.healthContext.context.logger.warn(`this node cannot read its contents to compare them: ${String(error)}`);
      return false;
    }
  }
}
