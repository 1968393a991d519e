import { hasLegacyRules } from '../../rules.js';

/**
 * A script came to something of which the quick way does not know for certain what Lua makes of it: an error, a type that is turned into another, a
 * length that depends on how a table lies in memory. All that it did is taken back, and Lua itself runs it from the start.
 */
export class Unsure extends Error {}

/** One for all: nobody reads where it came from, and a stack costs more than most scripts. */
const UNSURE = new Unsure('Lua must say what comes of this');

export const unsure = (): never => {
  throw UNSURE;
};

/** Declines where the translation differs from Lua. Version 1 of the rules did not, and its log entries keep the result that they had. */
export const declineIf = (differs: boolean): void => {
  if (differs && !hasLegacyRules()) unsure();
};
