import { concatMap, defer, EMPTY, finalize, type Observable, type SchedulerLike, Subscription } from 'rxjs';
import { MAX_TIMER_MS } from '../actor/coalesced-timer.js';
import { callDeadline } from '../consensus/call-options.js';
import { abortedError, checkSignal, onAbort } from '../consensus/calls/abort-signal.js';
import { OverloadedError, RefusedError } from '../errors.js';
import type { SubmitOptions } from '../replication/client-types-and-errors.js';
import { closableIterator } from '../replication/closable-iterator.js';
import { plainCopy } from '../replication/values/plain-copy.js';
import { isOptionsObject } from '../text/typo-detector.js';

/** Describes how a method of a client waits for the cluster. */
export interface MethodSignature {
  readonly returns: 'promise' | 'observable' | 'iterator';
  /** The index of the argument with the option `deadline`, which is reduced by the time of the wait. */
  readonly optionsAt?: number | undefined;
  /** Returns the limit of the wait in ms, for a method that does not have the usual deadline. */
  readonly timeoutOf?: (args: readonly unknown[]) => number;
  /** True for a stream that completes when the node stops. */
  readonly endsOnStop?: boolean;
}

type Method = (...args: unknown[]) => unknown;

const MAX_WAITING_CALLS = 10_000;
/** Max total size of the arguments of the waiting calls. It equals the default of `queue.bytes`, which applies to them next. */
const MAX_WAITING_BYTES = 64 * 1024 * 1024;
const VALUE_OVERHEAD_BYTES = 16;
const DONE = { done: true, value: undefined } as const;

/** Holds the calls that a client makes before it has found its cluster, and therefore before it has any actors. */
export class ClusterWait {
  /** The reason why each address has failed so far. */
  reasons: readonly string[] = [];
  #outcome: { readonly error: Error | undefined } | undefined;
  readonly #waiting = new Set<() => void>();
  #waitingBytes = 0;

  constructor(
    private readonly cluster: string,
    private readonly scheduler: SchedulerLike,
  ) {}

  get isConnected(): boolean {
    return this.#outcome !== undefined && this.#outcome.error === undefined;
  }

  /** Describes the wait, for errors and readiness checks. */
  get summary(): string {
    const reasons = this.reasons.length === 0 ? '' : ` (${this.reasons.join('; ')})`;
    return `no node of cluster ${JSON.stringify(this.cluster)} has answered yet${reasons}`;
  }

  /** Starts the waiting calls in their order, or fails them with `error`. */
  end(error?: Error): void {
    this.#outcome ??= { error };
    for (const resume of this.#waiting) resume();
  }

  /** Returns a function that calls `method` once the node runs, or fails with `UNAVAILABLE` at the call's deadline. */
  defer(signature: MethodSignature, method: Method): Method {
    return (...args) => {
      if (this.isConnected) return method(...args);
      const start = (cancellation: Subscription): Promise<unknown> =>
        this.#wait(signature, args, cancellation).then((remaining) => remaining && method(...remaining));
      if (signature.returns === 'promise') return start(new Subscription());
      if (signature.returns === 'iterator') return deferredIterator(start);
      return defer(() => {
        const cancellation = new Subscription();
        return defer(() => start(cancellation)).pipe(
          concatMap((source$) => (source$ as Observable<unknown> | undefined) ?? EMPTY),
          finalize(() => cancellation.unsubscribe()),
        );
      });
    };
  }

  /** Resolves with the arguments for the call, or with undefined if its stream has ended. A promise keeps the caller's async context. */
  #wait(signature: MethodSignature, given: readonly unknown[], cancellation: Subscription): Promise<unknown[] | undefined> {
    return new Promise((resolve, reject) => {
      if (this.#waiting.size >= MAX_WAITING_CALLS || this.#waitingBytes >= MAX_WAITING_BYTES)
        throw new OverloadedError(`${this.#waiting.size} calls are waiting for the cluster`);
      const { optionsAt, timeoutOf, endsOnStop } = signature;
      const snapshots = given.map(snapshotOf);
      const args = snapshots.map(({ value }) => value);
      const bytes = snapshots.reduce((sum, each) => sum + each.bytes, 0);
      const options = optionsAt === undefined ? undefined : (args[optionsAt] as SubmitOptions | undefined);
      const signal = options?.signal;
      checkSignal(signal);
      const timeoutMs = callDeadline(0, options?.deadline ?? timeoutOf?.(args));
      const deadline = this.scheduler.now() + timeoutMs;
      const resume = (): void => {
        const error = this.#outcome === undefined ? this.#unavailableError() : this.#outcome.error;
        // The real client refuses anything else in place of the options.
        const hasOptions = optionsAt !== undefined && (options === undefined || isOptionsObject(options));
        if (hasOptions && (options?.deadline !== undefined || timeoutOf === undefined))
          args[optionsAt] = { ...options, deadline: Math.max(1, Math.ceil(deadline - this.scheduler.now())) };
        if (error === undefined) resolve(args);
        else if (!endsOnStop || this.#outcome === undefined) reject(error);
        cancellation.unsubscribe();
      };
      this.#waiting.add(resume);
      this.#waitingBytes += bytes;
      cancellation.add(() => {
        this.#waiting.delete(resume);
        this.#waitingBytes -= bytes;
        resolve(undefined);
      });
      if (signal !== undefined)
        cancellation.add(
          onAbort(signal, () => {
            reject(abortedError(signal));
            cancellation.unsubscribe();
          }),
        );
      if (this.#outcome !== undefined) resume();
      else if (timeoutMs <= MAX_TIMER_MS) cancellation.add(this.scheduler.schedule(resume, Math.max(0, timeoutMs)));
    });
  }

  #unavailableError(): RefusedError {
    return new RefusedError(
      'UNAVAILABLE',
      `${this.summary}; nothing was sent. Check that the nodes are running, and that this client has their addresses and their cluster's name, which a restore changes`,
    );
  }
}

/** Copies plain data, because a caller may reuse an argument as soon as the call has returned. The real client validates anything else. */
const snapshotOf = (value: unknown): { readonly value: unknown; readonly bytes: number } => {
  const { copy, lost } = plainCopy(value);
  return { value: lost === undefined ? copy : value, bytes: sizeOf(copy) };
};

/** Returns the approximate size of plain data in bytes. */
const sizeOf = (value: unknown, seen = new Set<object>()): number => {
  if (typeof value === 'string') return VALUE_OVERHEAD_BYTES + value.length;
  if (typeof value !== 'object' || value === null || seen.has(value)) return VALUE_OVERHEAD_BYTES;
  seen.add(value);
  if (ArrayBuffer.isView(value) || value instanceof ArrayBuffer) return VALUE_OVERHEAD_BYTES + value.byteLength;
  const parts: unknown[] = value instanceof Map || value instanceof Set ? [...value.entries()].flat() : Object.values(value);
  return parts.reduce<number>((sum, part) => sum + sizeOf(part, seen), VALUE_OVERHEAD_BYTES);
};

/** Unlike an async generator, this iterator can be closed while its first `next` waits. */
const deferredIterator = (start: (cancellation: Subscription) => Promise<unknown>): AsyncIterableIterator<unknown> => {
  const cancellation = new Subscription();
  let source: Promise<AsyncIterator<unknown> | undefined> | undefined;
  return closableIterator({
    next: async () => (await (source ??= start(cancellation) as NonNullable<typeof source>))?.next() ?? DONE,
    async return() {
      cancellation.unsubscribe();
      return (await source?.catch(() => undefined))?.return?.() ?? DONE;
    },
  });
};
