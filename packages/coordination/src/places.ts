import { type Change, type ChangedState, type LogClient, RefusedError, type ReplicatedClient, UnknownOutcomeError } from '@synod/core';
import type { ExpireCommand, ExpireResult } from './lease-queue.js';
import type { Held, LineCommand, LineResult, Next } from './lock-commands.js';
import { Moment } from './moment.js';
import { pause } from './signals.js';

/** Some protocols keep no log, and tell no changes. */
export type LineClient = ReplicatedClient<LineCommand, LineResult, string, Held | null> & Partial<Pick<LogClient, 'changes'>>;

/** A place in the line of a lock. */
export interface Place {
  readonly lock: string;
  readonly number: number;
  /** ms that it is kept. */
  readonly lasts: number;
  /** When the table was last asked to keep it, and did. */
  since: Moment;
  readonly run: number | undefined;
}

/** What became of a place: the lock, held for what is left of its time; or the run is done; or it is in no line any more. */
export type Turn = { readonly is: 'granted'; readonly token: number } | { readonly is: 'done' | 'gone' };

type TableChange = Change<LineCommand | ExpireCommand, LineResult | ExpireResult> | ChangedState;

interface Waiting extends Place {
  resolve(turn: Turn): void;
  reject(error: unknown): void;
}

/** ms between two looks at locks that others hold. Changes report whose turn it is, but may be unavailable. */
const LOOK_AGAIN = { least: 50, most: 1_000 };
/** ms until the next look, after so many. */
export const untilNextLook = (looks: number): number => Math.min(LOOK_AGAIN.most, LOOK_AGAIN.least * 2 ** looks);
/** ms after the end of a lease in which it looks often: the log may be a little late to say so. */
const SOON = 500;
/** How often a place is kept anew within its time. */
const STAYS = 3;
/** Places in a command, whose names have room in it however long they are. */
const AT_ONCE = 200;
/** ms for which the changes are followed after the last turn: where several want a lock, somebody waits again soon. */
const FOLLOWED = 5_000;
/** Nobody ever asks for some of them: they were known otherwise, or the answer was lost. */
const MOST_EARLY = 10_000;

/** The places in which the callers of one client wait. It says that they are there, and hears whose turn it is. */
export class Places {
  readonly #waiting = new Map<number, Waiting>();
  /** Turns of which the changes told before the answer came that there is such a place. */
  readonly #early = new Map<number, Turn>();
  #changes: ReturnType<LogClient['changes']> | undefined;
  #isAttended = false;
  #unfollow: NodeJS.Timeout | undefined;
  /** By the log, when the first lease ends on which somebody waits, as of the last look. */
  #leaseEnds = Number.POSITIVE_INFINITY;
  /** ms by which the time of the log was ahead of `performance.now()` when a change was heard last. */
  #ahead = Number.NaN;

  /** `deadline`: ms for an attempt. */
  constructor(
    private readonly client: LineClient,
    private readonly holder: string,
    private readonly deadline: number,
  ) {}

