import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import type { Replica } from '../../../replication/replica.js';
import type { Restoring } from '../../../replication/state-machine.js';
import type { FragmentKept, MultiPaxosMessage, SnapshotFragment, SnapshotSize } from '../messages.js';
import { KeptFragments } from './kept-fragments.js';
import { Pace } from './pace.js';
import { SnapshotReceiver } from './snapshot-transfer.js';

/**
 * So many bytes may be on their way at a time, and so many wait for the disk of this node: on a busy machine messages and disks answer late, and
 * fragment by fragment a large state would take minutes. Heartbeats wait behind them on the link.
 */
const WINDOW = { link: 2 * 1024 * 1024, disk: 16 * 1024 * 1024 };
/** The most fragments for which a window has room: some may be tiny. */
const MOST_AHEAD = 256;
/**
 * A donor is given up once it was silent for ten times `retry`, or for half as long as it has sent by then, up to so many ms: with it, all that has
 * come from it is lost.
 */
const PATIENCE = { retries: 10, part: 1 / 2, most: 20_000 };
/** Without an answer, the pause before the next question grows to so many times `retry`: a late donor would send everything twice. */
const SLOWEST = 4;

/** A state on its way. */
interface Transfer {
  readonly receiver: SnapshotReceiver;
  /** The fragments below it need not come again, also after a restart. */
  safe: number;
  /** Bytes of the whole state, about; 0 if the donor has not said so: its version sends each fragment only when asked. */
  size: number;
  /** ms for which the donor may be silent at least. */
  readonly patience: number;
  readonly begunAt: number;
  heardAt: number;
  /** How often the donor was asked since it answered. */
  asked: number;
}

/**
 * Fetches the state of another learner, fragment by fragment. So many may come ahead of what is on the disk of this node, which is thus sent no more
 * than it takes. The donor sends one between any two of its other tasks, however many those are: so each transfer ends. (`RULES.md` §4.2)
 */
export class Fetching {
  #transfer: Transfer | undefined;
  readonly #kept: KeptFragments;
  readonly #pace = new Pace();
  /** Fragments received, of all states. */
  fetched = 0;

