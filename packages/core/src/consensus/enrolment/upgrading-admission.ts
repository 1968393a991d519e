import type { ActorContext } from '../../actor/actor.js';
import type { Address } from '../../actor/address.js';
import type { Effects } from '../../actor/effect.js';
import { index, message, since } from '../../encoding/field-codecs.js';
import type { WireMessages } from '../../encoding/message-codec.js';
import { FORMATLESS } from '../../replication/format-rules.js';
import type { AdmissionState } from './admission-log.js';
import type { AdmissionMessage, DataDirectoryRecorded, RecordDataDirectory } from './messages.js';
import { type AdmittedAmong, VoterAdmission } from './voter-admission.js';

/**
 * Announces the newest data format that the sending acceptor can execute. Sent directly before each reply to another acceptor's request to
 * register its data (`RecordDataDirectory`).
 */
export interface SupportedFormat {
  readonly kind: 'supportedFormat';
  readonly format: number;
}

/**
 * Codec for the message that announces the newest data format a node supports. Earlier releases do not know it, so list it under `later` in
 * the acceptor's role definition, with the other messages that they skip and never send.
 */
export const supportedFormatWire: WireMessages<SupportedFormat> = {
  supportedFormat: since(8, message<SupportedFormat>('supportedFormat', { format: index })),
};

/** The acceptor's hook for proposing a data format upgrade: a command that switches every replica's state machine to the newer format. */
export interface Upgrader {
  /**
   * Called after each `DataDirectoryRecorded` reply from a member. Proposes the data format upgrade if all members support it (`commonFormat`) and it has
   * not happened yet.
   */
  proposeUpgrade(): void;
}

/**
 * Extends `VoterAdmission`, which decides whether an acceptor may vote, to detect when all members can execute a newer data format, so that the
 * upgrade can be proposed. It serves protocols with fixed members whose log records no format version.
 *
 * Members announce their support with each reply to `RecordDataDirectory`, which is retried until all have replied. The nodes of a new group need replies
 * from all members anyway, so they propose the upgrade before they vote for any command.
 */
export class UpgradingAdmission extends VoterAdmission {
  readonly #effects: Effects<SupportedFormat>;
  readonly #members: readonly string[];
  /**
   * The newest data format that each member has announced. Cleared with each new epoch of this acceptor's data,
   * because a member may have been downgraded since.
   */
  readonly #formats = new Map<string, number>();

  /** `upgrader` is undefined if the state machine is not a value, and so has no format. */
  constructor(
    context: ActorContext,
    effects: Effects<AdmissionMessage | SupportedFormat>,
    membership: AdmittedAmong,
    retryMs: number,
    state: AdmissionState,
    private readonly upgrader: Upgrader | undefined,
  ) {
    super(context, effects, membership, retryMs, state);
    this.#effects = effects;
    this.#members = membership.acceptors;
  }

  /** The newest format that all members support, or 0 while this acceptor may propose no upgrade. */
  get commonFormat(): number {
    if (this.upgrader === undefined || !this.mayVote) return 0;
    return Math.min(FORMATLESS.newest, ...this.#members.map((node) => this.#formats.get(node) ?? 0));
  }

  announced({ format }: SupportedFormat, { node }: Address): void {
    this.#formats.set(node, format);
  }

  override enrol(request: RecordDataDirectory, sender: Address): void {
    if (this.upgrader !== undefined) this.#effects.send(sender, { kind: 'supportedFormat', format: FORMATLESS.newest });
    super.enrol(request, sender);
  }

  override enrolled(answer: DataDirectoryRecorded, from: Address): void {
    super.enrolled(answer, from);
    this.upgrader?.proposeUpgrade();
  }

  /** A member may have been downgraded to an earlier release since it last replied. */
  override epochTimer(): void {
    this.#formats.clear();
    super.epochTimer();
  }
}
