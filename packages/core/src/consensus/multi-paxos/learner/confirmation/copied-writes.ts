import type { ChecksumChain } from '../../../../replication/divergence/checksum-chain.js';
import type { ConfirmationFields } from '../../shared/confirmation-record.js';
import type { HealthContext } from '../health/health-context.js';
import type { Electorates } from './electorate.js';
import type { PeerReports } from './peer-reports.js';

/** Max time in ms for which a copy waits for the votes of replicas that are up. */
const MAX_WAIT_MS = 1000;
/** Time in ms for which a rival counts although the copy cannot reach it. It may be restarting, but no tie can be broken without it. */
const UNSEEN_RIVAL_MS = 10_000;

interface Voter {
  readonly healthContext: HealthContext;
  readonly chain: ChecksumChain;
  readonly record: ConfirmationFields;
  readonly peers: PeerReports;
  readonly electorates: Electorates;
}

/**
 * Decides whether a replica votes for unconfirmed writes that came with a snapshot. It has not computed them, so its vote repeats its
 * donor's. The donor may need that vote while other replicas are down, but it must not decide between two that are up. (`RULES.md` §4.13, rule 4)
 */
export class CopiedWrites {
  /** The head of the snapshot that was installed or loaded last. */
  #end: number;
  #round: number;
  #since: number;
  #isInstalled = false;
  #hasRefused = false;

  constructor(private readonly voter: Voter) {
    [this.#end, this.#round, this.#since] = [voter.chain.head.next, voter.chain.round, voter.healthContext.context.now()];
  }

  onInstalled(): void {
    const { chain, healthContext, record } = this.voter;
    // The state of a new round has been chosen already.
    this.#end = chain.round > record.round ? 0 : chain.head.next;
    [this.#round, this.#since, this.#isInstalled] = [chain.round, healthContext.context.now(), true];
  }

  /** Call when a snapshot may not replace the state. A replica that lags behind its own vote may then be stuck until a tie is broken. */
  onRefused(): void {
    this.#hasRefused = true;
  }

  /** It abstains unless more of the replicas that have computed the writes agree than differ. */
  get verdict(): 'vote' | 'wait' | 'abstain' {
    const { chain, electorates, healthContext, peers, record } = this.voter;
    if (this.#hasRefused && record.round === chain.round && healthContext.replica.next < record.vote.next) return 'abstain';
    if (chain.confirmed.next >= this.#end || record.vote.next >= this.#end || chain.round !== this.#round) return 'vote';
    if (!this.#isInstalled && !healthContext.replica.health.current.isCopy) return 'vote';
    const waitedMs = healthContext.context.now() - this.#since;
    let [agreeing, differing, hasUnseenRival, isAwaited] = [0, 0, false, false];
    for (const node of electorates.current.replicas) {
      if (node === healthContext.self || peers.isDown(node)) continue;
      const peer = peers.get(node);
      const { standing, round = chain.round } = peer?.report ?? {};
      if (standing === 'stateless' || standing === 'copied' || round !== chain.round) continue;
      if (peers.differs(node) && (peer?.agreedEnd ?? 0) < this.#end) differing++;
      else if ((peer?.agreedEnd ?? 0) < this.#end) isAwaited = true;
      else {
        agreeing++;
        hasUnseenRival ||= standing === 'contested' || standing === 'outnumbered';
      }
    }
    const rivals = Math.max(differing, Number(hasUnseenRival && waitedMs < UNSEEN_RIVAL_MS));
    if (rivals > 0 && agreeing <= rivals) return 'abstain';
    return isAwaited && waitedMs < MAX_WAIT_MS ? 'wait' : 'vote';
  }
}
