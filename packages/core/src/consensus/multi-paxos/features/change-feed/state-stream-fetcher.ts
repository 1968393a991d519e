import type { ActorContext } from '../../../../actor/actor.js';
import type { Address } from '../../../../actor/address.js';
import type { Effects } from '../../../../actor/effect.js';
import type { Role } from '../../../../actor/react.js';
import type { MultiPaxosMessage, ReadOn, ReadSoFar, ReadTimer, SnapshotFragment, StateRefused } from '../../messages.js';
import type { Placement } from '../../placement.js';
import type { StateCursor } from './cursors.js';

/** Max time in ms to wait for a fragment. */
const FRAGMENT_TIMEOUT_MS = 10_000;
/** Number of requests for the first fragment that a learner gets before the next learner is tried. */
const MAX_ATTEMPTS_PER_LEARNER = 3;

/** A transfer of the state from one node's learner. */
interface Transfer {
  readonly id: number;
  readonly reading: StateCursor;
  /** The nodes whose learners can send the state. The first is the current donor. */
  donors: readonly string[];
  /** The `cut` of the first fragment, which identifies the snapshot. */
  cut: number | undefined;
  /** The fragment requested last. Undefined once the reader has left. */
  wanted: number | undefined;
  /** When the fragment was first requested (`since`), and how many times (`asked`). */
  since: number;
  asked: number;
}

/** Fetches the group's whole state for the clients on a proposer's node, from the local learner if there is one. */
export class StateStreamFetcher implements Role<ReadOn | SnapshotFragment | StateRefused | ReadTimer> {
  /** Transfers by reader. A weak map, because a reader that leaves while this node is overloaded cannot announce it. */
  readonly #transfers = new WeakMap<StateCursor, Transfer>();
  /** The transfers that are waiting for a fragment, by id. */
  readonly #waiting = new Map<number, Transfer>();
  #looking = false;

  /** `retry` is the time in ms after which a fragment is requested again. */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly placement: Pick<Placement, 'learners'>,
    private readonly retry: number,
  ) {}

  readOn({ reading, fragment }: ReadOn): void {
    const transfer = this.#transfers.get(reading) ?? (fragment === 0 ? this.#begin(reading) : undefined);
    if (transfer === undefined) return;
    transfer.wanted = fragment;
    transfer.since = this.context.now();
    transfer.asked = 0;
    this.#ask(transfer);
    if (fragment === undefined) {
      this.#transfers.delete(reading);
      this.#waiting.delete(transfer.id);
    } else {
      this.#waiting.set(transfer.id, transfer);
      this.#lookLater();
    }
  }

  snapshotFragment(found: SnapshotFragment, { node }: Address): void {
    const transfer = this.#waiting.get(found.transfer);
    if (transfer === undefined || transfer.donors[0] !== node || transfer.wanted !== found.fragment) return;
    // If the learner restarts, a delayed duplicate of the first request can make it take a new snapshot. Fragments of two snapshots must
    // not be mixed.
    if ((transfer.cut ?? found.cut) !== found.cut) return this.#tell(transfer, { node, why: 'gone' });
    transfer.cut = found.cut;
    this.#tell(transfer, found);
  }

  stateRefused({ transfer: id, why }: StateRefused, { node }: Address): void {
    const transfer = this.#waiting.get(id);
    if (transfer === undefined || transfer.donors[0] !== node) return;
    if (why === 'gone' || transfer.donors.length === 1) return this.#tell(transfer, { node, why });
    transfer.donors = transfer.donors.slice(1);
    this.#ask(transfer);
  }

  readTimer(): void {
    this.#looking = false;
    const now = this.context.now();
    for (const transfer of this.#waiting.values()) {
      const { wanted, since, donors } = transfer;
      if (now < since + this.retry) continue;
      if (now >= since + FRAGMENT_TIMEOUT_MS) this.#tell(transfer, { node: donors[0] as string, why: 'silent' });
      else {
        if (wanted === 0 && transfer.asked % MAX_ATTEMPTS_PER_LEARNER === 0) transfer.donors = [...donors.slice(1), donors[0] as string];
        this.#ask(transfer);
      }
    }
    this.#lookLater();
  }

  #begin(reading: StateCursor): Transfer {
    const own = this.context.self.node;
    const { learners } = this.placement;
    const donors = [...learners.filter((node) => node === own), ...learners.filter((node) => node !== own)];
    const id = this.context.random.uint32();
    const transfer = { id, reading, donors, cut: undefined, wanted: 0, since: 0, asked: 0 };
    this.#transfers.set(reading, transfer);
    return transfer;
  }

  #ask(transfer: Transfer): void {
    transfer.asked++;
    const { id, wanted: fragment, donors, reading } = transfer;
    const learner = this.context.address('learner', donors[0]);
    this.effects.send(learner, { kind: 'stateRequest', transfer: id, fragment, atLeast: reading.atLeast });
  }

  #tell(transfer: Transfer, found: ReadSoFar['found']): void {
    this.#waiting.delete(transfer.id);
    this.effects.send(this.context.address('client'), { kind: 'readSoFar', reading: transfer.reading, found });
  }

  #lookLater(): void {
    if (this.#looking || this.#waiting.size === 0) return;
    this.#looking = true;
    this.effects.startTimer('read', this.retry, { kind: 'readTimer' });
  }
}