  /** `retry` in ms. `snapshotBytes`: of the log, between two snapshots. `wait`: makes `askAgain` be called after so many ms. `retained`: as for `KeptFragments`. */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly replica: Pick<Replica, 'next' | 'restoring'>,
    private readonly retry: number,
    snapshotBytes: number,
    private readonly wait: (ms: number) => void,
    retained?: Iterable<Uint8Array>,
  ) {
    this.#kept = new KeptFragments(context, effects, snapshotBytes, retained);
  }

  get hasFragmentsOnDisk(): boolean {
    return !this.#kept.isEmpty;
  }

  get isUnderWay(): boolean {
    return this.#transfer !== undefined;
  }

  /** What is still to come, in words. */
  get lacks(): string | undefined {
    if (this.#transfer === undefined) return undefined;
    const { receiver, size } = this.#transfer;
    const { donor, bytes } = receiver;
    if (size <= bytes) return `it fetches the state of ${donor}, and has ${Math.floor(bytes / 1e6)} MB of it`;
    const time = this.#pace.untilNone(size - bytes, this.context.now());
    return `${Math.ceil((size - bytes) / 1e6)} MB behind${time ? `, ${time}` : ''}; it fetches the state of ${donor}`;
  }

  begin(donor: string): void {
    this.#kept.begin();
    this.#start(new SnapshotReceiver(donor, this.context.random.uint32(), this.replica.restoring()));
    this.#ask();
  }

  /** Goes on with the state that an earlier life was fetching. Returns it if all of it is here. */
  resume(): { readonly state: Restoring; readonly donor: string } | undefined {
    const found = this.#recovered();
    if (found === undefined || found.next <= this.replica.next) {
      this.#kept.clear();
      return undefined;
    }
    const { receiver, last } = found;
    if (last) return { state: receiver.into, donor: receiver.donor };
    this.#kept.goOn();
    // The connection to the donor may still have to be made.
    this.#start(receiver, PATIENCE.most);
    this.#ask();
    return undefined;
  }

  /** The state, if this was the last fragment of it. */
  received(fragment: SnapshotFragment, donor: string): Restoring | undefined {
    const transfer = this.#transfer;
    if (transfer?.receiver.donor !== donor || !transfer.receiver.take(fragment)) return undefined;
    this.fetched++;
    transfer.heardAt = this.context.now();
    transfer.asked = 0;
    const { receiver, size } = transfer;
    if (this.#kept.add(donor, fragment, Math.max(size, receiver.bytes))) transfer.safe = receiver.expected;
    if (!fragment.last) {
      this.#goOn(transfer);
      return undefined;
    }
    this.#transfer = undefined;
    return receiver.into;
  }

  /** That fragment is on the disk of this node, and so are all before it. */
  kept({ transfer: number, fragment }: FragmentKept): void {
    const transfer = this.#transfer;
    if (transfer?.receiver.transfer !== number || fragment < transfer.safe) return;
    transfer.safe = fragment + 1;
    this.#goOn(transfer);
  }

  /** True if the donor has that state no more, so that another one must be fetched. */
  isGone({ transfer: number, bytes }: SnapshotSize, donor: string): boolean {
    const transfer = this.#transfer;
    if (transfer?.receiver.transfer !== number || transfer.receiver.donor !== donor) return false;
    transfer.size = bytes;
    this.#pace.look(bytes - transfer.receiver.bytes, this.context.now());
    if (bytes === 0) this.drop();
    return bytes === 0;
  }

  /** Nothing has come for a while. False if the donor is given up. */
  askAgain(): boolean {
    const transfer = this.#transfer as Transfer;
    const { receiver, begunAt, heardAt, size } = transfer;
    if (transfer.safe < receiver.expected) {
      // It is the disk of this node that is late.
      if (!this.#kept.hasRoom(Math.max(size, receiver.bytes))) {
        this.#kept.clear();
        transfer.safe = receiver.expected;
      }
      this.#goOn(transfer);
      return true;
    }
    const patience = Math.max(transfer.patience, Math.min((heardAt - begunAt) * PATIENCE.part, PATIENCE.most));
    if (this.context.now() - heardAt < patience) this.#ask();
    else this.drop();
    return this.isUnderWay;
  }

  /** What has come is not needed: it is in a durable snapshot, or another one must come. */
  drop(): void {
    this.#transfer = undefined;
    this.#kept.clear();
  }

  /** Undefined also if it cannot be read: it can be had again, and is no reason not to start. */
  #recovered(): { readonly receiver: SnapshotReceiver; readonly next: number; readonly last: boolean } | undefined {
    let found: { readonly receiver: SnapshotReceiver; readonly next: number; readonly last: boolean } | undefined;
    try {
      for (const { donor, fragment } of this.#kept.recovered()) {
        const { transfer, next, last } = fragment;
        const receiver = fragment.fragment === 0 ? new SnapshotReceiver(donor, transfer, this.replica.restoring()) : found?.receiver;
        if (receiver?.take(fragment)) found = { receiver, next, last };
      }
      return found;
    } catch (error) {
      this.context.logger.warn('what this node had fetched of the state of another cannot be read, and is fetched anew', { error });
      return undefined;
    }
  }

  /** `patience`: ms for which the donor may be silent at least. */
  #start(receiver: SnapshotReceiver, patience = PATIENCE.retries * this.retry): void {
    const now = this.context.now();
    this.#pace.forget();
    this.#transfer = { receiver, safe: receiver.expected, size: 0, patience, begunAt: now, heardAt: now, asked: 0 };
  }

  /** From the first fragment on that has not come: those after it may be lost as well. */
  #ask(): void {
    const transfer = this.#transfer as Transfer;
    this.#allow(transfer);
    // For all versions. Those that send ahead go on from there.
    this.#request(transfer);
    this.wait(this.retry * Math.min(++transfer.asked, SLOWEST));
  }

  #goOn(transfer: Transfer): void {
    if (transfer.size > 0) this.#allow(transfer);
    else if (transfer.safe === transfer.receiver.expected) this.#request(transfer);
    this.wait(this.retry);
  }

  #request({ receiver }: Transfer): void {
    const { donor, transfer, expected: fragment } = receiver;
    this.effects.send(this.context.address('learner', donor), { kind: 'snapshotRequest', transfer, fragment });
  }

  #allow({ receiver, safe }: Transfer): void {
    const { donor, transfer, expected, bytes } = receiver;
    // The next ones will be about as large as those before.
    const fitting = (window: number): number => Math.max(1, Math.min(MOST_AHEAD, Math.floor((window * expected) / (bytes + 1))));
    const end = expected === 0 ? 1 : Math.min(expected + fitting(WINDOW.link), safe + fitting(WINDOW.disk));
    this.effects.send(this.context.address('learner', donor), { kind: 'snapshotAhead', transfer, from: safe, end });
  }
}
