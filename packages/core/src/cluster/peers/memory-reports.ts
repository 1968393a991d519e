import type { NodeMemory } from '../../memory/node-memory.js';
import type { PeerTable } from './peer-table.js';

/** Interval in ms between polls while a node is full. A client whose commands are refused sends the replicas nothing else. */
export const MEMORY_POLL_INTERVAL_MS = 500;
/** Polls are counted instead of time, so that a suspended client keeps its reports. */
const MAX_UNANSWERED_POLLS = 6;
/** Time in ms after a copy in which the budget can find that the replaced state is garbage. */
const COPY_GRACE_MS = 2_000;

/** The replicas of one group, as `GroupReplicas` implements them. */
interface Replicas {
  readonly isCopyingState: boolean;
  members(): readonly { readonly node: string }[];
  nodesToPoll(): readonly string[];
  clientsRefusedBy(): readonly string[];
}

/** Tracks which nodes report full memory, and which have room. A node that misses the polls counts as neither. */
export class MemoryReports {
  /** The replicas of each of the node's groups, by its name. */
  readonly groups = new Map<string, Replicas>();
  onChange: (isFull: boolean) => void = () => {};
  #isSelfFull = false;
  #copyingAt = Number.NEGATIVE_INFINITY;
  #isAnyPeerFull = false;

  constructor(
    private readonly self: string,
    readonly memory: NodeMemory,
    readonly peers: PeerTable,
  ) {
    memory.onCheck = (isFull, now) => {
      if (isFull !== this.#isSelfFull) this.#updateOwnReport(isFull, now);
    };
  }

  /** Returns true if this node reports full memory. That differs from `memory.isShort` only around a copy of a state. */
  ownReport(now: number): boolean {
    this.memory.isShort(now);
    return this.#isSelfFull;
  }

  get isAnyFull(): boolean {
    return this.#isSelfFull || this.#isAnyPeerFull;
  }

  isFull(node: string): boolean {
    return node === this.self ? this.#isSelfFull : this.peers.get(node).isMemoryFull === true;
  }

  hasRoom(node: string): boolean {
    return !this.isFull(node) && (this.peers.get(node).unansweredMemoryPolls ?? 0) <= MAX_UNANSWERED_POLLS;
  }

  /** Like `hasRoom`, but without presuming it of a peer that has not responded yet. */
  hasConfirmedRoom(node: string): boolean {
    return this.hasRoom(node) && (node === this.self || this.peers.get(node).isMemoryFull === false);
  }

  record(node: string, isFull: boolean): void {
    this.#isAnyPeerFull ||= isFull;
    if (this.isAnyFull) Object.assign(this.peers.edit(node), { isMemoryFull: isFull, unansweredMemoryPolls: 0 });
  }

  /** Drops the expired reports, and returns the peers to poll: the full ones, and the other replicas of their groups. */
  startPoll(): readonly string[] {
    const full = this.peers.all('isMemoryFull').flatMap(([node, isFull]) => (isFull ? node : []));
    const others = [...this.groups.values()].flatMap((group) => group.nodesToPoll());
    const polled = [...new Set([...full, ...others])].filter((node) => node !== this.self);
    for (const facts of polled.map((node) => this.peers.edit(node))) {
      facts.unansweredMemoryPolls = (facts.unansweredMemoryPolls ?? 0) + 1;
      if (facts.unansweredMemoryPolls > MAX_UNANSWERED_POLLS) facts.isMemoryFull = undefined;
    }
    this.#isAnyPeerFull = full.some((node) => this.isFull(node));
    const nodes = this.isAnyFull ? polled : [];
    for (const fact of ['isMemoryFull', 'unansweredMemoryPolls'] as const) this.peers.clear(fact, nodes);
    return nodes;
  }

  /** A replica that copies a state holds two, which the budget need not cover. The node keeps its earlier report meanwhile. */
  #updateOwnReport(isFull: boolean, now: number): void {
    if ([...this.groups.values()].some(({ isCopyingState }) => isCopyingState)) this.#copyingAt = now;
    else if (!isFull || now - this.#copyingAt >= COPY_GRACE_MS) {
      this.#isSelfFull = isFull;
      this.onChange(isFull);
    }
  }
}
