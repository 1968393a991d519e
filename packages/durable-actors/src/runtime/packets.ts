import type { ActorId } from '../actor-id.js';
import { formatCodec } from '../format.js';
import type { Outcome } from '../outcome.js';
import type { CallId } from '../store/commands.js';
import type { Encoded } from '../values.js';

/** The length of the random prefix that all call ids of one caller share. */
export const CALLER_ID_CHARACTERS = 16;
/** The approximate size of an item without its actor, arguments and outcome. */
const ITEM_OVERHEAD_BYTES = 300;

/** One attempt of a call. */
export interface Request extends CallId {
  readonly kind: 'request';
  /** Numbers the attempts of all calls of one caller, in the order in which they were first sent. */
  readonly attempt: number;
  /**
   * For a first attempt, the incarnation of the only host that may run it. Undefined for a retry, which is any attempt after one that may
   * have committed, or still may.
   */
  readonly incarnation: string | undefined;
  readonly actor: ActorId;
  readonly method: string;
  readonly args: Encoded;
  /** The time for which the caller still waits. */
  readonly timeoutMs: number;
}

/**
 * A host's answer to an attempt:
 * - `logged`: the call's outcome, which the log has recorded;
 * - `unlogged`: the outcome of this attempt, which had no effect;
 * - `declined`: this attempt had no effect, but a later one may succeed. `outcome` may give the reason;
 * - `conflict`: like `declined`, because the turn ran on stale state. The caller tries again at once;
 * - `unsupported`: like `declined`, because the host's code cannot handle the call;
 * - `unknown`: this attempt may have committed, or still may.
 */
export interface Reply {
  readonly kind: 'reply';
  readonly id: string;
  readonly attempt: number;
  readonly status: 'logged' | 'unlogged' | 'declined' | 'conflict' | 'unsupported' | 'unknown';
  readonly outcome: Outcome | undefined;
}

/** Asks a host to deliver an actor's messages, because the code on the `skipped` hosts cannot. */
interface Handoff {
  readonly kind: 'handoff';
  readonly actor: ActorId;
  readonly skipped: readonly string[];
}

/** A `ping` asks for a `pong`. Only the headers of their packets matter. */
export type Probe = { readonly kind: 'ping' } | { readonly kind: 'pong' };

export type Item = Request | Reply | Handoff | Probe;

/** The sender's status, which every packet carries. */
export interface Header {
  /** A random id that changes whenever the host forgets which first attempts it has seen. */
  readonly incarnation: string;
  readonly isServing: boolean;
  /** The sender's estimate of log time. */
  readonly time: number;
  /** The hosts that the sender considers live. */
  readonly hosts: readonly string[];
}

export interface Packet {
  readonly header: Header;
  readonly items: readonly Item[];
}

export const packetCodec = formatCodec<Packet>();

/** Splits items into packets of at most `maxBytes`. */
export function* packetsOf(header: Header, items: readonly Item[], maxBytes: number): Generator<Uint8Array> {
  let first = 0;
  let bytes = 0;
  for (let i = 0; i < items.length; i++) {
    const { actor = '', args = '', outcome = '' } = items[i] as Partial<Request> & { readonly outcome?: Outcome };
    // In JSON, a character needs at most six bytes. An item whose estimate exceeds `maxBytes` gets a packet of its own.
    const size = ITEM_OVERHEAD_BYTES + 6 * (actor.length + args.length + outcome.length);
    if (i > first && bytes + size > maxBytes) {
      yield packetCodec.encode({ header, items: items.slice(first, i) });
      [first, bytes] = [i, 0];
    }
    bytes += size;
  }
  yield packetCodec.encode({ header, items: items.slice(first) });
}
