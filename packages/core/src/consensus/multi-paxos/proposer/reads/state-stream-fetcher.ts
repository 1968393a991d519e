import type { ActorContext } from '../../../../actor/actor.js';
import type { Address } from '../../../../actor/address.js';
import type { Effects } from '../../../../actor/effect.js';
import type { Role } from '../../../../actor/role.js';
import type { StateCursor } from '../../messages/cursors.js';
import { Kind } from '../../messages/kinds.js';
import type { MultiPaxosMessage, ReadStateFragment, ReadTimer, SnapshotFragment, StateFragmentRead, StateRefused } from '../../messages.js';
import { LossDetector, transferAllowanceMs } from '../../shared/loss-detector.js';
import { isKnownDown } from '../../shared/peer-liveness.js';
import type { Placement } from '../../shared/role-placement.js';

/** Max time in ms to wait for a fragment. */
const FRAGMENT_TIMEOUT_MS = 10_000;
/** Number of requests for the first fragment that a learner gets before the next learner is tried. */
const MAX_ATTEMPTS_PER_LEARNER = 3;

interface Transfer {
  readonly id: number;
  readonly reading: StateCursor;
  /** The nodes whose learners can supply the snapshot for this read. The first is the one currently being asked. */
  donors: readonly string[];
  /**
   * The id of the snapshot being transferred, from the `cut` of its first fragment. Later fragments must match it, so that two snapshots
   * are never mixed.
   */
  cut: number | undefined;
  /** The number of the snapshot fragment that the client requested last. Undefined once the client has closed its reader. */
  wanted: number | undefined;
  /** When the current fragment was first requested. */
  since: number;
  /** Number of times that the snapshot fragment now awaited was requested from a learner. */
  asked: number;
  /** When the current fragment was last requested. */
  askedAt: number;
  /** The size of the last fragment, which is the estimate for the next. */
  fragmentBytes: number;
}

/** Fetches the group's whole state for the clients on a proposer's node, from the local learner if there is one. */
export class StateStreamFetcher implements Role<ReadStateFragment | SnapshotFragment | StateRefused | ReadTimer> {
  /**
   * The state transfer of each reader. A weak map, so that the entry is freed even if a reader's closing message is dropped because this
   * node is overloaded.
   */
  readonly #transfers = new WeakMap<StateCursor, Transfer>();
  /** The state reads that are waiting for a learner to send a snapshot fragment, by transfer id. */
  readonly #waiting = new Map<number, Transfer>();
  readonly #lossDetector = new LossDetector();
  #isTimerRunning = false;

  /** `retryMs` is the time in ms after which a fragment is requested again. */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly placement: Pick<Placement, 'learners'>,
    private readonly retryMs: number,
  ) {}

  [Kind.readStateFragment]({ reading, fragment }: ReadStateFragment): void {
    const transfer = this.#transfers.get(reading) ?? (fragment === 0 ? this.#startTransfer(reading) : undefined);
    if (transfer === undefined) return;
    transfer.wanted = fragment;
    transfer.since = this.context.now();
    transfer.asked = 0;
    this.#requestFragment(transfer);
    if (fragment === undefined) {
      this.#transfers.delete(reading);
      this.#waiting.delete(transfer.id);
    } else {
      this.#waiting.set(transfer.id, transfer);
      this.#armTimer();
    }
  }

  snapshotFragment(found: SnapshotFragment, { node }: Address): void {
    const transfer = this.#waiting.get(found.transfer);
    if (transfer === undefined || transfer.donors[0] !== node) return;
    this.#lossDetector.onResponse(transfer.since, this.context.now());
    if (transfer.wanted !== found.fragment) return;
    transfer.fragmentBytes = found.bytes.length;
    // If the learner restarts, a delayed duplicate of the first request can make it take a new snapshot. Fragments of two snapshots must
    // not be mixed.
    if ((transfer.cut ?? found.cut) !== found.cut) return this.#replyToClient(transfer, { node, why: 'gone' });
    transfer.cut = found.cut;
    this.#replyToClient(transfer, found);
  }

  stateRefused({ transfer: id, why }: StateRefused, { node }: Address): void {
    const transfer = this.#waiting.get(id);
    if (transfer === undefined || transfer.donors[0] !== node) return;
    if (why === 'gone' || transfer.donors.length === 1) return this.#replyToClient(transfer, { node, why });
    transfer.donors = transfer.donors.slice(1);
    this.#requestFragment(transfer);
  }

  readTimer(): void {
    this.#isTimerRunning = false;
    const now = this.context.now();
    for (const transfer of this.#waiting.values()) {
      const { wanted, since, donors, asked, askedAt, fragmentBytes } = transfer;
      if (now >= since + FRAGMENT_TIMEOUT_MS) this.#replyToClient(transfer, { node: donors[0] as string, why: 'silent' });
      else if (this.#lossDetector.isLost(askedAt, this.retryMs + transferAllowanceMs(fragmentBytes, asked), now)) {
        if (wanted === 0 && asked % MAX_ATTEMPTS_PER_LEARNER === 0) transfer.donors = [...donors.slice(1), donors[0] as string];
        this.#requestFragment(transfer);
      }
    }
    this.#armTimer();
  }

  #startTransfer(reading: StateCursor): Transfer {
    const own = this.context.self.node;
    const { learners } = this.placement;
    // Ask this node's learner first, and those that are known to be down last.
    const rank = (node: string): number => (node === own ? 0 : isKnownDown(this.context, node) ? 2 : 1);
    const donors = [...learners].sort((one, other) => rank(one) - rank(other));
    const id = this.context.random.uint32();
    const transfer = { id, reading, donors, cut: undefined, wanted: 0, since: 0, asked: 0, askedAt: 0, fragmentBytes: 0 };
    this.#transfers.set(reading, transfer);
    return transfer;
  }

  #requestFragment(transfer: Transfer): void {
    transfer.asked++;
    transfer.askedAt = this.context.now();
    const { id, wanted: fragment, donors, reading } = transfer;
    const learner = this.context.address('learner', donors[0]);
    this.effects.send(learner, { kind: Kind.stateRequest, transfer: id, fragment, atLeast: reading.atLeast });
  }

  #replyToClient(transfer: Transfer, found: StateFragmentRead['found']): void {
    this.#waiting.delete(transfer.id);
    this.effects.send(this.context.address('client'), { kind: Kind.stateFragmentRead, reading: transfer.reading, found });
  }

  #armTimer(): void {
    if (this.#isTimerRunning || this.#waiting.size === 0) return;
    this.#isTimerRunning = true;
    this.effects.startTimer('read', this.retryMs, { kind: Kind.readTimer });
  }
}
