import { type MemberChanges, RefusedError } from '@synod/core';
import type { Host, World } from '@synod/core/simulation';
import { Subscription } from 'rxjs';
import type { ChangeView } from './members.js';

/** A requested membership change. */
export interface ChangeRequest {
  /** A human-readable description, such as `d joins`. */
  readonly what: string;
  readonly changes: MemberChanges;
  /** Called when the change is complete, so that the former members are not needed any more. */
  readonly done?: () => void;
}

/** Timeout in ms of one attempt, after which the change is requested again, possibly at another node. */
const ATTEMPT_TIMEOUT_MS = 2000;
const RETRY_DELAY_MS = 50;
/** Delay in ms before the first progress report is shown. It arrives before the nodes have had any chance to do the work. */
const FIRST_REPORT_DELAY_MS = 400;

/** Error codes that are not retried, because every node would return the same. */
const FINAL_ERROR_CODES = ['BAD_CHANGE', 'CHANGE_REFUSED', 'FIXED_MEMBERS'];

/** A simulated operator: performs membership changes one at a time, and retries if the node that it asked dies. */
export class Operator {
  #wishes: readonly ChangeRequest[] = [];
  #asking = Subscription.EMPTY;
  #told: ChangeRequest | undefined;
  #said: ChangeView | undefined;

  /** `says` is called with the current change, including what it waits for or why it was refused, and with undefined once it is done. */
  constructor(
    private readonly world: World,
    private readonly members: () => readonly string[],
    private readonly says: (change: ChangeView | undefined) => void,
  ) {}

  wish(wish: ChangeRequest): void {
    this.#wishes = [...this.#wishes, wish];
    if (this.#wishes.length === 1) this.#ask(wish);
    else this.#say(this.#said);
  }

  /** Reports the current change, together with the changes queued after it. */
  #say(change: ChangeView | undefined): void {
    this.#said = change;
    const later = this.#wishes.slice(1).map(({ what }) => what);
    this.says(change === undefined || later.length === 0 ? change : { ...change, later });
  }

  /** Cancels any request to add this node. */
  drop(node: string): void {
    const [first] = this.#wishes;
    this.#wishes = this.#wishes.filter(({ changes }) => !changes.add?.includes(node));
    if (this.#wishes[0] !== first) this.#next();
    else this.#say(this.#said);
  }

  #next(): void {
    this.#asking.unsubscribe();
    const [wish] = this.#wishes;
    if (wish !== undefined) this.#ask(wish);
  }

  #ask(wish: ChangeRequest): void {
    this.#asking.unsubscribe();
    const asking = new Subscription();
    this.#asking = asking;
    const later = (work: () => void, ms: number): void => {
      this.world.scheduler.schedule(() => !asking.closed && work(), ms);
    };
    const again = (): void => later(() => this.#ask(wish), RETRY_DELAY_MS);
    const node = this.#anybody(wish.changes)?.node;
    if (node === undefined) {
      this.#told = undefined;
      this.#say({ what: wish.what, waitsFor: 'no member is running' });
      return again();
    }
    let answers = 0;
    if (this.#told !== wish) this.#say({ what: wish.what });
    this.#told = wish;
    asking.add(this.world.host(node.id).ended$.subscribe(again));
    const told = node.members.change$(wish.changes, { deadline: ATTEMPT_TIMEOUT_MS }).subscribe({
      next: ({ waitsFor }) => {
        if (waitsFor === undefined) return;
        const answer = ++answers;
        later(() => answer === answers && this.#say({ what: wish.what, waitsFor }), answer === 1 ? FIRST_REPORT_DELAY_MS : 0);
      },
      complete: () => this.#end(wish, undefined),
      error: (error: Error) => {
        if (error instanceof RefusedError && FINAL_ERROR_CODES.includes(error.code)) return this.#end(wish, error.message);
        if (answers === 0) this.#say({ what: wish.what, waitsFor: 'no leader has answered' });
        again();
      },
    });
    asking.add(told);
  }

  /** Finishes the current change and starts the next. `refusal` is the reason if the change was refused. */
  #end(wish: ChangeRequest, refusal: string | undefined): void {
    this.#wishes = this.#wishes.slice(1);
    this.#say(refusal === undefined ? undefined : { what: wish.what, waitsFor: refusal });
    if (refusal === undefined) wish.done?.();
    this.#next();
  }

  /** Picks a running member to send the request to, preferably one that the change does not remove or replace. */
  #anybody({ remove = [], replace = [] }: MemberChanges): Host | undefined {
    const there = this.members()
      .map((id) => this.world.host(id))
      .filter(({ running, paused }) => running && !paused);
    return there.find(({ id }) => !remove.includes(id) && !replace.includes(id)) ?? there[0];
  }
}
