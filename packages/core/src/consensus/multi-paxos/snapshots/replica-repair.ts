import type { ActorContext } from '../../../actor/actor.js';
import type { Address } from '../../../actor/address.js';
import type { Effects } from '../../../actor/effect.js';
import { ByteReader } from '../../../encoding/byte-reader-writer.js';
import { ascii, index, list, structure } from '../../../encoding/field-codecs.js';
import { ApplyError } from '../../../replication/apply-errors.js';
import type { Replica } from '../../../replication/replica.js';
import { recordOf } from '../../storage-records.js';
import type { Roster } from '../members/membership-view.js';
import type { MultiPaxosMessage } from '../messages.js';
import type { CatchUpClient } from './catch-up-client.js';

/** Max number of repairs in a row. At the next divergence the node stops, because its cause is evidently not in the state. */
const MAX_CONSECUTIVE_REPAIRS = 2;
/** Time in ms after a repair from which another divergence no longer counts towards `MAX_CONSECUTIVE_REPAIRS`. */
const STABLE_AFTER_MS = 600_000;
/**
 * Max time in ms that a replica with a damaged state waits for a majority to confirm that they executed the slot at which it failed. After
 * that, the node stops.
 */
const CONFIRMATION_TIMEOUT_MS = 10_000;

/**
 * The durable record of an unfinished repair, which replaces this replica's state with another's snapshot. The last record wins, and one
 * with empty `donors` ends the repair.
 */
interface RepairRecord {
  /** The snapshot that replaces this replica's state must include all slots below this one. */
  readonly next: number;
  /** The learners in the majority whose state is correct, from which the replacement snapshot may be fetched. */
  readonly donors: readonly string[];
}

const NO_REPAIR: RepairRecord = { next: 0, donors: [] };
/** The first byte of a repair record, which distinguishes it from the learner's other auxiliary (`setAside`) storage records. */
const REPAIR_RECORD_TAG = 4;
const recordField = structure<RepairRecord>({ next: index, donors: list(ascii, 1) });

/** Damage that the state machine has reported, kept until a majority of replicas confirms that only this node is affected. */
interface Suspicion {
  readonly error: unknown;
  readonly since: number;
  /**
   * The other learners that have executed every slot that this learner has attempted, which shows that they are not damaged in the same
   * way.
   */
  readonly ahead: Set<string>;
}

/**
 * Replaces a diverged or damaged state with a snapshot from the majority, for state machines that have `repair`. Meanwhile the learner
 * executes no commands, answers no queries, and neither writes nor serves snapshots. A durable record keeps it that way across restarts,
 * until the new state is in a checkpoint. The repair uses only catch-up messages, so nodes of every version can supply the snapshot.
 * (`RULES.md` §13)
 */
export class Repair {
  #record = NO_REPAIR;
  #suspicion: Suspicion | undefined;
  #isActive = false;
  /** The slot at which execution resumed after this replica's state was last replaced by a peer's snapshot, and when that was. */
  #last = { next: 0, at: Number.NEGATIVE_INFINITY };
  #consecutive = 0;
  /**
   * The error with which this node stops after giving up on repairing its state. It is thrown once the repair's on-disk record is durable.
   */
  #failure: Error | undefined;
  /** Number of snapshot requests made for a repair so far. Used to ask the learners that can supply the snapshot in turn. */
  #round = 0;

