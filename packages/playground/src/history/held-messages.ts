import { type Ballot, formatBallot } from '@synod/core/consensus';
import type { HeldFrame, SimulatedNetwork } from '@synod/core/internal/simulation';
import type { TracedEvent } from '@synod/core/tracing';

/** A message that is held until the user delivers it. */
export interface HeldMessageView {
  readonly from: string;
  readonly to: string;
  /** The message's kind and ballot, by which a user action refers to it. */
  readonly what: string;
  readonly kind: string;
  readonly text: string;
}

type MessageRef = Pick<HeldMessageView, 'from' | 'to' | 'what'>;

/** The message kinds that are held until the user delivers them: those of the Paxos paper. */
const HELD_KINDS = ['prepare', 'promise', 'accept', 'accepted', 'nack'];
/**
 * The message kind that is dropped while the user delivers messages by hand. A node that waits long sends its request to other proposers
 * too, which would only distract the user.
 */
const DROPPED_KIND = 'request';

const ballotIn = ({ message }: TracedEvent): Ballot => (message as { readonly ballot: Ballot }).ballot;
const kindIn = ({ message }: TracedEvent): string => (message as { readonly kind: string }).kind;

/** Holds the messages between nodes until the user delivers them. */
export class HeldMessages {
  /** Messages already delivered, kept to drop the retransmissions that nodes send until they get a reply. */
  #delivered: readonly MessageRef[] = [];
  #updates: { readonly at: number; readonly view: readonly HeldMessageView[] }[] = [];

  /** Starts holding Paxos messages on every link between `nodes`. `describe` returns the text that the user sees for a held message. */
  constructor(
    private readonly network: SimulatedNetwork,
    nodes: readonly string[],
    private readonly describe: (event: TracedEvent) => string,
  ) {
    for (const from of nodes)
      for (const to of nodes) {
        if (from === to) continue;
        for (const kind of HELD_KINDS) network.limitFrames([from, to], 0, 'held', { kind });
        network.limitFrames([from, to], 0, 'lost', { kind: DROPPED_KIND });
      }
  }

  /**
   * Rebuilds the list of messages that wait for the user, after one was held or delivered. Drops retransmissions of messages that are
   * already waiting or were delivered.
   */
  refresh(at: number): void {
    const views: HeldMessageView[] = [];
    for (const frame of this.network.held) {
      const view = this.#viewOf(frame);
      if (view === undefined) continue;
      if ([...views, ...this.#delivered].some((other) => isSame(view, other))) this.network.drop(frame);
      else views.push(view);
    }
    this.#updates.push({ at, view: views });
  }

  deliver(at: number, message: MessageRef): void {
    const frame = this.network.held.find((one) => isSame(this.#viewOf(one), message));
    if (frame === undefined) return;
    this.network.releaseHeldFrame(frame);
    this.#delivered = [...this.#delivered, message];
    this.refresh(at);
  }

  /**
   * Forgets which messages were delivered to or from a node that restarts, so that their retransmissions are not dropped as duplicates. The
   * node may have lost the originals.
   */
  clearDelivered(node: string): void {
    this.#delivered = this.#delivered.filter(({ from, to }) => from !== node && to !== node);
  }

  /** Returns each version of the list of held messages since the previous call, with its time, and then forgets these versions. */
  takeUpdates(): readonly { readonly at: number; readonly view: readonly HeldMessageView[] }[] {
    const updates = this.#updates;
    this.#updates = [];
    return updates;
  }

  #viewOf({ from, to, messages = [] }: HeldFrame): HeldMessageView | undefined {
    const event = messages.find((one) => HELD_KINDS.includes(kindIn(one)));
    return (
      event && { from, to, what: `${kindIn(event)} ${formatBallot(ballotIn(event))}`, kind: kindIn(event), text: this.describe(event) }
    );
  }
}

const isSame = (one: MessageRef | undefined, other: MessageRef): boolean =>
  one?.from === other.from && one.to === other.to && one.what === other.what;