  turnOf(place: Place): Promise<Turn> {
    const early = this.#early.get(place.number);
    if (early !== undefined) return Promise.resolve(early);
    return new Promise((resolve, reject) => {
      this.#waiting.set(place.number, Object.assign(place, { resolve, reject }));
      if (!this.#isAttended) void this.#attend();
    });
  }

  /** Nobody waits in it any more. */
  forget(place: number): void {
    this.#waiting.delete(place);
    this.#early.delete(place);
  }

  async #attend(): Promise<void> {
    this.#isAttended = true;
    clearTimeout(this.#unfollow);
    for (let looks = 0; this.#waiting.size > 0; looks++) {
      this.#follow();
      await pause(this.#untilLook(looks));
      await Promise.all([...this.#stays(), this.#look()]);
    }
    this.#isAttended = false;
    this.#unfollow = setTimeout(() => {
      void this.#changes?.return();
      this.#early.clear();
    }, FOLLOWED).unref();
  }

  #untilLook(looks: number): number {
    const longest = untilNextLook(looks);
    const left = this.#leaseEnds - this.#ahead - performance.now();
    return left > -SOON ? Math.min(longest, Math.max(LOOK_AGAIN.least, left)) : longest;
  }

  /** For all at once, if it is time for any: instances that stand by for a hundred singletons write no more than for one. */
  #stays(): readonly Promise<void>[] {
    const all = [...this.#waiting.values()];
    if (!all.some(({ since, lasts }) => since.ago >= lasts / STAYS)) return [];
    return Array.from({ length: Math.ceil(all.length / AT_ONCE) }, (_, i) => this.#stay(all.slice(i * AT_ONCE, (i + 1) * AT_ONCE)));
  }

  /** What does not come through is said again after the next look. */
  async #stay(asked: readonly Waiting[]): Promise<void> {
    const since = new Moment();
    const byLock = new Map<string, number[]>();
    for (const { lock, number } of asked) {
      const numbers = byLock.get(lock);
      if (numbers === undefined) byLock.set(lock, [number]);
      else numbers.push(number);
    }
    try {
      const result = await this.client.submit({ do: 'stay', places: [...byLock] }, { deadline: this.deadline });
      const stays = result.is === 'staying' ? result : undefined;
      for (const [place, token] of stays?.granted ?? []) this.#turn(place, { is: 'granted', token });
      // A table that knows no lines was restored from a backup: nobody has a place any more.
      const gone = stays === undefined ? asked.map(({ number }) => number) : stays.gone;
      for (const place of gone) this.#turn(place, { is: 'gone' });
      // Those whose turn has come were not kept for longer.
      for (const place of asked) if (this.#waiting.has(place.number)) place.since = since;
    } catch (error) {
      if (error instanceof RefusedError || error instanceof UnknownOutcomeError) return;
      // The node has stopped.
      for (const { number, reject } of asked) {
        this.#waiting.delete(number);
        reject(error);
      }
    }
  }

  /** Asks the replica of this node, which costs the others nothing. */
  async #look(): Promise<void> {
    const locks = new Set(Array.from(this.#waiting.values(), ({ lock }) => lock));
    let leaseEnds = Number.POSITIVE_INFINITY;
    const look = async (lock: string): Promise<void> => {
      const held = await this.client.query(lock, { consistency: 'sequential', deadline: this.deadline }).catch(() => undefined);
      // A lock that is free has no line. If nobody answers, nothing is known.
      if (held === null) return this.#end({ is: 'gone' }, (place) => place.lock === lock);
      leaseEnds = Math.min(leaseEnds, held?.until ?? Number.POSITIVE_INFINITY);
      // It may be held by another caller of this client, who knows.
      if (held?.place !== undefined && this.#waiting.has(held.place)) this.#turn(held.place, { is: 'granted', token: held.token });
    };
    await Promise.all(Array.from(locks, look));
    this.#leaseEnds = leaseEnds;
  }

  #follow(): void {
    if (this.#changes !== undefined || this.client.changes === undefined) return;
    const changes = this.client.changes({ begin: 'now' });
    this.#changes = changes;
    const hear = async (): Promise<void> => {
      for await (const change of changes) this.#hear(change as TableChange);
    };
    // Without them it looks, and begins anew.
    void hear()
      .catch(() => {})
      .finally(() => (this.#changes = undefined));
  }

  #hear({ command, result, time }: TableChange): void {
    this.#ahead = time - performance.now();
    if (result?.is === 'expired') for (const next of result.next) this.#handedTo(next);
    if (command?.do !== 'release' || result?.is !== 'released') return;
    if ('next' in result && result.next !== undefined) this.#handedTo(result.next);
    const { lock, run: done } = command;
    if (done !== undefined) this.#end({ is: 'done' }, (place) => place.lock === lock && place.run !== undefined && place.run <= done);
  }

  #handedTo({ holder, place, token }: Next): void {
    if (holder === this.holder) this.#turn(place, { is: 'granted', token });
  }

  #end(turn: Turn, which: (place: Place) => boolean): void {
    for (const place of this.#waiting.values()) if (which(place)) this.#turn(place.number, turn);
  }

  #turn(place: number, turn: Turn): void {
    const waiting = this.#waiting.get(place);
    this.#waiting.delete(place);
    if (waiting !== undefined) return waiting.resolve(turn);
    if (turn.is === 'granted') this.#early.set(place, turn);
    const [oldest] = this.#early.keys();
    if (oldest !== undefined && this.#early.size > MOST_EARLY) this.#early.delete(oldest);
  }
}