  /**
   * `retryMs` is the interval between requests for a replacement snapshot. `onBegin` is called when this replica's state stops being
   * trusted. Throws `MalformedError`.
   */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly roster: Pick<Roster, 'learners'>,
    private readonly retryMs: number,
    private readonly replica: Replica,
    private readonly catchUp: Pick<CatchUpClient, 'isFetching' | 'fetchFrom' | 'abandon'>,
    private readonly onBegin: () => void,
  ) {
    for (const record of context.recovered.aside ?? []) {
      const reader = new ByteReader(record);
      if (reader.u8() === REPAIR_RECORD_TAG) this.#record = recordField.read(reader);
    }
  }

  /** True from the moment the state is known to be wrong until it is replaced. */
  get isActive(): boolean {
    return this.#isActive;
  }

  /**
   * The slot at which execution resumed after the state was last replaced. Divergence reports about earlier slots concern the old state.
   */
  get resumedAt(): number {
    return this.#last.next;
  }

  /** True if another repair now would exceed the max number in a row, and so stop the node. */
  get isExhausted(): boolean {
    return this.#consecutive >= MAX_CONSECUTIVE_REPAIRS && this.context.now() - this.#last.at < STABLE_AFTER_MS;
  }

  /** The record of the unfinished repair, if any. It must be kept when `clearAside` deletes the learner's auxiliary storage records. */
  get records(): readonly Uint8Array[] {
    return this.#record.donors.length === 0 ? [] : [recordOf(REPAIR_RECORD_TAG, recordField, this.#record)];
  }

  /** Human-readable description of the active repair. */
  get status(): string | undefined {
    if (!this.#isActive) return undefined;
    return this.#suspicion === undefined
      ? `its state has diverged, and it needs a snapshot from ${this.#donors.join(' or ')}`
      : 'its state is damaged, and it is waiting for a majority of intact replicas';
  }

  /** Continues replacing this replica's faulty state, if the node was restarted before that repair finished. */
  resume(): void {
    if (this.#record.donors.length === 0) return;
    this.context.logger.warn(
      `this node stopped before its state was repaired. It is fetching a snapshot from ${this.#donors.join(' or ')}`,
    );
    this.#distrust();
  }

  /** Starts a repair, because the state differs from that of `majority`. `problem` describes the difference. */
  diverged(problem: string, majority: readonly string[]): void {
    if (this.#isActive) return;
    this.catchUp.abandon();
    this.#distrust();
    this.#begin(problem, majority);
  }

  /**
   * Starts a repair if the state machine reports damage, and returns true if a repair is active. Unless a majority of the replicas turns
   * out to be intact, the node stops with `error`, because a minority's state must not replace that of the majority.
   */
  checkDamage(error?: unknown): boolean {
    if (this.#isActive) return true;
    const damage = this.replica.repair?.damage();
    if (damage === undefined || !this.#isMajority(this.#others.length)) return false;
    const stop = error ?? new ApplyError('STATE_NOT_KEPT', `the state of this node is damaged: ${damage.message}`, { cause: damage });
    this.#suspicion = { error: stop, since: this.context.now(), ahead: new Set() };
    this.catchUp.abandon();
    this.#distrust();
    return true;
  }

  /**
   * Handles a peer's reply that it has executed all slots below `next`. If it is far enough ahead, it counts towards the majority that
   * confirms that only this replica is damaged, and may supply the replacement snapshot.
   */
  peerReached(next: number, { node, role }: Address): void {
    if (!this.#isActive || this.#failure !== undefined || role !== 'learner' || next < this.#minNext) return;
    if (this.#suspicion !== undefined) {
      const { ahead } = this.#suspicion;
      if (this.#others.includes(node)) ahead.add(node);
      if (!this.#isMajority(ahead.size)) return;
      this.#suspicion = undefined;
      this.#begin(`the state of this node is damaged (${this.replica.repair?.damage()?.message})`, [...ahead]);
    } else if (this.#donors.includes(node) && !this.catchUp.isFetching) this.catchUp.fetchFrom(node, next);
  }

  /**
   * True if the repair may install a peer's snapshot of all slots below `next`: the repair is confirmed, and the snapshot is recent enough.
   */
  accepts(next: number): boolean {
    return this.#suspicion === undefined && this.#failure === undefined && next >= this.#minNext;
  }

  /**
   * Timer handler: asks the learners that could supply a replacement snapshot how far they have executed. Throws if no majority has
   * confirmed in time that only this node's state is damaged.
   */
  poll(): void {
    if (!this.#isActive) return;
    const suspicion = this.#suspicion;
    if (suspicion !== undefined && this.context.now() - suspicion.since >= CONFIRMATION_TIMEOUT_MS) this.#failUnconfirmed(suspicion);
    const donors = this.#donors;
    const targets = suspicion === undefined ? donors.slice(this.#round++ % donors.length).slice(0, 1) : this.#others;
    if (!this.catchUp.isFetching)
      for (const node of targets) this.effects.send(this.context.address('learner', node), { kind: 'catchUp', next: this.#minNext - 1 });
    this.effects.startTimer('repair', this.retryMs, { kind: 'repairTimer' });
  }

  /** Called when the on-disk record of the repair is durable. Throws `ApplyError` if this node has given up on the repair and must stop. */
  recorded(): void {
    if (this.#failure !== undefined) throw this.#failure;
  }

  /** Lets the learner execute commands and answer queries again, after the snapshot from node `donor` has replaced its faulty state. */
  installed(donor: string): void {
    this.#isActive = this.replica.isInDoubt = false;
    this.#last = { next: this.replica.next, at: this.context.now() };
    this.context.logger.warn(`this node has replaced its state with that of ${donor} at slot ${this.replica.next}, and serves again`);
  }

  /** Records on disk that the repair is finished. Called once the replacement state is in a durable checkpoint on this node. */
  saved(): void {
    if (!this.#isActive && this.#record.donors.length > 0) this.#write(NO_REPAIR);
  }

  #failUnconfirmed({ error, ahead }: Suspicion): never {
    const found = ahead.size === 0 ? 'no other replica' : `only ${[...ahead].join(' and ')}`;
    this.context.logger.error(
      `this node cannot be repaired, because ${found} confirmed executing slot ${this.#minNext - 1}, which is not a majority. If other nodes are down, start them and then this one. If a majority fails at this slot, a restart does not help: keep the data of all nodes, and restore a backup`,
    );
    throw error;
  }

  #distrust(): void {
    this.#isActive = this.replica.isInDoubt = true;
    this.replica.setAside();
    this.onBegin();
    this.effects.startTimer('repair', 0, { kind: 'repairTimer' });
  }

  #begin(problem: string, donors: readonly string[]): void {
    this.#consecutive = this.context.now() - this.#last.at < STABLE_AFTER_MS ? this.#consecutive + 1 : 1;
    this.#write({ next: this.#minNext, donors });
    if (this.#consecutive > MAX_CONSECUTIVE_REPAIRS) {
      this.#failure = new ApplyError(
        'ANSWERED_ALONE',
        `${problem}. It was repaired ${MAX_CONSECUTIVE_REPAIRS} times in a row and has diverged again, so it is stopping. Give it the same program and library versions as the others, check its disk, and start it again: it then fetches their state`,
      );
      return;
    }
    const reason = `${problem}. It stops serving, sets its state aside and fetches a snapshot from ${donors.join(' or ')}`;
    this.effects.notify({ event: 'replicas differ', reason });
    this.context.logger.error(reason);
  }

  #write(record: RepairRecord): void {
    this.#record = record;
    this.effects.setAside(recordOf(REPAIR_RECORD_TAG, recordField, record), { kind: 'repairRecorded' });
  }

  /**
   * The replacement snapshot must cover all slots below this one. It must not be older than the current state, because other roles rely on
   * the progress that this learner has reported.
   */
  get #minNext(): number {
    return Math.max(1, this.#record.next, this.replica.next);
  }

  get #others(): readonly string[] {
    return this.roster.learners.filter((node) => node !== this.context.self.node);
  }

  /**
   * The learners from which the replacement snapshot may be fetched: those of the recorded majority or, if all of them have left the
   * cluster, also any other learner. Former members stay candidates, because all current ones may be under repair.
   */
  get #donors(): readonly string[] {
    const remaining = this.#others.filter((node) => this.#record.donors.includes(node));
    return remaining.length > 0 ? remaining : [...this.#record.donors, ...this.#others];
  }

  #isMajority(count: number): boolean {
    return count > this.roster.learners.length / 2;
  }
}
