/** The value of `full-memory-program.mjs`, in a module of its own so that worker threads can load it. */
import { replicated } from '@synod/core';

export const documents = replicated({
  initial: new Map(),
  commands: {
    put: (value, { key, text }) => void value.set(key, text),
    clear: (value) => value.clear(),
  },
  reads: { keys: (value) => [...value.keys()] },
  removes: ['clear'],
});
