import type { BoundedModel } from '../model-checker.js';
import type { State, Steps } from './late-work-specification.js';

/**
 * Builds a bounded model for checking `lateWorkSpecification`, by which forwarded work never starts after its deadline. `lives` is the max
 * number of times that the node doing the work may start.
 */
export const lateWorkWorld = ({ deadline, lives }: { readonly deadline: number; readonly lives: number }): BoundedModel<State, Steps> => ({
  tries: {
    pass: ({ now }) => (now <= deadline ? [{}] : []),
    restart: ({ host }) => (host.incarnation < lives ? [{}] : []),
    // Let the node that does the work report its true clock reading, and also the wrong readings that another clock would give: 0 and real
    // time.
    hear: ({ now, host: { incarnation, clock } }) => [...new Set([0, clock, now])].map((told) => ({ incarnation, clock: told })),
    send: ({ told }) =>
      told === undefined
        ? []
        : [0, 1].map((more) => ({ incarnation: told.incarnation, until: Math.max(0, told.clock + deadline - told.at + more) })),
    begin: ({ sent }) => Object.entries(sent).map(([incarnation, until]) => ({ incarnation: Number(incarnation), until })),
  },
});
