import type { ActorContext } from '../../../actor/actor.js';
import type { Address } from '../../../actor/address.js';
import type { Effects } from '../../../actor/effect.js';
import type { Message } from '../../../actor/envelope.js';
import { extended, type Role } from '../../../actor/role.js';
import { hasGeneration, type Membership } from '../../../replication/log/membership.js';
import { type Ballot, higherBallot, NO_BALLOT } from '../../ballot.js';
import type { CheckpointDurable } from '../../eager-checkpointer.js';
import type { DataDirectoryRecorded, RecordDataDirectory, RecordDataDirectoryRetryTimer } from '../../enrolment/messages.js';
import { ConfigPhaseTracker } from '../../membership/config-phase-tracker.js';
import type { ConfigPhase, InheritedMembership } from '../../membership/inherited-membership.js';
import { isPlausible } from '../../membership/reconfiguration-phase-numbering.js';
import { PromiseSurvey } from '../../promise-survey.js';
import type { QuorumSystem } from '../../quorum.js';
import { RoundAllocator } from '../../round-allocator.js';
import type { ConsensusEvent } from '../../trace-events.js';
import type { ProbeTimer, PromisedBallotRequest, PromisedBallotResponse } from '../messages.js';
import type { Placement } from '../placement.js';
import { SLOT } from '../trace-helpers.js';

/** The messages of `BallotAllocator`, which determine when a proposer may take a ballot. */
export type BallotMessage = DataDirectoryRecorded | RecordDataDirectoryRetryTimer | PromisedBallotResponse | ProbeTimer | CheckpointDurable;

/**
 * Allocates a proposer's ballots, each higher than all ballots seen and used only once. To rule out reuse after a lost or restored disk, it
 * first waits until enough acceptors have registered this node's data directory and reported their promises. (`RULES.md` §1, and §2, rule
 * 3)
 */
export class BallotAllocator implements Role<BallotMessage> {
  readonly #rounds: RoundAllocator;
  readonly #survey: PromiseSurvey<PromisedBallotRequest>;
  readonly #quorum: QuorumSystem;
  #highest: Ballot = NO_BALLOT;
  /**
   * Tracks membership changes, to determine in which reconfiguration phase this proposer may use ballots. Undefined with fixed membership.
   */
  readonly #phase: ConfigPhaseTracker | undefined;

