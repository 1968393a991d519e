import type { Transport, TransportStatus } from '@synod/core/transport';
import { firstValueFrom, from, lastValueFrom, type Observable, ReplaySubject, take, timeout, toArray } from 'rxjs';
import { defaultIfEmpty, filter, map } from 'rxjs/operators';
import { onTestFinished, vi } from 'vitest';

/** The limit for any wait in a test. It is far longer than a busy machine needs. */
export const WAIT_TIMEOUT_MS = 60_000;

/** A transport that records its frames and statuses, and stops when the test ends. */
export interface Probe<T extends Transport = Transport> {
  readonly transport: T;
  readonly frames$: Observable<Uint8Array>;
  readonly status$: Observable<TransportStatus>;
}

export const probing = <T extends Transport>(transport: T): Probe<T> => {
  const frames$ = new ReplaySubject<Uint8Array>();
  const status$ = new ReplaySubject<TransportStatus>();
  transport.inbound$.subscribe(frames$);
  transport.status$.subscribe(status$);
  onTestFinished(async () => {
    await lastValueFrom(from(transport.stop()).pipe(defaultIfEmpty(undefined)));
  });
  return { transport, frames$, status$ };
};

/** Resolves to the first `count` frames. */
export const frames = (from: Probe, count = 1): Promise<Uint8Array[]> =>
  firstValueFrom(from.frames$.pipe(take(count), toArray(), timeout(WAIT_TIMEOUT_MS)));

export const texts = async (from: Probe, count = 1): Promise<string[]> =>
  (await frames(from, count)).map((frame) => Buffer.from(frame).toString());

/** Resolves to the first frame that equals `text`, even if it has already arrived. */
export const received = (from: Probe, text: string): Promise<Uint8Array> =>
  firstValueFrom(
    from.frames$.pipe(
      filter((frame) => Buffer.from(frame).toString() === text),
      timeout(WAIT_TIMEOUT_MS),
    ),
  );

type Status<S extends TransportStatus['status'], T = TransportStatus> = T extends { readonly status: infer U }
  ? S extends U
    ? T
    : never
  : never;

/** Resolves to the first matching status, even if it has already been reported. */
export const reported = <S extends TransportStatus['status']>(
  from: Probe,
  status: S,
  which: (status: Status<S>) => boolean = () => true,
): Promise<Status<S>> =>
  firstValueFrom(
    from.status$.pipe(
      filter((event) => event.status === status),
      map((event) => event as Status<S>),
      filter(which),
      timeout(WAIT_TIMEOUT_MS),
    ),
  );

export const connected = (from: Probe, node: string) => reported(from, 'connected', (event) => event.node === node);

/** Calls `send` every 10 ms until `done` settles, because a transport may lose frames. */
export const resendUntil = async <T>(send: () => void, done: Promise<T>): Promise<T> => {
  const timer = setInterval(send, 10);
  try {
    send();
    return await done;
  } finally {
    clearInterval(timer);
  }
};

export const bytes = (text: string): Uint8Array => Buffer.from(text);

/** Stops `setTimeout` until the test ends. An operation that still completes has not waited for a timeout. */
export const freezeTimers = (): void => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
};
