import type { ConfirmationStanding } from '../../messages/confirmation.js';
import type { LocalVoter } from './local-voter.js';
import type { Peer } from './peer-reports.js';
import type { ReportSender } from './report-sender.js';
import type { WitnessClient } from './witness-client.js';

/** Rounds are numbered so that each learner has its own: the remainder by this number is its place among the sorted learners. */
const ROUND_STRIDE = 1024;
/** Max time in ms for which a tie waits for a replica that is copying a state, and whose vote would end it. */
const MAX_COPY_WAIT_MS = 5000;

const hasNoWritesOfItsOwn = (peer: Peer | undefined): boolean =>
  peer?.report.standing === 'stateless' || peer?.report.standing === 'copied';

/**
 * Chooses one state when none can get a majority, in rounds like the ballots of Paxos. Every replica must promise to confirm nothing more,
 * and report what it has confirmed. So the winner provably holds everything that a caller has seen. (`RULES.md` §4.13, rule 6)
 */
export class TieBreaker {
  /** The last round that this replica has started, and when. */
  #candidacy = { round: -1, at: Number.NEGATIVE_INFINITY };
  #tiedSince: number | undefined;
  /** True while this replica collects promises on the operator's order. */
  #isNominated = false;

  constructor(
    private readonly voter: LocalVoter,
    private readonly sender: ReportSender,
    private readonly witnesses: WitnessClient,
    private readonly host: { readonly startedAt: number; onTie(): void; onRoundEntered(): void },
  ) {}

  get standing(): ConfirmationStanding {
    const { chain, electorates, peers } = this.voter;
    if (!chain.isEnforced) return 'passive';
    if (!this.voter.hasState) return 'stateless';
    if (this.voter.copied.verdict === 'abstain') return 'copied';
    // No other replica starts a round while this one does not count as stuck.
    if (this.voter.hasYielded) return this.#isNominated ? 'contested' : 'outnumbered';
    let isContested = this.voter.contradictsVote;
    for (const { differsAt } of peers.all) isContested ||= differsAt > chain.confirmed.next;
    if (!isContested && !this.#hasAbstention) return 'agreeing';
    if (!electorates.current.isMajority((node) => this.#mayAgree(node))) return 'outnumbered';
    return isContested ? 'contested' : 'agreeing';
  }

  /**
   * True if a replica abstains, which can prevent a majority although no vote differs. False while one is down: no tie could be broken
   * then, and the other would keep abstaining because of this replica's standing.
   */
  get #hasAbstention(): boolean {
    const { chain, peers } = this.voter;
    if (chain.isConfirmed) return false;
    for (const { report } of peers.all)
      if (report.standing === 'copied' && report.round === chain.round) return !this.#rivals.some((node) => peers.isDown(node));
    return false;
  }

  /** Returns true if a voter may still vote for this replica's writes without copying a state. */
  #mayAgree(node: string): boolean {
    const { electorates, healthContext, peers } = this.voter;
    if (node === healthContext.self) return !this.voter.contradictsVote;
    if (peers.differs(node)) return false;
    return electorates.current.witnesses.includes(node) ? this.witnesses.mayAsk : !hasNoWritesOfItsOwn(peers.get(node));
  }

  /** Returns true if a replica without a state may copy this one's. */
  #mayCopy({ report, votedEnd }: Peer): boolean {
    const { round, confirmed } = this.voter.chain;
    const isCovered = report.round < round || Math.max(votedEnd, report.confirmed.next) <= confirmed.next;
    return report.standing === 'stateless' && report.promised <= round && isCovered;
  }

