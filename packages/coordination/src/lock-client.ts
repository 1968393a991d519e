import { RefusedError, type ReplicatedClient, UnknownOutcomeError } from '@synod/core';
import { type Answer, Commands, type Patience } from './commands.js';
import type { Acquire, Held, LineCommand, LineResult, LockCommand, LockResult } from './lock-commands.js';
import type { Moment } from './moment.js';
import { type LineClient, type Place, Places, type Turn, untilNextLook } from './places.js';
import { pause, unlessAborted } from './signals.js';

/** A lock that was granted. Whatever is done under it carries its token. */
export interface Grant {
  readonly lock: string;
  readonly token: number;
  /** Until then, by `performance.now()`, nobody else can have it. */
  readonly until: number;
}

/** How to ask for a lock. */
export interface AcquireOptions {
  /** ms that the lock is held if it is not renewed. */
  readonly lease: number;
  /** ms to wait while others hold it; unless said, for ever. */
  readonly patience?: number;
  /** Ends the wait. */
  readonly signal?: AbortSignal | undefined;
  /** Told who has the lock, whenever this caller finds it taken. */
  readonly heldBy?: (holder: string) => void;
  /** Called if the run of a job is refused because the run at `latest` is recorded as done, which is in the future by this clock. */
  readonly superseded?: (latest: number) => void;
}

/** The run of a job is due in `left` ms by the time of the log, which is behind the clock of who asked. */
export type Early = Extract<LockResult, { is: 'early' }>;

/** What a `LockClient` takes. */
export interface LockClientOptions {
  /** ms that one attempt may take before its outcome is taken for unknown, and asked for again; 1,000 unless said. */
  readonly deadline?: number;
  /** ms to wait for an answer of the cluster, even if there is no patience left for other holders; 5,000 unless said. */
  readonly answerWithin?: number;
  /** Told of what is in the way: who holds the lock, or why nobody answered. Each time, so it may be the same as before. */
  readonly waiting?: (why: string) => void;
}

/**
 * The part of a lease on which its holder relies. Two clocks drift by up to 5 % each, and versions 1 and 2 of the rules measure in log time, which runs up to
 * an eighth faster.
 */
export const CERTAIN = 0.8;
/** ms that a place in line lasts: as long as the lease within these bounds. Whoever dies in line holds up the others no longer. */
const PLACE = { least: 5_000, most: 10_000 };

/**
 * Locks for one holder, whose name nobody else has. A lease says when others may have the lock, not that its holder is alone: it may
 * be frozen between looking at its clock and writing. So what a lock protects must refuse a token below the highest that it has seen.
 *
 * Whoever waits stands in line, if the group replicates `lockTable()`. With a `LockTable`, whoever asks first after a release gets the lock.
 */
export class LockClient {
  readonly #client: LineClient;
  readonly #commands: Commands;
  readonly #places: Places;
  readonly #deadline: number;
  readonly #answerWithin: number;
  readonly #waiting: (why: string) => void;
  /** What callers got, or will get, after they had given up. */
  readonly #returned = new Set<Promise<void>>();

  constructor(
    client: ReplicatedClient<LockCommand, LockResult, string, Held | null> | ReplicatedClient<LineCommand, LineResult, string, Held | null>,
    readonly holder: string,
    { deadline = 1000, answerWithin = 5000, waiting = () => {} }: LockClientOptions = {},
  ) {
    this.#client = client as LineClient;
    this.#commands = new Commands(this.#client, deadline, waiting);
    this.#places = new Places(this.#client, holder, deadline);
    this.#deadline = deadline;
    this.#answerWithin = answerWithin;
    this.#waiting = waiting;
  }

  /**
   * Undefined if somebody else has it until `patience` is over. Rejects as `submit` does, and with the reason of `signal`. After an
   * `UnknownOutcomeError` the lock may have been granted, and is free again when the lease is over.
   */
  acquire(lock: string, options: AcquireOptions): Promise<Grant | undefined> {
    const { holder } = this;
    return this.#acquire({ do: 'acquire', lock, holder, lease: options.lease }, options) as Promise<Grant | undefined>;
  }

