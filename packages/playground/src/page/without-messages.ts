import type { Moment } from '../history/recording.js';

/** Returns a diagram's props without any messages, so that nothing distracts from a violation of agreement. */
export const withoutMessages = <Shown extends { readonly moment: Moment }>(shown: Shown): Shown => ({
  ...shown,
  moment: { ...shown.moment, flights: [], waiting: [] },
});
