import type { ActorContext } from '../../../actor/actor.js';
import type { Address } from '../../../actor/address.js';
import type { Effects } from '../../../actor/effect.js';
import { ByteReader } from '../../../encoding/bytes.js';
import { ascii, index, list, structure } from '../../../encoding/fields.js';
import { ApplyError } from '../../../replication/apply-errors.js';
import type { Replica } from '../../../replication/replica.js';
import { recordOf } from '../../record.js';
import type { Roster } from '../members/roster.js';
import type { MultiPaxosMessage } from '../messages.js';
import type { CatchUpClient } from './catch-up-client.js';

/** Max number of repairs in a row. At the next divergence the node stops, because its cause is evidently not in the state. */
const MAX_CONSECUTIVE_REPAIRS = 2;
/** Time in ms without a divergence after which earlier repairs no longer count. */
const STABLE_AFTER_MS = 600_000;
/** Max time in ms that a damaged replica waits for a majority to pass the slot at which it failed. */
const CONFIRMATION_TIMEOUT_MS = 10_000;

/** The durable record of an unfinished repair. The last record wins, and one without donors ends the repair. */
interface RepairRecord {
  /** The snapshot must cover all slots below this one. */
  readonly next: number;
  /** The learners of the majority. */
  readonly donors: readonly string[];
}

const NO_REPAIR: RepairRecord = { next: 0, donors: [] };
/** The type tag of repair records among the records that a learner sets aside. */
const REPAIR_RECORD_TAG = 4;
const recordField = structure<RepairRecord>({ next: index, donors: list(ascii, 1) });

/** Damage that the state machine has reported, until a majority confirms that it is local. */
interface Suspicion {
  readonly error: unknown;
  readonly since: number;
  /** The learners that have executed every slot that this one has attempted. */
  readonly ahead: Set<string>;
}

/**
 * Replaces a wrong state with a snapshot from the majority, for state machines that have `repair`. Meanwhile the learner executes, answers,
 * saves and donates nothing. A durable record keeps it that way across restarts, until the new state is in a checkpoint. It uses only
 * catch-up messages, so nodes of every version can be donors. (`RULES.md` §13)
 */
export class Repair {
  #record = NO_REPAIR;
  #suspicion: Suspicion | undefined;
  #isActive = false;
  /** The slot at which the last repair resumed execution, and when. */
  #last = { next: 0, at: Number.NEGATIVE_INFINITY };
  #consecutive = 0;
  /** The error with which this node stops once its record is durable. */
  #failure: Error | undefined;
  /** Number of polls, which selects the donor to ask. */
  #round = 0;

  /** `retryMs` is the interval between requests. `onBegin` is called when the state stops being trusted. Throws `MalformedError`. */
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

  /** The slot at which the last repair resumed execution. Reports about earlier slots concern the state that was replaced. */
  get resumedAt(): number {
    return this.#last.next;
  }

  /** The records that must survive `clearAside`. */
  get records(): readonly Uint8Array[] {
    return this.#record.donors.length === 0 ? [] : [recordOf(REPAIR_RECORD_TAG, recordField, this.#record)];
  }

  /** Human-readable description of the active repair. */
  get status(): string | undefined {
    if (!this.#isActive) return undefined;
    return this.#suspicion === undefined
      ? `its state is wrong, and it needs a snapshot from ${this.#donors.join(' or ')}`
      : 'its state is damaged, and it waits for a majority of replicas that are intact';
  }

  /** Continues the repair that an earlier incarnation began. */
  resume(): void {
    if (this.#record.donors.length === 0) return;
    this.context.logger.warn(`this node stopped before its state was repaired. It fetches a snapshot from ${this.#donors.join(' or ')}`);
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
   * Starts a repair if the state machine reports damage, and returns true if one is active. The node stops with `error` unless a majority
   * turns out to be intact: a fault that the majority shares is not repaired from a minority.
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

  /** Handles a peer's catch-up response, which shows that it has executed all slots below `next`. */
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

  /** True if a snapshot of all slots below `next` may replace the state. */
  accepts(next: number): boolean {
    return this.#suspicion === undefined && this.#failure === undefined && next >= this.#minNext;
  }

  /** Asks for the progress of possible donors. Called by a timer. Throws if no majority has confirmed that damage is local. */
  poll(): void {
    if (!this.#isActive) return;
    const suspicion = this.#suspicion;
    if (suspicion !== undefined && this.context.now() - suspicion.since >= CONFIRMATION_TIMEOUT_MS) this.#giveUp(suspicion);
    const donors = this.#donors;
    const asked = suspicion === undefined ? donors.slice(this.#round++ % donors.length).slice(0, 1) : this.#others;
    if (!this.catchUp.isFetching)
      for (const node of asked) this.effects.send(this.context.address('learner', node), { kind: 'catchUp', next: this.#minNext - 1 });
    this.effects.startTimer('repair', this.retryMs, { kind: 'repairTimer' });
  }

  /** Handles a repair record becoming durable. Throws `ApplyError` if this node has given up. */
  recorded(): void {
    if (this.#failure !== undefined) throw this.#failure;
  }

  /** Resumes service after the snapshot from `donor` was installed. */
  installed(donor: string): void {
    this.#isActive = this.replica.isInDoubt = false;
    this.#last = { next: this.replica.next, at: this.context.now() };
    this.context.logger.warn(`this node has replaced its state with that of ${donor} at slot ${this.replica.next}, and serves again`);
  }

  /** Ends the repair, once the installed state is in a durable checkpoint. */
  saved(): void {
    if (!this.#isActive && this.#record.donors.length > 0) this.#write(NO_REPAIR);
  }

  #giveUp({ error, ahead }: Suspicion): never {
    const found = ahead.size === 0 ? 'no other replica' : `only ${[...ahead].join(' and ')}`;
    this.context.logger.error(
      `this node cannot be repaired, because ${found} confirmed executing slot ${this.#minNext - 1}, which is no majority. If other nodes are down, start them and then this one. If a majority fails at this slot, a restart does not help: keep the data of all nodes, and restore a backup`,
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
        `${problem}. It was repaired ${MAX_CONSECUTIVE_REPAIRS} times in a row and differs again, so it stops. Give it the same program and library versions as the others, check its disk, and start it again: it then fetches their state`,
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

  /** The snapshot must not be older than the state, because other roles rely on the progress that this learner has reported. */
  get #minNext(): number {
    return Math.max(1, this.#record.next, this.replica.next);
  }

  get #others(): readonly string[] {
    return this.roster.learners.filter((node) => node !== this.context.self.node);
  }

  /** The learners of the majority or, if all of them have left the cluster, their successors. */
  get #donors(): readonly string[] {
    const remaining = this.#others.filter((node) => this.#record.donors.includes(node));
    return remaining.length > 0 ? remaining : this.#others;
  }

  #isMajority(count: number): boolean {
    return count > this.roster.learners.length / 2;
  }
}
