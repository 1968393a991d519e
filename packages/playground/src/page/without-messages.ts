import type { Moment } from '../history/recording.js';

/** Removes the messages from a diagram, so that nothing distracts from the violation. */
export const withoutMessages = <Shown extends { readonly moment: Moment }>(shown: Shown): Shown => ({
  ...shown,
  moment: { ...shown.moment, flights: [], waiting: [] },
});