  /**
   * `retry` is the interval in ms for resending requests to the acceptors. `onReady` is called when their replies allow the proposer to use
   * ballots.
   */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<
      RecordDataDirectory | RecordDataDirectoryRetryTimer | PromisedBallotRequest | ProbeTimer | CheckpointDurable
    >,
    { acceptors, quorum }: Pick<Placement, 'acceptors' | 'quorum'>,
    private readonly retry: number,
    private readonly onReady: () => void,
    private readonly members?: InheritedMembership,
  ) {
    this.#rounds = new RoundAllocator(context, effects, acceptors, retry);
    this.#survey = new PromiseSurvey<PromisedBallotRequest>(context, effects, quorum, (nonce) => ({ kind: 'probe', nonce }));
    this.#quorum = quorum;
    if (members?.canChange !== true) return;
    const log = {
      used: () => this.#highest.round,
      observeRound: (round: number) => this.#raiseHighest({ round, node: context.self.node }),
    };
    const sendProbe = (node: string, nonce: number, term: number | undefined): void =>
      effects.send(context.address('acceptor', node), { kind: 'probe', nonce, term });
    this.#phase = new ConfigPhaseTracker(context, members, log, retry, sendProbe, () => onReady());
  }

  start(): void {
    this.#rounds.start();
    this.probeTimer();
  }

  /**
   * The members of the reconfiguration phase in which this proposer may use ballots. Undefined while it may use none, or with fixed
   * membership.
   */
  get term(): ConfigPhase | undefined {
    return this.#phase?.current;
  }

  /** Applies a membership update. Returns false if the update is not new, or the membership is fixed. */
  learn(membership: Membership): boolean {
    if (this.members?.learn(membership) !== true) return false;
    const { self, generation } = this.context;
    // If the membership lists this node with its data directory id, it need not register that id with the acceptors before it takes
    // ballots.
    if (membership.newest.members.some((member) => member.node === self.node && hasGeneration(member, generation, { ifFounder: false })))
      this.#rounds.enableWithoutEnrolment();
    this.#checkTerm();
    return true;
  }

  /** Records that ballots of this round exist, so that the next ballot is higher. */
  observeRound(round: number): void {
    this.#raiseHighest({ round, node: this.context.self.node });
    this.#checkTerm();
  }

  /** The highest ballot seen from other nodes. */
  get highest(): Ballot {
    return this.#highest;
  }

  get mayTake(): boolean {
    return this.#rounds.canAllocate && (this.#phase === undefined ? this.#isSurveyed : this.#phase.current !== undefined);
  }

  /** Takes a ballot higher than all ballots seen. Requires `mayTake`. */
  take(): Ballot {
    const ballot = { round: this.#rounds.allocate(this.#highest.round), node: this.context.self.node };
    if (this.context.tracing) this.effects.trace({ event: 'stand', ballot, from: SLOT } satisfies ConsensusEvent);
    return ballot;
  }

  /** Records a ballot that an acceptor has promised, unless it is implausibly high. */
  seen(ballot: Ballot): void {
    if (!isPlausible(ballot, this.#highest.round, this.members?.termOf(ballot) ?? 0)) return;
    this.#raiseHighest(ballot);
    this.#checkTerm();
  }

  enrolled(response: DataDirectoryRecorded, acceptor: Address): void {
    const couldTake = this.mayTake;
    this.#rounds.onDataDirectoryRecorded(response, acceptor);
    if (!couldTake && this.mayTake) this.onReady();
  }

  'synod:recordDataDirectoryRetryTimer'(): void {
    this.#rounds.onRetryTimer();
  }

  probed({ nonce, promised, by }: PromisedBallotResponse, { node }: Address): void {
    if (this.#phase !== undefined) return this.#phase.onSurveyReply(node, { nonce, round: promised.round, by });
    if (!this.#survey.recordResponse(node, nonce)) return;
    if (this.#isSurveyed) this.effects.stopTimer('probe');
    this.seen(promised);
    if (this.mayTake) this.onReady();
  }

  probeTimer(): void {
    if (this.#phase !== undefined) {
      this.#phase.retryIfDue(this.context.now());
      this.#checkTerm();
    } else if (!this.#isSurveyed) {
      this.#survey.queryAcceptors();
      this.effects.startTimer('probe', this.retry, { kind: 'probeTimer' });
    }
  }

  checkpointed(): void {
    this.#rounds.onCheckpointDurable();
  }

  /**
   * True once enough acceptors of a fixed membership have reported their promises. If the node also has an acceptor, that one must have
   * replied too. An acceptor started from a stale copy of its data may never be allowed to reply, and its node then starts no futile ballots.
   */
  get #isSurveyed(): boolean {
    const { node } = this.context.self;
    if (this.#quorum.members.includes(node) && !this.#survey.has(node)) return false;
    return this.#survey.done;
  }

  #raiseHighest(ballot: Ballot): void {
    if (ballot.round > 0) this.#highest = higherBallot(ballot, this.#highest);
  }

  #checkTerm(): void {
    this.#phase?.checkForNewPhase();
    if (this.#phase?.isSurveying) this.effects.startTimer('probe', this.retry, { kind: 'probeTimer' });
  }
}

/** A role that owns ballots, without the handlers that `BallotAllocator` provides. `In` is the union of the messages that both handle. */
export type OwningBallots<In extends Message> = Role<Exclude<In, BallotMessage>> & { readonly ballots: BallotAllocator };

/** Combines a role with its `BallotAllocator`, which starts first and handles its own messages. */
export const owningBallots = <In extends Message>(owner: OwningBallots<In>): Role<In> =>
  extended<BallotMessage, Exclude<In, BallotMessage>>(owner.ballots, owner) as Role<In>;
