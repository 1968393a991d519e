import type { CanExecute, Newcomer, Progress, TellNode } from '../messages.js';

/** What was told, and when, ms. */
type Told<Message, More = unknown> = Omit<Message, 'kind'> & { readonly at: number } & More;
/** In which life of the node it was told, if that is known: after the next start it may be another program. */
interface InLife {
  readonly life: number | undefined;
}

/** What a node that may lead knows of another, or of itself: the last that its roles have told. What is missing was never told. */
export interface Peer {
  /** How far its learner is. `behind`: how many slots were chosen and not executed then. `isBelowTail`: acceptors may have forgotten some of these. */
  learner?: Told<Pick<Progress, 'applied' | 'snapshot' | 'by'>, { readonly behind: number; readonly isBelowTail: boolean }> | undefined;
  /** Which version of the state machine its program knows, if that is not in force yet. */
  program?: Told<CanExecute, InLife>;
  /** With which data it would vote, while it is no member with these. */
  newcomer?: Told<Newcomer> | undefined;
  /** The formats that it knows, and its clock less that of this node. `isPrompt`: it came so soon that its clock can be judged. */
  facts?: Told<TellNode, InLife & { readonly isPrompt: boolean }>;
  /** When it was asked for these last; and first, unless it has answered since. */
  askedAt?: number;
  openSince?: number | undefined;
  /** Its clock is known to be off. */
  isOff?: boolean;
}

/** One record a node. Those who handle a message write their part of it. */
export class Peers {
  readonly #peers = new Map<string, Peer>();

  of(node: string): Peer {
    let peer = this.#peers.get(node);
    if (peer === undefined) this.#peers.set(node, (peer = {}));
    return peer;
  }

  /** All that anything is known of. */
  get all(): Iterable<readonly [node: string, peer: Peer]> {
    return this.#peers;
  }
}
