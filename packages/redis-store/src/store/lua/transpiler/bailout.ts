import { hasLegacyRules } from '../../rules.js';

/**
 * Bailout from a transpiled script to the interpreter. Thrown when Lua's exact behaviour is not certain: for an error, a type coercion, or
 * a length that depends on a table's layout in memory. The script's effects are rolled back, and the interpreter runs it from the start.
 */
export class Bailout extends Error {}

/** A shared instance: its stack trace is never read, and capturing one costs more than most scripts. */
const BAILOUT = new Bailout('Lua must say what comes of this');

/** Aborts the transpiled script, so that it falls back to the interpreter. */
export const bailOut = (): never => {
  throw BAILOUT;
};

/**
 * Falls back to the interpreter if the translation would differ from Lua. Version 1 of the rules did not, and its log entries must keep
 * their results.
 */
export const declineIf = (differs: boolean): void => {
  if (differs && !hasLegacyRules()) bailOut();
};
