import type { Entry } from '../../../../replication/log/entry.js';
import { skippedCommandsIn } from '../../../../replication/log/skipped-commands.js';
import { DigestTable } from '../../health/digest-table.js';
import type { HealthContext } from '../../health/health-context.js';
import type { StateDigest } from '../../messages.js';
import type { StateComparison, StateVerdict } from './divergence-handler.js';
import type { ScanRunner } from './scan-runner.js';

/** Asks the leader for the entry at which all replicas hash their state. It is an empty verdict on slot 0, which never holds a batch. */
const MARK_REQUEST = { kind: 'cancelBatch', slot: 0, commands: [] } as const;
/** Time in ms without progress after which a comparison ends undecided. */
const TIMEOUT_MS = 10_000;
const MAX_HASHES_PER_LEARNER = 16;

/** Compares the replicas' states, at any size, by hashing them at a slot that the log marks. (`RULES.md` §13) */
export class StateHasher {
  readonly #hashes: DigestTable<string>;
  /** The slot after the last mark. */
  #markedEnd = 0;

  constructor(
    private readonly shared: HealthContext,
    private readonly scans: ScanRunner,
  ) {
    this.#hashes = new DigestTable(shared.roster, MAX_HASHES_PER_LEARNER);
  }

  /** Call after each slot. */
  executed(entry: Entry): void {
    if (skippedCommandsIn(entry)?.slot !== MARK_REQUEST.slot) return;
    const { self, replica } = this.shared;
    const at = (this.#markedEnd = replica.next);
    const onDigest = (digest: string): void => {
      this.#hashes.of(self).set(at, digest);
      this.#send(at, false);
    };
    this.scans.run(() => replica.digestLog.scanState(), onDigest);
  }

  received({ at, digest, wantsReply }: StateDigest, node: string): void {
    this.#hashes.of(node).set(at, digest);
    if (wantsReply) this.#send(at, false, [node]);
  }

  /** Starts a comparison at the next mark. */
  compare(): StateComparison {
    const { context, replica, retryMs } = this.shared;
    const earlierEnd = this.#markedEnd;
    let [at, next, progressedAt, sentAt] = [0, replica.next, context.now(), Number.NEGATIVE_INFINITY];
    const poll: StateComparison['poll'] = ({ most }) => {
      // The digests in the reports were already those of the states.
      if (most === 'hold another state') return { is: 'minority' };
      const now = context.now();
      if (at === 0 ? replica.next > next : this.scans.isBusy) [next, progressedAt] = [replica.next, now];
      if (at === 0 && this.#markedEnd > earlierEnd) at = this.#markedEnd;
      const verdict = this.#verdictAt(at) ?? (now - progressedAt < TIMEOUT_MS ? undefined : { is: 'unknown' });
      if (verdict !== undefined || now - sentAt < retryMs) return verdict;
      sentAt = now;
      if (at === 0) this.shared.sendToLeaders(MARK_REQUEST);
      else this.#send(at, true);
      return undefined;
    };
    return { poll, needsExecution: () => at === 0 };
  }

  #verdictAt(at: number): StateVerdict | undefined {
    const { self, replica } = this.shared;
    const { voters, majority, isComplete } = this.#hashes.vote(at);
    if (!voters.includes(self) || (majority === undefined && !isComplete)) return undefined;
    if (majority?.includes(self)) return { is: 'majority' };
    return { is: !replica.digestLog.isStateHashCanonical ? 'unknown' : majority ? 'minority' : 'split', majority };
  }

  #send(at: number, wantsReply: boolean, nodes?: readonly string[]): void {
    const digest = this.#hashes.of(this.shared.self).at(at);
    if (digest !== undefined) this.shared.sendToLearners({ kind: 'stateDigest', at, digest, wantsReply }, nodes);
  }
}
