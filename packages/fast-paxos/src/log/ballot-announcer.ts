import type { ActorContext, Effects } from '@synod/core/consensus';
import type { Roster } from '@synod/core/multi-paxos';
import type { BallotOpened, FastPaxosMessage } from './messages.js';

/** Time in ms after its last message for which a proposer outside the topology keeps getting announcements of open ballots. */
const EXTERNAL_PROPOSER_TTL_MS = 10_000;
const MAX_EXTERNAL_PROPOSERS = 1024;
/**
 * Interval in ms for resending the membership to a proposer outside the topology. Proposers in the topology learn it from their own nodes.
 */
const MEMBERS_RESEND_INTERVAL_MS = 1000;

interface ExternalProposer {
  readonly heardAt: number;
  readonly toldAt: number;
}

/** Announces a coordinator's open ballot to all proposers in the topology, and to recently active proposers outside it. */
export class BallotAnnouncer {
  /** Proposers outside the topology, least recently active first. */
  readonly #guests = new Map<string, ExternalProposer>();

  /** `opened` returns the announcement, or undefined if the ballot is not open. */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<FastPaxosMessage>,
    private readonly proposers: readonly string[],
    private readonly roster: Pick<Roster, 'membership'>,
    private readonly opened: () => BallotOpened | undefined,
  ) {}

  heard(node: string): void {
    if (this.proposers.includes(node)) return;
    const now = this.context.now();
    const known = this.#guests.get(node);
    const isTold = known !== undefined && now - known.toldAt < MEMBERS_RESEND_INTERVAL_MS;
    if (!isTold) this.#tellMembers(node);
    if (known === undefined) this.tell(node);
    this.#guests.delete(node);
    this.#guests.set(node, { heardAt: now, toldAt: isTold ? known.toldAt : now });
    if (this.#guests.size > MAX_EXTERNAL_PROPOSERS) this.#guests.delete(this.#guests.keys().next().value as string);
  }

  tellAll(now: number): void {
    for (const node of this.proposers) this.tell(node);
    for (const [node, { heardAt }] of this.#guests)
      if (now - heardAt < EXTERNAL_PROPOSER_TTL_MS) this.tell(node);
      else this.#guests.delete(node);
  }

  tell(node: string): void {
    const opened = this.opened();
    if (opened !== undefined) this.effects.send(this.context.address('proposer', node), opened);
  }

  /** Sends the membership to a proposer, which must know a ballot's acceptors to propose to them. */
  #tellMembers(node: string): void {
    const { membership } = this.roster;
    if (membership.newest.version > 0) this.effects.send(this.context.address('proposer', node), { kind: 'members', membership });
  }
}
