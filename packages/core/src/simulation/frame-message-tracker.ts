import type { TracedEvent } from '../actor/tracer.js';

/**
 * Tracks which messages each frame carries, so that a lost frame can be reported as lost messages. The network sees only bytes, but a node
 * traces its messages just before it sends their frame. If they fill several frames, all are attributed to the first.
 */
export class FrameMessageTracker {
  readonly #unframed = new Map<string, TracedEvent[]>();

  /** Records an event that a node traced, if it is a send to another node. */
  onTraced(event: TracedEvent): void {
    if (event.event !== 'send') return;
    const { node } = event.to as { readonly node: string };
    if (node !== event.node) this.#unframed.getOrInsert(linkOf(event.node, node), []).push(event);
  }

  /** Removes and returns the messages of the frame that is being sent from `from` to `to`. */
  take(from: string, to: string): readonly TracedEvent[] {
    const link = linkOf(from, to);
    const sends = this.#unframed.get(link) ?? [];
    this.#unframed.delete(link);
    return sends;
  }

  /** Discards the messages that `from` traced but will never send. */
  discardFrom(from: string): void {
    for (const link of this.#unframed.keys()) if (link.startsWith(linkOf(from, ''))) this.#unframed.delete(link);
  }
}

const linkOf = (from: string, to: string): string => `${from} ${to}`;