  /** The same for a run of the job, named by the time at which it is due. Undefined, too, if it is done. */
  acquireRun(lock: string, run: number, options: AcquireOptions): Promise<Grant | Early | undefined> {
    const { holder } = this;
    return this.#acquire({ do: 'acquire', lock, holder, lease: options.lease, run, now: Date.now() }, options);
  }

  /** From now on `lease` ms; undefined if it is held no more. */
  async renew({ lock, token }: Grant, lease: number): Promise<Grant | undefined> {
    const { result, since } = await this.#commands.submit({ do: 'renew', lock, token, lease }, { end: performance.now() + lease });
    // Not `certainly`: whoever sets the time of day would end the lease.
    return result.is === 'renewed' ? { lock, token, until: since.time + lease * CERTAIN } : undefined;
  }

  /** False if it was held no more. `run`: it is done. */
  async release({ lock, token }: Grant, patience = 5000, run?: number): Promise<boolean> {
    const command: LockCommand = { do: 'release', lock, token, ...(run !== undefined && { run }) };
    return (await this.#commands.submit(command, { end: performance.now() + patience })).result.is === 'released';
  }

  /** Who holds it now. */
  holderOf(lock: string): Promise<Held | null> {
    return this.#client.query(lock);
  }

  /** Resolves once all that callers got after they had given up is given back, or cannot be. */
  async returned(): Promise<void> {
    await Promise.all(this.#returned);
  }

  async #acquire(
    command: Acquire,
    { lease, patience = Number.POSITIVE_INFINITY, signal, heldBy, superseded }: AcquireOptions,
  ): Promise<Grant | Early | undefined> {
    const { lock, run } = command;
    const end = performance.now() + patience;
    const lasts = Math.min(Math.max(lease, PLACE.least), PLACE.most);
    const asked: LineCommand = patience > 0 ? { ...command, place: lasts } : command;
    for (let looks = 0; ; ) {
      signal?.throwIfAborted();
      const { result, since } = await this.#unlessAborted(asked, end, signal);
      if (result.is === 'waiting' || result.is === 'taken') heldBy?.(result.by);
      if (result.is === 'done' && result.latest !== undefined) superseded?.(result.latest);
      let grant: Grant | undefined;
      if (result.is === 'granted') grant = { lock, token: result.token, until: certainly(lease, since) };
      else if (result.is === 'waiting') {
        this.#waiting(`${result.by} holds it`);
        const turn = await this.#turnOf({ lock, number: result.place, lasts, since, run }, lease, end, signal);
        if (turn === 'late' || turn === 'done') return undefined;
        if (turn !== 'gone') grant = turn;
      } else if (result.is === 'early') return result;
      else if (result.is !== 'taken' || performance.now() >= end) return undefined;
      else {
        this.#waiting(`${result.by} holds it`);
        looks = await this.#untilFree(lock, end, looks, signal);
      }
      const lasting = grant && (await this.#lasting(grant, lease, end));
      if (lasting === undefined) continue;
      if (!signal?.aborted) return lasting;
      this.#return(this.release(lasting, lease));
    }
  }

  /** The answer to a command that acquires. If the caller gives up, what comes of it is given back later. */
  async #unlessAborted(command: LineCommand & Acquire, end: number, signal: AbortSignal | undefined): Promise<Answer> {
    const patience: Patience = { end: Math.max(end, performance.now() + this.#answerWithin) };
    const answer = this.#commands.submit(command, patience);
    try {
      return await unlessAborted(answer, signal);
    } catch (error) {
      if (signal?.aborted) {
        const { lock, lease } = command;
        // Later it would be free again anyway.
        Object.assign(patience, { end: Math.min(patience.end, performance.now() + lease), isGivenUp: true } satisfies Patience);
        const giveBack = async ({ result }: Answer): Promise<unknown> => {
          if (result.is === 'waiting') return this.#leave({ lock, number: result.place }, lease);
          return result.is === 'granted' && this.release({ lock, token: result.token, until: 0 }, lease);
        };
        this.#return(answer.then(giveBack));
      }
      throw error;
    }
  }

  /** The lock when it is the turn of this place; `late` if that was not before `end`. */
  async #turnOf(
    place: Place,
    lease: number,
    end: number,
    signal: AbortSignal | undefined,
  ): Promise<Grant | Exclude<Turn['is'], 'granted'> | 'late'> {
    const { lock, number, lasts } = place;
    const grant = (token: number): Grant => ({
      lock,
      token,
      until: Math.min(certainly(lasts, place.since), performance.now() + lease * CERTAIN),
    });
    let timer: NodeJS.Timeout | undefined;
    const late = new Promise<'late'>((resolve) => {
      const left = end - performance.now();
      if (left <= LONGEST_TIMER) timer = setTimeout(() => resolve('late'), left);
    });
    try {
      const turn = await unlessAborted(Promise.race([this.#places.turnOf(place), late]), signal);
      if (turn !== 'late') return turn.is === 'granted' ? grant(turn.token) : turn.is;
    } catch (error) {
      if (signal?.aborted) this.#return(this.#leave(place, lease));
      throw error;
    } finally {
      clearTimeout(timer);
      this.#places.forget(number);
    }
    // Its turn may just have come.
    const { result } = await this.#commands.submit({ do: 'leave', lock, place: number }, { end: performance.now() + this.#answerWithin });
    return result.is === 'holding' ? grant(result.token) : 'late';
  }

  /** Whatever has become of it. */
  async #leave({ lock, number }: Pick<Place, 'lock' | 'number'>, patience: number): Promise<void> {
    const { result } = await this.#commands.submit({ do: 'leave', lock, place: number }, { end: performance.now() + patience });
    this.#places.forget(number);
    if (result.is === 'holding') await this.release({ lock, token: result.token, until: 0 }, patience);
  }

  /** If nobody can be told, places and leases run out. */
  #return(given: Promise<unknown>): void {
    const done = given.then(
      () => {},
      () => {},
    );
    this.#returned.add(done);
    void done.then(() => this.#returned.delete(done));
  }

  /**
   * The grant; or, if its answer took so long that little or nothing is left of it, a renewed one. Undefined if it is over, or if that stays unknown and
   * there is time to ask anew.
   */
  async #lasting(grant: Grant, lease: number, end: number): Promise<Grant | undefined> {
    const left = grant.until - performance.now();
    if (left >= lease * (CERTAIN - 1 / 2)) return grant;
    const renewed = await this.renew(grant, lease).catch((error) => {
      if (performance.now() >= end) throw error instanceof RefusedError ? this.#notRenewed(grant, lease, error) : error;
      return undefined;
    });
    return renewed !== undefined && performance.now() < renewed.until ? renewed : undefined;
  }

  /** Only the renewal was refused: the lock was granted, and nobody else can have it before the lease is over. */
  #notRenewed({ lock, token }: Grant, lease: number, cause: RefusedError): UnknownOutcomeError<LineResult> {
    const reason = `${JSON.stringify(lock)} was granted, and could not be renewed; it is free again when its lease is over`;
    return new UnknownOutcomeError(reason, (options) => this.#client.submit$({ do: 'renew', lock, token, lease }, options), { cause });
  }

  /**
   * Looks at the replica of this node, which costs the others nothing. Its answer is a hint: whoever wants the lock asks the log. Counts the looks, which
   * become rarer.
   */
  async #untilFree(lock: string, end: number, looks: number, signal: AbortSignal | undefined): Promise<number> {
    while (performance.now() < end) {
      const longest = untilNextLook(looks);
      // Those who wait for one lock do not all come back at the same moment.
      await pause(Math.min(longest * (0.5 + Math.random() / 2), Math.max(1, end - performance.now())), signal);
      looks++;
      const held = await this.#client.query(lock, { consistency: 'sequential', deadline: this.#deadline }).catch(() => null);
      // Since all nodes know lines, it is never seen free while others wait.
      if (held === null || held.waiting !== undefined) break;
    }
    return looks;
  }
}

/** Until when, by `performance.now()`, something lasts that was granted for `ms`, and not before `since`. */
const certainly = (ms: number, since: Moment): number => performance.now() + ms * CERTAIN - since.ago;

/** ms: a longer timer would end at once. */
const LONGEST_TIMER = 2 ** 31 - 1;
