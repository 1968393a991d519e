import { type SchedulerAction, type SchedulerLike, Subscription } from 'rxjs';
import TinyQueue from 'tinyqueue';
import { type MachineClock, TRUE_RATE_PER_MILLE } from './machine-clock.js';

type Work<T> = (this: SchedulerAction<T>, state: T) => void;

/** An event that runs in virtual time. `owner` is the process that it belongs to, if any. */
export interface VirtualEvent {
  readonly owner: ChildScheduler | undefined;
  /**
   * The sequence number under which the event is scheduled, or `NOT_SCHEDULED`. A heap item with an older number is stale, and is skipped when
   * its time comes.
   */
  sequence: number;
  run(): void;
}

/** The `sequence` of an event that is not scheduled. */
export const NOT_SCHEDULED = -1;

interface HeapItem {
  readonly time: number;
  readonly sequence: number;
  readonly event: VirtualEvent;
}

/** Orders by (time, sequence), so that simultaneous events run in the order in which they were scheduled. */
const heapOf = (items: HeapItem[]): TinyQueue<HeapItem> => new TinyQueue(items, (a, b) => a.time - b.time || a.sequence - b.sequence);

/**
 * Discrete-event scheduler for virtual time. Events run one at a time in (time, sequence) order, time does not advance while one runs, and
 * nothing waits in real time. RxJS operators run on it as on any scheduler. Time is kept in whole µs, so that equal histories have equal
 * clocks on every machine, and is reported in ms.
 */
export class VirtualScheduler implements SchedulerLike {
  #heap = heapOf([]);
  #now = 0;
  #sequence = 0;
  #stale = 0;
  #executed = 0;
  #running = false;
  #stopped = false;

  /** Returns the time in ms since the simulation started. */
  now(): number {
    return this.#now / 1000;
  }

  /** The time since the simulation started, in whole µs. */
  get micros(): number {
    return this.#now;
  }

  /** The number of events run so far. */
  get executed(): number {
    return this.#executed;
  }

  /** The number of scheduled events, excluding cancelled ones. */
  get pending(): number {
    return this.#heap.length - this.#stale;
  }

  /** Runs `work` after `delay` ms, rounded to µs. A positive delay is never rounded to zero. */
  schedule<T>(work: (this: SchedulerAction<T>, state?: T) => void, delay?: number, state?: T): Subscription;
  schedule<T>(work: Work<T>, delay: number, state: T): Subscription;
  schedule<T>(work: Work<T>, delay = 0, state?: T): Subscription {
    return new VirtualAction<T>(this, undefined, work).schedule(state, delay);
  }

  /**
   * Creates the scheduler for one incarnation of a process, whose events can be paused or dropped. Its `now()` starts at `origin` ms and
   * follows `clock`, or true time if there is none.
   */
  child(origin = 0, clock?: MachineClock): ChildScheduler {
    return new ChildScheduler(this, origin, clock);
  }