  /** The replicas that are down, if the others differ and cannot decide without them. */
  get neededReplicas(): readonly string[] {
    const { electorates, peers, hasState, hasYielded } = this.voter;
    const { current } = electorates;
    const down = current.replicas.filter((node) => peers.isDown(node));
    const present = this.#rivals.flatMap((node) => (down.includes(node) ? [] : (peers.get(node) ?? [])));
    if (!hasState) return present.every(({ report }) => report.standing === 'stateless') && this.#isAnyVoterUp ? down : [];
    if (hasYielded) return down;
    const copying = present.filter((peer) => this.#mayCopy(peer)).map(({ node }) => node);
    const isContested = this.voter.contradictsVote || current.voters.some((node) => !peers.isDown(node) && peers.differs(node));
    const canDecide = current.isMajority((node) => !peers.isDown(node) && (copying.includes(node) || this.#mayAgree(node)));
    return isContested && !canDecide ? down : [];
  }

  get #isAnyVoterUp(): boolean {
    const { electorates, healthContext, peers } = this.voter;
    return electorates.current.voters.some((node) => node !== healthContext.self && !peers.isDown(node));
  }

  get #rivals(): readonly string[] {
    return this.voter.electorates.current.replicas.filter((node) => node !== this.voter.healthContext.self);
  }

  /** Starts or wins a round, if the reports allow it. */
  update(standing: ConfirmationStanding): void {
    if (standing !== 'outnumbered') return void (this.#tiedSince = undefined);
    const { chain, electorates, healthContext, peers, record } = this.voter;
    if (!electorates.current.replicas.includes(healthContext.self) || this.voter.mayHaveForgotten || !this.voter.hasReachedClaim) return;
    // Spec rule "win: its state includes the change, if it counts the new voters"
    if (this.voter.needsClaim) return;
    const rivals = this.#rivals.flatMap((node) => (peers.isDown(node) ? [] : (peers.get(node) ?? [])));
    const isStuck = (peer: Peer): boolean => peer.report.standing === 'outnumbered' || hasNoWritesOfItsOwn(peer);
    if (rivals.length < this.#rivals.length || !rivals.every(isStuck)) return;
    const now = healthContext.context.now();
    this.#tiedSince ??= now;
    if (!this.voter.hasYielded) this.host.onTie();
    // Spec rule "win: its state includes every claim of the promises"
    if (rivals.some(({ report }) => report.round >= chain.round && report.confirmed.next > chain.confirmed.next)) return;
    if (this.#candidacy.round !== record.promised || !this.voter.hasYielded) {
      const awaitsCopy = !this.voter.hasYielded && now < this.#tiedSince + MAX_COPY_WAIT_MS && rivals.some((peer) => this.#mayCopy(peer));
      if (awaitsCopy || now < this.#candidacy.at + (this.voter.hasYielded ? healthContext.retryMs : 0) || !this.#isPreferred(rivals))
        return;
      this.#startRound();
      this.sender.request('report');
    }
    // Spec rule "win: every voting replica has promised the round"
    if (rivals.every(({ report }) => report.promised === record.promised)) this.enterRound();
  }

  /**
   * Only one replica should start a round. The process that has run longest comes first, so that a canary wins no tie. Among equals it is
   * the leader, which holds the withheld replies.
   */
  #isPreferred(rivals: readonly Peer[]): boolean {
    const { self } = this.voter.healthContext;
    const starts = new Map([[self, this.host.startedAt]]);
    for (const peer of rivals) if (!hasNoWritesOfItsOwn(peer)) starts.set(peer.node, peer.evidence?.startedAt ?? Number.POSITIVE_INFINITY);
    const nodes = [...starts.keys()].filter((node) => starts.get(node) === Math.min(...starts.values())).sort();
    return (nodes.includes(this.sender.leader) ? this.sender.leader : nodes[0]) === self;
  }

  #startRound(): void {
    const { electorates, healthContext, record } = this.voter;
    const place = Math.max(0, electorates.current.learners.indexOf(healthContext.self));
    const round = (Math.floor(record.promised / ROUND_STRIDE) + 1) * ROUND_STRIDE + place;
    this.#candidacy = { round, at: healthContext.context.now() };
    record.promise(round);
  }

  /** Makes this replica's state one of `round`. It votes again once that state is in a snapshot. */
  enterRound(round = this.voter.record.promised): void {
    this.voter.record.promise(round);
    this.voter.chain.round = round;
    this.voter.onNewState();
    this.host.onRoundEntered();
  }

  /** Starts a round on the operator's order, unless it has done so. Returns false if a higher round has superseded it. */
  nominate(): boolean {
    if (!this.#isNominated) this.#startRound();
    this.#isNominated = true;
    return this.#candidacy.round === this.voter.record.promised;
  }

  withdraw(): void {
    this.#isNominated = false;
  }

  /** Wins the round of `nominate` without the replicas that are down, and counts the whole state as confirmed. */
  force(): void {
    this.withdraw();
    this.voter.chain.confirm(this.voter.chain.head.next);
    this.enterRound();
  }
}
