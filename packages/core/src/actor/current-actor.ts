import type { Address } from './address.js';

/** The actor whose code is executing, if any. The simulator uses it to attribute a platform timer to an actor. */
export const current: { actor: Address | undefined } = { actor: undefined };

export const runAs = (actor: Address, work: () => void): void => {
  const outer = current.actor;
  current.actor = actor;
  try {
    work();
  } finally {
    current.actor = outer;
  }
};
