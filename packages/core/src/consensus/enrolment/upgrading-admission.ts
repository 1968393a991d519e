import type { ActorContext } from '../../actor/actor.js';
import type { Address } from '../../actor/address.js';
import type { Effects } from '../../actor/effect.js';
import { index, message, since } from '../../encoding/fields.js';
import type { WireMessages } from '../../encoding/message-codec.js';
import { TRACKED_FORMAT } from '../../replication/log/entry.js';
import { Admission, type AdmittedAmong } from './admission.js';
import type { AdmissionState } from './admission-log.js';
import type { AdmissionMessage, Enrol, Enrolled } from './messages.js';

/** Sent between acceptors directly before `enrolled`: the newest format of replicated values that the sender can execute. */
export interface SupportedFormat {
  readonly kind: 'supportedFormat';
  readonly format: number;
}

/** Codec for `later` of the acceptor role. Earlier releases skip the message and never send it. */
export const supportedFormatWire: WireMessages<SupportedFormat> = {
  supportedFormat: since(8, message<SupportedFormat>('supportedFormat', { format: index })),
};

/** The component of an acceptor that proposes the command to upgrade a replicated value. */
export interface Upgrader {
  /** Called after each enrolment reply. Proposes the upgrade if `mayUpgrade` is true and the value is not upgraded yet. */
  proposeUpgrade(): void;
}

/**
 * An `Admission` that also detects whether all members support format 8, for protocols with fixed members and no log formats. Support is
 * announced with each enrolment reply, and enrolment is retried until every member has replied. A new group is formed by nodes that have
 * replies from all members, so they propose the upgrade before they vote for any command.
 */
export class UpgradingAdmission extends Admission {
  readonly #effects: Effects<SupportedFormat>;
  readonly #members: readonly string[];
  /** The members that have announced support in the current epoch. */
  readonly #supporters = new Set<string>();

  /** Without an `upgrader` this node announces nothing, so no member proposes an upgrade. */
  constructor(
    context: ActorContext,
    effects: Effects<AdmissionMessage | SupportedFormat>,
    among: AdmittedAmong,
    retry: number,
    state: AdmissionState,
    private readonly upgrader: Upgrader | undefined,
  ) {
    super(context, effects, among, retry, state);
    this.#effects = effects;
    this.#members = among.acceptors;
  }

  get mayUpgrade(): boolean {
    return this.upgrader !== undefined && this.#members.every((node) => this.#supporters.has(node)) && this.mayVote;
  }

  announced({ format }: SupportedFormat, { node }: Address): void {
    if (format >= TRACKED_FORMAT) this.#supporters.add(node);
  }

  override enrol(request: Enrol, asker: Address): void {
    if (this.upgrader !== undefined) this.#effects.send(asker, { kind: 'supportedFormat', format: TRACKED_FORMAT });
    super.enrol(request, asker);
  }

  override enrolled(answer: Enrolled, from: Address): void {
    super.enrolled(answer, from);
    this.upgrader?.proposeUpgrade();
  }

  /** Discards the announcements, because a member may have been rolled back to an earlier release since it last replied. */
  override epochTimer(): void {
    this.#supporters.clear();
    super.epochTimer();
  }
}
