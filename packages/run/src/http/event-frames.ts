import { unescape as decodeId } from 'node:querystring';
import { ConfigurationError } from '@synod/core';
import { catchError, concat, defer, isObservable, map, Observable, of } from 'rxjs';
import { httpStatus } from './http-status.js';

interface Item {
  readonly cursor: string;
  readonly entry: unknown;
}

/** The values to send, or a function that returns the entries of a history that follow a cursor. */
export type Events = Observable<unknown> | ((after: string | undefined) => AsyncIterable<Item> | Observable<Item>);

/** `JSON.stringify` would write a Map or a Set as `{}`, and throw for a bigint. */
const toJson = (_key: string, value: unknown): unknown =>
  value instanceof Map || value instanceof Set ? [...value] : typeof value === 'bigint' ? String(value) : value;

/** JSON has no line breaks, so a value cannot end its field. */
export const dataFrame = (value: unknown): string => `data: ${JSON.stringify(value, toJson) ?? 'null'}\n\n`;

/** The empty ID clears the browser's cursor. */
const RESET_FRAME = `id:\nevent: reset\n${dataFrame(null)}`;

/** The ID returns in a header, so it must be ASCII without control characters. */
const itemFrame = (item: Item): string => {
  if (typeof item?.cursor === 'string') return `id: ${encodeURIComponent(item.cursor)}\n${dataFrame(item.entry)}`;
  throw new ConfigurationError('BAD_OPTION', 'sendEvents: the function gave an item without a cursor. Pass other Observables directly');
};

/** Takes each item once `drained` has resolved. Unlike `from`, it also ends an iterator that is waiting for an item. */
const paced$ = (items: AsyncIterable<Item>, drained: () => unknown): Observable<Item> =>
  new Observable((subscriber) => {
    const iterator = items[Symbol.asyncIterator]();
    const pump = async (): Promise<void> => {
      while (!subscriber.closed) {
        const { done, value } = await iterator.next();
        if (done) return subscriber.complete();
        subscriber.next(value);
        await drained();
      }
    };
    pump().catch((error) => subscriber.error(error));
    return () => void iterator.return?.().catch(() => {});
  });

/** Emits the text of each event. A history resumes after the event `lastId`, and starts over if that or a later cursor is gone. */
export const frames$ = (events: Events, lastId: string, drained: () => unknown): Observable<string> => {
  if (typeof events !== 'function') return events.pipe(map(dataFrame));
  let hasCursor = lastId !== '';
  return defer(() => {
    const items = events(hasCursor ? decodeId(lastId) : undefined);
    return isObservable(items) ? items : paced$(items, drained);
  }).pipe(
    map((item) => {
      hasCursor = true;
      return itemFrame(item);
    }),
    catchError((error) => {
      // Without a cursor to drop, a new start could fail in a busy loop.
      if (!hasCursor || httpStatus(error) !== 410) throw error;
      return concat(of(RESET_FRAME), frames$(events, '', drained));
    }),
  );
};
