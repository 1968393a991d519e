import type { Address } from '../../../../actor/address.js';
import { emitEvent } from '../../../../status/events.js';
import { Kind } from '../../messages/kinds.js';
import type { DiskFull, Request } from '../../messages.js';
import type { LeaderContext, LeaderFeature } from '../leader-feature.js';

/** Number of heartbeat intervals without a disk-full report (`DiskFull`) after which an acceptor counts as having disk space again. */
const DISK_FULL_TTL_HEARTBEATS = 10;
/**
 * Limits the commands that the leader still accepts after the disks become full, from proposers that do not know yet, to `window.bytes`
 * (the limit on proposals in flight) divided by this. They use the disk space kept in reserve.
 */
const LATE_WINDOW_DIVISOR = 4;

/**
 * Disk-full backpressure: the leader accepts no new commands while the acceptors with free space are not a phase-2 quorum. All acceptors
 * hold the same log, so their disks fill at about the same time. The remaining space is kept for heartbeats, elections and snapshots, so
 * that reads continue.
 */
export class DiskBackpressure implements LeaderFeature {
  readonly #reportedFullAt = new Map<string, number>();
  /** The nodes whose full disks block new commands. Usually empty. */
  nodes: readonly string[] = [];
  /** Bytes of commands that have reached this leader since the acceptors' disks became full. Only a small allowance of them is accepted. */
  #lateBytes = 0;

  constructor(private readonly leader: Pick<LeaderContext, 'context' | 'effects' | 'placement' | 'options' | 'truncation'>) {}

  /** True while the disks are full. This keeps heartbeats going, which detect when space is free again. */
  get isBusy(): boolean {
    return this.nodes.length > 0;
  }

  onDiskFull(_: DiskFull, { node }: Address): void {
    this.#reportedFullAt.set(node, this.leader.context.now());
  }

  onHeartbeat(alive: ReadonlySet<string>): void {
    this.#update(alive);
    if (this.isBusy) this.leader.truncation.truncateTail();
  }

  #update(alive: ReadonlySet<string>): void {
    const { context, options, placement } = this.leader;
    const since = context.now() - DISK_FULL_TTL_HEARTBEATS * options.heartbeat;
    for (const [node, at] of this.#reportedFullAt) if (at < since) this.#reportedFullAt.delete(node);
    const withSpace = new Set([...alive].filter((node) => !this.#reportedFullAt.has(node)));
    const wasFull = this.isBusy;
    this.nodes = placement.quorum.isPhase2(withSpace) ? [] : [...this.#reportedFullAt.keys()].sort();
    if (this.isBusy === wasFull) return;
    this.#lateBytes = 0;
    this.#reportChange();
  }

  /** While the disks are full, notifies the proposer, and accepts only a small allowance of commands that were already on their way. */
  acceptsRequest({ origin, seq, payload }: Request): boolean {
    if (!this.notifyIfFull(origin)) return true;
    // While the disks are full, refuse requests to open a session (`seq` 0). A proposer that was notified of full disks reopens its session
    // before it sends any command, so this holds it back until there is space.
    if (seq === 0) return false;
    this.#lateBytes += payload.length;
    return this.#lateBytes <= this.leader.options.window.bytes / LATE_WINDOW_DIVISOR;
  }

  /** If full disks block new commands, reports that to `proposer` (`DiskFull`) and returns true. Otherwise returns false. */
  notifyIfFull(proposer: string): boolean {
    if (!this.isBusy) return false;
    const { context, effects } = this.leader;
    effects.send(context.address('proposer', proposer), { kind: Kind.diskFull, nodes: this.nodes });
    return true;
  }

  #reportChange(): void {
    const { effects } = this.leader;
    if (!this.isBusy) {
      emitEvent(effects, { event: 'disks have room' });
      return;
    }
    const reason = `the disks of ${this.nodes.join(', ')} are nearly full: new commands are refused; reads still work. Free disk space there`;
    emitEvent(effects, { event: 'disks full', nodes: this.nodes, reason });
  }
}
