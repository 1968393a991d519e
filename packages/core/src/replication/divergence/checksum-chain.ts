import { ByteReader } from '../../encoding/byte-reader-writer.js';
import { extendDigest } from '../../encoding/digest.js';
import { encodeField } from '../../encoding/field-bytes.js';
import { index, list, structure, u32 } from '../../encoding/field-codecs.js';
import { partitionPoint } from '../partition-point.js';

/** A replica's write checksum after it has executed all slots below `next`. */
export interface ChecksumAt {
  readonly next: number;
  readonly checksum: number;
}

export const NO_CHECKSUM: ChecksumAt = { next: 0, checksum: 0 };
export const checksumAt = structure<ChecksumAt>({ next: index, checksum: u32 });

/** The checksum after a slot that has changed it. */
export interface ChainLink extends ChecksumAt {
  /** The digest after each command of a batch. It only serves to name the command on which replicas differ. */
  readonly commands?: readonly number[] | undefined;
}

/** The part of a chain that a snapshot holds. */
export interface ChainState {
  /** The tie-break round that has chosen this state. It is 0 until the first tie. */
  readonly round: number;
  /** The position after the last change of the acceptors. */
  readonly membersEnd: number;
  readonly head: ChecksumAt;
  readonly confirmed: ChecksumAt;
  /** The changes after `confirmed`, oldest first. */
  readonly unconfirmed: readonly ChainLink[];
}

const EMPTY_CHAIN: ChainState = { round: 0, membersEnd: 0, head: NO_CHECKSUM, confirmed: NO_CHECKSUM, unconfirmed: [] };
const chainField = structure<ChainState>({
  round: index,
  membersEnd: index,
  head: checksumAt,
  confirmed: checksumAt,
  unconfirmed: list(checksumAt, 12),
});

/** Max number of unconfirmed slots for which the digests of single commands are kept. */
const MAX_DETAILED_LINKS = 4096;

/** Throws `MalformedError`. */
export const decodeChain = (bytes: Uint8Array | undefined): ChainState =>
  bytes?.length ? chainField.read(new ByteReader(bytes)) : EMPTY_CHAIN;

/** Returns the checksum at an executed position, or undefined if that precedes the confirmed one. */
export const checksumIn = ({ confirmed, unconfirmed }: ChainState, position: number): number | undefined =>
  position < confirmed.next ? undefined : (unconfirmed[countUpTo(unconfirmed, position) - 1] ?? confirmed).checksum;

const countUpTo = (links: readonly ChecksumAt[], position: number): number => partitionPoint(links, ({ next }) => next <= position);

/**
 * A running checksum of all writes of a replica, and its history since the last confirmed position. Two replicas with the same checksum at
 * a position have made the same writes below it. (`RULES.md` §4.13)
 */
export class ChecksumChain implements ChainState {
  /** True if the log format and the state machine call for confirmation. Only then does the replica extend the chain. */
  isActive = false;
  /** True if writes wait for confirmation. Otherwise, as with `confirm: false` or outside a node, each counts as confirmed at once. */
  isEnforced = false;
  round = 0;
  membersEnd = 0;
  head = NO_CHECKSUM;
  confirmed = NO_CHECKSUM;
  unconfirmed: ChainLink[] = [];

  /** True if callers see only confirmed states. A chain that has ended still has its last links confirmed. */
  get isConfirming(): boolean {
    return this.isEnforced && (this.isActive || this.unconfirmed.length > 0);
  }

  get isConfirmed(): boolean {
    return this.unconfirmed.length === 0;
  }

  extend(slot: number, digest: number, commands?: readonly number[]): void {
    const checksum = extendDigest(extendDigest(this.head.checksum, slot + 1), digest);
    this.head = { next: slot + 1, checksum };
    if (!this.isEnforced) this.confirmed = this.head;
    else this.unconfirmed.push({ next: slot + 1, checksum, commands: this.unconfirmed.length < MAX_DETAILED_LINKS ? commands : undefined });
  }

  /** Marks the slots below an executed position as confirmed. */
  confirm(position: number): void {
    if (position <= this.confirmed.next) return;
    this.confirmed = { next: position, checksum: checksumIn(this, position) as number };
    this.unconfirmed.splice(0, countUpTo(this.unconfirmed, position));
  }

  /** Returns undefined if the chain has never been extended. */
  encode(): Uint8Array | undefined {
    if (this.head.next === 0 && this.round === 0) return undefined;
    return encodeField(chainField, this);
  }

  restore({ round, membersEnd, head, confirmed, unconfirmed }: ChainState): void {
    Object.assign(this, { round, membersEnd, head, confirmed, unconfirmed: [...unconfirmed] });
    if (!this.isEnforced) this.confirm(head.next);
  }
}
