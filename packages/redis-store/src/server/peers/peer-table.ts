import type { Member } from '@synod/core';
import { SubscriptionCounts } from '../../store/subscription-counts.js';
import type { ClientAddress } from '../settings.js';
import type { PeerMessageOf } from './peer-channel.js';

interface Peer {
  readonly run: string;
  readonly counts: SubscriptionCounts;
  sequence: number;
  address: Omit<ClientAddress, 'id'> | undefined;
  /**
   * Whether the other node is reachable. `returned` means that it is back after being down, but has not resent its pub/sub subscriber
   * counts yet.
   */
  state: 'up' | 'down' | 'returned';
}

/**
 * The subscriber counts and addresses that the other nodes' Redis servers have announced. This is soft state: it is not in snapshots, and
 * is requested again when lost.
 */
export class PeerTable {
  readonly #peers = new Map<string, Peer>();

  /**
   * Applies an update of another node's subscriber counts and address. Returns false if earlier updates from the sending process were
   * missed, so that its counts are incomplete.
   */
  update({ node, run, sequence, sync, address, payload }: PeerMessageOf<'subscriptions'>): boolean {
    const known = this.#peers.get(node);
    const peer: Peer = known?.run === run ? known : { run, sequence: 0, counts: new SubscriptionCounts(), address, state: 'up' };
    // Ignore a stale update: one that timed out may reach the log after its retry.
    if (sequence <= peer.sequence) return true;
    this.#peers.set(node, Object.assign(peer, { sequence, address, state: 'up' }));
    peer.counts.update(payload);
    return known === undefined || known === peer || sync;
  }

  /**
   * Stops counting the subscribers of nodes that are down or are not members. Returns true if a node has come back and must be asked for
   * its subscriber counts.
   */
  updateLiveness(members: readonly Member[]): boolean {
    let hasReturned = false;
    for (const [node, peer] of this.#peers) {
      if (!members.some((member) => member.node === node && member.answers)) peer.state = 'down';
      else if (peer.state === 'down') {
        peer.state = 'returned';
        hasReturned = true;
      }
    }
    return hasReturned;
  }

  /** Forgets the subscriber counts of all other nodes, but keeps their addresses. */
  forgetCounts(): void {
    for (const [node, peer] of this.#peers) this.#peers.set(node, { ...peer, counts: new SubscriptionCounts() });
  }

  *livePeers(): Iterable<readonly [node: string, counts: SubscriptionCounts]> {
    for (const [node, { state, counts }] of this.#peers) if (state === 'up') yield [node, counts];
  }

  addressOf(id: string): ClientAddress | undefined {
    const address = this.#peers.get(id)?.address;
    return address && { id, ...address };
  }
}
