import { together } from '../why/finding.js';
import { listed } from '../words.js';
import type { View } from './view.js';

/** Describes the addresses that did not respond, and why. Addresses with the same reason share one sentence. */
export const silentText = (silent: View['silent']): readonly string[] => {
  const known = silent.map(({ place, problem }): [string, string] => [place.text, problem.message.replace(place.text, PLACES)]);
  return [...together(known)].map(([message, places]) => message.replace(PLACES, listed(places)));
};

const PLACES = '{places}';
