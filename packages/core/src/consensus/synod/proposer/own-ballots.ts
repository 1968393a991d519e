import type { ActorContext } from '../../../actor/actor.js';
import type { Address } from '../../../actor/address.js';
import type { Effects } from '../../../actor/effect.js';
import type { Message } from '../../../actor/envelope.js';
import { extended, type Role } from '../../../actor/react.js';
import type { Membership } from '../../../replication/log/membership.js';
import { type Ballot, higherBallot, NO_BALLOT } from '../../ballot.js';
import type { Checkpointed } from '../../eager-checkpointer.js';
import type { Enrol, Enrolled, EnrolTimer } from '../../enrolment/messages.js';
import { isPlausible } from '../../membership/config-phase.js';
import type { ConfigPhase, PhaseMembers } from '../../membership/phase-members.js';
import { ProposerPhase } from '../../membership/proposer-phase.js';
import { RoundAllocator } from '../../round-allocator.js';
import type { ConsensusEvent } from '../../trace-events.js';
import type { Probe, Probed, ProbeTimer } from '../messages.js';
import type { Placement } from '../placement.js';
import { SLOT } from '../value-entry.js';
import { FirstBallot } from './first-ballot.js';

/** The messages of `OwnBallots`, which determine when a proposer may take a ballot. */
export type BallotMessage = Enrolled | EnrolTimer | Probed | ProbeTimer | Checkpointed;

/**
 * Allocates a proposer's ballots. (`RULES.md` §1, and §2, rule 3) A ballot may be taken once enough acceptors have this node on record and
 * have reported their promises. Each ballot is higher than all ballots seen, and is used only once.
 */
export class OwnBallots implements Role<BallotMessage> {
  readonly #rounds: RoundAllocator;
  readonly #first: FirstBallot;
  #highest: Ballot = NO_BALLOT;
  /** Tracks the term in which this proposer may take ballots. Set only if the membership can change. */
  readonly #own: ProposerPhase | undefined;

  /** `retry` is the time in ms before an unanswered request is resent. `ready` is called whenever a reply allows a ballot to be taken. */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<Enrol | EnrolTimer | Probe | ProbeTimer | Checkpointed>,
    { acceptors, quorum }: Pick<Placement, 'acceptors' | 'quorum'>,
    private readonly retry: number,
    private readonly ready: () => void,
    private readonly members?: PhaseMembers,
  ) {
    this.#rounds = new RoundAllocator(context, effects, acceptors, retry);
    this.#first = new FirstBallot(context, effects, quorum, retry);
    if (members?.canChange !== true) return;
    const log = { used: () => this.#highest.round, seen: (round: number) => this.#heard({ round, node: context.self.node }) };
    const ask = (node: string, nonce: number, term: number | undefined): void =>
      effects.send(context.address('acceptor', node), { kind: 'probe', nonce, term });
    this.#own = new ProposerPhase(context, members, log, retry, ask, () => ready());
  }

  start(): void {
    this.#rounds.start();
    this.probeTimer();
  }

  /** The term in which this proposer may currently take ballots. */
  get term(): ConfigPhase | undefined {
    return this.#own?.current;
  }

  /** Applies a membership update. Returns false if the update is not new, or the membership is fixed. */
  learn(membership: Membership): boolean {
    if (this.members?.learn(membership) !== true) return false;
    const { self, generation } = this.context;
    // If the log lists this node with its generation, that is as good as being on the acceptors' record.
    if (membership.newest.members.some(({ node, data }) => node === self.node && data === generation)) this.#rounds.begin();
    this.#look();
    return true;
  }

  /** Records that ballots of this round exist, so that the next ballot is higher. */
  begun(round: number): void {
    this.#heard({ round, node: this.context.self.node });
    this.#look();
  }

  /** The highest ballot seen from other nodes. */
  get highest(): Ballot {
    return this.#highest;
  }

  get mayTake(): boolean {
    return this.#rounds.mayBeTaken && (this.#own === undefined ? this.#first.mayBeTaken : this.#own.current !== undefined);
  }

  /** Takes a ballot higher than all ballots seen. Requires `mayTake`. */
  take(): Ballot {
    const ballot = { round: this.#rounds.take(this.#highest.round), node: this.context.self.node };
    if (this.context.tracing) this.effects.trace({ event: 'stand', ballot, from: SLOT } satisfies ConsensusEvent);
    return ballot;
  }

  /** Records a ballot that an acceptor has promised, unless it is implausibly high. */
  seen(ballot: Ballot): void {
    if (!isPlausible(ballot, this.#highest.round, this.members?.termOf(ballot) ?? 0)) return;
    this.#heard(ballot);
    this.#look();
  }

  enrolled(answer: Enrolled, acceptor: Address): void {
    const couldTake = this.mayTake;
    this.#rounds.enrolled(answer, acceptor);
    if (!couldTake && this.mayTake) this.ready();
  }

  enrolTimer(): void {
    this.#rounds.enrolTimer();
  }

  probed({ nonce, promised, by }: Probed, { node }: Address): void {
    if (this.#own !== undefined) return this.#own.surveyed(node, { nonce, round: promised.round, by });
    if (!this.#first.answered(node, nonce)) return;
    this.seen(promised);
    if (this.mayTake) this.ready();
  }

  probeTimer(): void {
    if (this.#own === undefined) return this.#first.ask();
    this.#own.askAgain(this.context.now());
    this.#look();
  }

  checkpointed(): void {
    this.#rounds.checkpointed();
  }

  #heard(ballot: Ballot): void {
    if (ballot.round > 0) this.#highest = higherBallot(ballot, this.#highest);
  }

  #look(): void {
    this.#own?.look();
    if (this.#own?.isAsking) this.effects.startTimer('probe', this.retry, { kind: 'probeTimer' });
  }
}

/** A role that owns ballots, without the handlers that `OwnBallots` provides. `In` is the union of the messages that both handle. */
export type OwningBallots<In extends Message> = Role<Exclude<In, BallotMessage>> & { readonly ballots: OwnBallots };

/** Combines a role with its `OwnBallots`, which starts first and handles its own messages. */
export const owningBallots = <In extends Message>(owner: OwningBallots<In>): Role<In> =>
  extended<BallotMessage, Exclude<In, BallotMessage>>(owner.ballots, owner) as Role<In>;
