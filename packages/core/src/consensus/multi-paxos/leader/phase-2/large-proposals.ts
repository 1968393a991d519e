import { contentBytesOf, type Entry, sizeOfEntry } from '../../../../replication/log/entry.js';
import { Kind } from '../../messages/kinds.js';
import { LinkDelays } from '../../shared/link-delays.js';
import { LARGE_MESSAGE_BYTES, LinkSpeed } from '../../shared/link-speed.js';
import type { Phase2Context } from './phase-2-context.js';

/**
 * Tracks the open proposals that may occupy a link for longer than a timeout. A receiver learns of a frame only once it is complete, so a
 * heartbeat announces each one. (`RULES.md` §4.4)
 */
export class LargeProposals {
  /** The time in ms that the largest one may take. Each vote restarts the timeouts, so those ahead of it do not count. */
  allowanceMs = 0;
  /** By slot. */
  readonly #open = new Map<number, { readonly bytes: number; readonly sentAt: number }>();
  readonly #speed = new LinkSpeed();

  constructor(private readonly leader: Pick<Phase2Context, 'context' | 'effects' | 'options' | 'placement' | 'ballot'>) {}

  /** Call before an Accept is sent. */
  announce(first: number, entries: readonly Entry[], commit: number): void {
    const at = entries.findIndex(isLarge);
    if (at < 0) return;
    const { context, effects, placement, ballot } = this.leader;
    this.#open.set(first + at, { bytes: entries.reduce((sum, entry) => sum + sizeOfEntry(entry), 0), sentAt: context.now() });
    this.update(commit);
    const delayMs = context.shared?.(LinkDelays).outgoingMs(context.now());
    for (const node of placement.leaders)
      if (node !== context.self.node)
        effects.send(context.address('leader', node), { kind: Kind.leaderHeartbeat, ballot, commit, delayMs });
  }

  /** Call when the commit index has advanced, and with each heartbeat. */
  update(commit: number): void {
    if (this.#open.size === 0) return;
    const { context, options } = this.leader;
    const now = context.now();
    let maxBytes = 0;
    for (const [slot, { bytes, sentAt }] of this.#open)
      if (slot >= commit) maxBytes = Math.max(maxBytes, bytes);
      else {
        this.#speed.onAnswered(bytes, now - sentAt);
        this.#open.delete(slot);
      }
    this.allowanceMs = Math.min(this.#speed.allowanceMs(maxBytes), Math.ceil(options.election.max));
    context.shared?.(LinkDelays).setOutgoing(context.self.group, this.allowanceMs, now);
  }
}

const isLarge = (entry: Entry): boolean => contentBytesOf(entry) > LARGE_MESSAGE_BYTES;
