import type { BoundedModel } from '../explore.js';
import type { State, Steps } from './late-work-specification.js';

/** Bounded model for checking `lateWorkSpecification`. `lives` is the max number of host incarnations. */
export const lateWorkWorld = ({ deadline, lives }: { readonly deadline: number; readonly lives: number }): BoundedModel<State, Steps> => ({
  tries: {
    pass: ({ now }) => (now <= deadline ? [{}] : []),
    restart: ({ host }) => (host.life < lives ? [{}] : []),
    // Try the true reading, and readings from a host that used the wrong clock.
    hear: ({ now, host: { life, clock } }) => [...new Set([0, clock, now])].map((told) => ({ life, clock: told })),
    send: ({ told }) =>
      told === undefined ? [] : [0, 1].map((more) => ({ life: told.life, until: Math.max(0, told.clock + deadline - told.at + more) })),
    begin: ({ sent }) => Object.entries(sent).map(([life, until]) => ({ life: Number(life), until })),
  },
});
