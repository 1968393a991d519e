import type { Command } from '../command.js';
import type { Executed } from '../messages.js';
import type { Placement } from '../view-quorums.js';

/** A command in flight, and the replies received for it. */
export class PendingCommand {
  /** The acceptors that have replied, grouped by the view, slot and log hash that they reported. */
  readonly #replies = new Map<string, Set<string>>();
  sendCount = 0;
  /** When the proposer last sent this command to the acceptors, in ms. */
  sentAt = 0;

  constructor(readonly command: Command) {}

  /** Records a reply. Returns the acceptors with matching replies if they form the required quorum. */
  recordReply({ view, slot, hash, needs }: Executed, node: string, { majority, fast }: Placement): readonly string[] | undefined {
    if (needs === 'nobody else') return [node];
    const key = `${view} ${slot} ${hash}`;
    const nodes = this.#replies.getOrInsertComputed(key, () => new Set());
    nodes.add(node);
    return nodes.size >= (needs === 'majority' ? majority : fast) ? [...nodes] : undefined;
  }
}
