import { fields } from '@synod/core/consensus';
import type { ActorId } from '../actor-id.js';
import { type Binary, binary, text, union, versioned } from '../binary.js';
import type { Outcome } from '../outcome.js';
import type { CallId } from '../store/commands.js';

/** The length of the random prefix that all call ids of one caller share. */
export const CALLER_ID_CHARACTERS = 16;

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
  readonly args: Binary;
  /** The time for which the caller still waits. */
  readonly timeoutMs: number;
}

/**
 * A host's answer to an attempt:
 * - `logged`: the call's outcome, which the log has recorded;
 * - `unlogged`: the outcome of this attempt, which had no effect;
 * - `declined`: this attempt had no effect, for the reason in `outcome`, but a later one may succeed;
 * - `unsupported`: like `declined`, because the host's code cannot handle the call;
 * - `unknown`: this attempt may have committed, or still may.
 */
export interface Reply {
  readonly kind: 'reply';
  readonly id: string;
  readonly attempt: number;
  readonly status: 'logged' | 'unlogged' | 'declined' | 'unsupported' | 'unknown';
  readonly outcome: Outcome;
}

/** Asks a host to deliver an actor's messages, because the code on the `skipped` hosts cannot. */
export interface Handoff {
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

const { ascii, flag, index, list, message, oneOf, orNone, structure } = fields;

const item = union<Item>({
  request: message<Request>('request', {
    id: binary,
    expiresAt: index,
    attempt: index,
    incarnation: orNone(ascii),
    actor: text,
    method: text,
    args: binary,
    timeoutMs: index,
  }),
  reply: message<Reply>('reply', {
    id: binary,
    attempt: index,
    status: oneOf('logged', 'unlogged', 'declined', 'unsupported', 'unknown'),
    outcome: binary,
  }),
  handoff: message<Handoff>('handoff', { actor: text, skipped: list(ascii, 1) }),
  ping: message<{ kind: 'ping' }>('ping', {}),
  pong: message<{ kind: 'pong' }>('pong', {}),
});

const header = structure<Header>({ incarnation: ascii, isServing: flag, time: index, hosts: list(ascii, 1) });

export const packetCodec = versioned(structure<Packet>({ header, items: list(item, 1) }));

/** Splits items into packets of at most `maxBytes`. A larger item gets a packet of its own. */
export function* packetsOf(header: Header, items: readonly Item[], maxBytes: number): Generator<Uint8Array> {
  let first = 0;
  let bytes = 0;
  for (const [i, next] of items.entries()) {
    const size = item.size(next);
    if (i > first && bytes + size > maxBytes) {
      yield packetCodec.encode({ header, items: items.slice(first, i) });
      [first, bytes] = [i, 0];
    }
    bytes += size;
  }
  yield packetCodec.encode({ header, items: items.slice(first) });
}
