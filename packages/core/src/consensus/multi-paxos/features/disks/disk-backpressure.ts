import type { Request } from '../../messages.js';
import type { LeaderContext, LeaderPart } from '../../parts.js';

/** Number of heartbeats without `NoRoom` after which an acceptor counts as having disk space again. */
const DISK_FULL_TTL_HEARTBEATS = 10;
/** Proposers that do not know of the full disks yet may still submit the window's bytes divided by this. That uses the disks' reserve. */
const LATE_WINDOW_DIVISOR = 4;

/**
 * Disk-full backpressure: the leader accepts no new commands while the acceptors with free space are not a phase-2 quorum. All acceptors
 * hold the same log, so their disks fill at about the same time. The remaining space is kept for heartbeats, elections and snapshots, so
 * that reads continue.
 */
export class DiskBackpressure implements LeaderPart {
  readonly #toldAt = new Map<string, number>();
  #nodes: readonly string[] = [];
  /** Bytes of commands received since the disks became full. */
  #late = 0;

  constructor(private readonly leader: Pick<LeaderContext, 'context' | 'effects' | 'placement' | 'options' | 'truncation'>) {}

  /** The nodes whose full disks block new commands. Usually empty. */
  get nodes(): readonly string[] {
    return this.#nodes;
  }

  /** True while the disks are full. This keeps heartbeats going, which detect when space is free again. */
  get isBusy(): boolean {
    return this.#nodes.length > 0;
  }

  /** Records that the acceptor's disk is nearly full. */
  told(node: string): void {
    this.#toldAt.set(node, this.leader.context.now());
  }

  beat(alive: ReadonlySet<string>): void {
    this.#look(alive);
    if (this.isBusy) this.leader.truncation.forgetTail();
  }

  #look(alive: ReadonlySet<string>): void {
    const { context, options, placement } = this.leader;
    const since = context.now() - DISK_FULL_TTL_HEARTBEATS * options.heartbeat;
    for (const [node, at] of this.#toldAt) if (at < since) this.#toldAt.delete(node);
    const roomy = new Set([...alive].filter((node) => !this.#toldAt.has(node)));
    const wasFull = this.isBusy;
    this.#nodes = placement.quorum.isPhase2(roomy) ? [] : [...this.#toldAt.keys()].sort();
    if (this.isBusy === wasFull) return;
    this.#late = 0;
    this.#say();
  }

  /** Returns true if the request is admitted. While the disks are full, also notifies its proposer. */
  takes({ origin, seq, payload }: Request): boolean {
    if (!this.tell(origin)) return true;
    // After `NoRoom`, a proposer opens its session before it sends any command. Refuse that until there is space.
    if (seq === 0) return false;
    this.#late += payload.length;
    return this.#late <= this.leader.options.window.bytes / LATE_WINDOW_DIVISOR;
  }

  /** Sends `NoRoom` to a proposer and returns true if new commands are being refused. */
  tell(proposer: string): boolean {
    if (!this.isBusy) return false;
    const { context, effects } = this.leader;
    effects.send(context.address('proposer', proposer), { kind: 'noRoom', nodes: this.#nodes });
    return true;
  }

  #say(): void {
    const { context, effects } = this.leader;
    const { logger, self } = context;
    if (!this.isBusy) {
      effects.notify({ event: 'disks have room' });
      logger.info('the disks have free space again: new commands are accepted', { group: self.group });
      return;
    }
    const reason = `the disks of ${this.#nodes.join(', ')} are nearly full: new commands are refused; reads still work. Free disk space there`;
    effects.notify({ event: 'disks full', nodes: this.#nodes, reason });
    logger.warn(reason, { group: self.group });
  }
}
