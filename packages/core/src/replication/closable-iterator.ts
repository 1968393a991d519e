import type { ChangeIterator } from './change-feed-types.js';

/** Completes an iterator for `for await` and `await using`. Unlike that of an async generator, its `return` can end a `next` that waits. */
export const closableIterator = <Item>(methods: Pick<ChangeIterator<Item>, 'next' | 'return'>): ChangeIterator<Item> => {
  const iterator: ChangeIterator<Item> = {
    ...methods,
    [Symbol.asyncIterator]: () => iterator,
    [Symbol.asyncDispose]: async () => void (await iterator.return()),
  };
  return iterator;
};
