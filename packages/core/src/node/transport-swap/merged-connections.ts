import type { TransportStatus } from '../../transport/transport.js';
import type { Side } from './swap-plan.js';

/** Merges the connection events of two transports: a peer is connected while either of them reaches it. */
export class MergedConnections {
  readonly #isConnected = new Map<string, Partial<Record<Side, boolean>>>();
  readonly #isBrokerDown = { from: false, to: false };

  /** Returns whether the node should get this event. Undefined if it is not about the connection to a peer. */
  update(event: TransportStatus, side: Side): boolean | undefined {
    if (event.status === 'unreachable' || event.status === 'listening') this.#isBrokerDown[side] = event.status === 'unreachable';
    if (event.status !== 'connected' && event.status !== 'disconnected') return undefined;
    const otherSide = side === 'to' ? 'from' : 'to';
    const before = this.#isConnected.get(event.node) ?? {};
    const isOnOther = !this.#isBrokerDown[otherSide] && before[otherSide];
    this.#isConnected.set(event.node, { ...before, [side]: event.status === 'connected' });
    if (event.status === 'connected') return isOnOther !== true;
    // A peer that neither transport has reached yet may still answer on the other.
    const isLost = isOnOther === undefined ? before[side] === true : !isOnOther;
    if (isLost) this.forget(event.node);
    return isLost;
  }

  forget(node: string): void {
    this.#isConnected.delete(node);
  }
}