  /**
   * Schedules `event` to run after `delay` ms, without creating an RxJS subscription. An event that is already scheduled is moved to the
   * new time.
   */
  post(event: VirtualEvent, delay: number): void {
    this.postAt(event, this.#now + toMicros(delay));
  }

  /** Schedules `event` at time `micros`, or immediately if that time has passed. */
  postAt(event: VirtualEvent, micros: number): void {
    if (event.sequence !== NOT_SCHEDULED) this.cancel(event);
    event.sequence = ++this.#sequence;
    this.#heap.push({ time: Math.max(micros, this.#now), sequence: event.sequence, event });
  }

  /** Cancels an event. It stays in the heap, ignored, until its time comes or half of the heap is cancelled events. */
  cancel(event: VirtualEvent): void {
    if (event.sequence === NOT_SCHEDULED) return;
    event.sequence = NOT_SCHEDULED;
    this.#stale++;
    if (this.#stale > 64 && this.#stale * 2 > this.#heap.length) this.#removeCancelled();
  }

  /** Cancels all scheduled events of the simulated process whose scheduler is `owner`. */
  drop(owner: ChildScheduler): void {
    this.#removeCancelled((event) => event.owner !== owner);
  }

  /** Reschedules all future events of `owner`. `stretch` maps each event's old remaining time to its new one, in µs. */
  stretch(owner: ChildScheduler, stretch: (micros: number) => number): void {
    this.#removeCancelled();
    const now = this.#now;
    const stretched = ({ time, event }: HeapItem): number => (event.owner === owner && time > now ? now + stretch(time - now) : time);
    this.#heap = heapOf(this.#heap.data.map((item) => ({ ...item, time: stretched(item) })));
  }

  /** Runs the next event, and returns false if there is none. Errors from the event propagate. */
  step(): boolean {
    return this.#run(Number.POSITIVE_INFINITY, 1) === 1;
  }

  /**
   * Runs all events due up to and including `time` ms, but at most `limit`. If none remain, advances the clock to `time`. Returns the
   * number of events run.
   */
  runUntil(time: number, limit = Number.POSITIVE_INFINITY): number {
    const until = Math.round(time * 1000);
    const ran = this.#run(until, limit);
    if (!this.#stopped && ran < limit) this.#now = Math.max(this.#now, until);
    return ran;
  }

  /** Runs events until none remain, but at most `limit`, because a node's timers never end. Returns the number of events run. */
  flush(limit = 1_000_000): number {
    return this.#run(Number.POSITIVE_INFINITY, limit);
  }

  /** Makes the current call to `runUntil` or `flush` return as soon as the running event has finished. */
  stop(): void {
    this.#stopped = true;
  }

  #run(until: number, limit: number): number {
    if (this.#running) throw new Error('virtual time is already running: an event must not run others');
    this.#running = true;
    this.#stopped = false;
    let ran = 0;
    try {
      while (ran < limit && !this.#stopped) {
        const first = this.#heap.peek();
        if (first === undefined || first.time > until) break;
        this.#heap.pop();
        const { time, sequence, event } = first;
        if (event.sequence !== sequence) {
          this.#stale--;
          continue;
        }
        event.sequence = NOT_SCHEDULED;
        const { owner } = event;
        if (owner !== undefined && owner.resumesAt > time) {
          this.postAt(event, owner.resumesAt);
          continue;
        }
        this.#now = time;
        this.#executed++;
        ran++;
        event.run();
      }
    } finally {
      this.#running = false;
    }
    return ran;
  }

  #removeCancelled(keep: (event: VirtualEvent) => boolean = () => true): void {
    this.#heap = heapOf(this.#heap.data.filter(({ event, sequence }) => event.sequence === sequence && keep(event)));
    this.#stale = 0;
  }
}

/**
 * The scheduler of one incarnation of a process. Its events can be paused, as for a stopped process, or dropped permanently, as for a
 * killed one.
 */
export class ChildScheduler implements SchedulerLike {
  /** The time in µs until which this process is paused. */
  resumesAt = 0;
  /** The time in µs at which the work that `spend` has charged ends. */
  #busyUntil = 0;
  #alive = true;
  /** The number of crash points until the process crashes; 0 if no crash is planned. */
  #crashPointsLeft = 0;
  #onCrashPoint = (): void => {};

  constructor(
    readonly parent: VirtualScheduler,
    private readonly origin: number,
    private readonly clock?: MachineClock,
  ) {}

  get alive(): boolean {
    return this.#alive;
  }

  get paused(): boolean {
    return this.resumesAt > this.parent.micros;
  }

  /** The true time in ms by which `spend` has put this process ahead of the simulation. */
  get busyMs(): number {
    return Math.max(0, this.#busyUntil - this.parent.micros) / 1000;
  }

  /** Returns this process's time in ms. Only differences are meaningful, because each process has its own origin. */
  now(): number {
    const { clock, parent } = this;
    if (this.#busyUntil <= parent.micros) return this.origin + (clock ?? parent).micros / 1000;
    return this.origin + (clock?.microsAt(this.#busyUntil) ?? this.#busyUntil) / 1000;
  }

  schedule<T>(work: (this: SchedulerAction<T>, state?: T) => void, delay?: number, state?: T): Subscription;
  schedule<T>(work: Work<T>, delay: number, state: T): Subscription;
  schedule<T>(work: Work<T>, delay = 0, state?: T): Subscription {
    return this.#alive ? new VirtualAction<T>(this.parent, this, work).schedule(state, delay) : Subscription.EMPTY;
  }

  /** Converts `delay` ms on this process's clock to true ms. */
  trueDelay(delay: number): number {
    const { clock } = this;
    return clock === undefined || clock.rate === TRUE_RATE_PER_MILLE ? delay : clock.trueMicros(toMicros(delay)) / 1000;
  }

  /** Pauses this process for `ms`. Events that become due in the meantime run afterwards, in order. */
  pause(ms: number): void {
    this.resumesAt = Math.max(this.resumesAt, this.parent.micros + toMicros(ms));
  }

  /**
   * Charges `ms` of CPU time to the code that is running. The process's clock shows that time at once, its later frames and timers start
   * after it, and its other events wait.
   */
  spend(ms: number): void {
    this.#busyUntil = Math.max(this.#busyUntil, this.parent.micros) + toMicros(ms);
    this.resumesAt = Math.max(this.resumesAt, this.#busyUntil);
  }

  /** Changes the rate of this process's clock, and reschedules its events to fire at the same readings of that clock. */
  setRate(rate: number): void {
    const { clock } = this;
    if (clock === undefined || clock.rate === rate) return;
    const before = clock.rate;
    clock.rate = rate;
    const stretch = (micros: number): number => Math.ceil((micros * before) / rate);
    this.parent.stretch(this, stretch);
    // The process has already read the time at which its work ends, and its clock must not run backwards.
    const busyMicros = this.#busyUntil - this.parent.micros;
    if (busyMicros > 0) this.spend((stretch(busyMicros) - busyMicros) / 1000);
  }

  /**
   * Plans a crash of this process: `die` is called at the `n`th crash point from now, that is, the `n`th call to `markCrashPoint`. An `n`
   * of 0 cancels a planned crash.
   */
  dieAfter(n: number, die: () => void): void {
    this.#crashPointsLeft = n;
    this.#onCrashPoint = die;
  }

  /** Marks a crash point: a moment between two external effects of this process at which it may crash. */
  markCrashPoint(): void {
    if (this.#crashPointsLeft > 0 && --this.#crashPointsLeft === 0) this.#onCrashPoint();
  }

  /** Kills the process, so that none of its events ever runs. */
  kill(): void {
    if (!this.#alive) return;
    this.#alive = false;
    this.#crashPointsLeft = 0;
    this.parent.drop(this);
  }
}

/** An RxJS scheduler action. It may reschedule itself, and is cancelled by unsubscribing. */
class VirtualAction<T> extends Subscription implements SchedulerAction<T>, VirtualEvent {
  sequence = NOT_SCHEDULED;
  private state: T | undefined;

  constructor(
    private readonly scheduler: VirtualScheduler,
    readonly owner: ChildScheduler | undefined,
    private readonly work: Work<T>,
  ) {
    super();
  }

  schedule(state?: T, delay = 0): Subscription {
    if (this.closed || this.owner?.alive === false) return this;
    this.state = state;
    this.scheduler.post(this, this.owner === undefined ? delay : this.owner.busyMs + this.owner.trueDelay(delay));
    return this;
  }

  run(): void {
    try {
      this.work(this.state as T);
    } catch (error) {
      this.unsubscribe();
      throw error;
    }
  }

  override unsubscribe(): void {
    if (this.closed) return;
    this.scheduler.cancel(this);
    super.unsubscribe();
  }
}

/** Converts ms to whole µs. A positive value yields at least 1 µs, or a loop that waits for the remainder of a deadline would never end. */
const toMicros = (ms: number): number => (ms > 0 ? Math.max(1, Math.round(ms * 1000)) : 0);
