import { hasLegacyRules } from '../../behaviour-version.js';

/**
 * Bailout from a transpiled script to the interpreter. Thrown when Lua's exact behaviour is not certain: for an error, a type coercion, or
 * a length that depends on a table's layout in memory. The script's effects are rolled back, and the interpreter runs it from the start.
 */
export class Bailout extends Error {}

/**
 * The one `Bailout` error that is thrown every time. Its stack trace is never read, and capturing a new one would cost more than running
 * most scripts.
 */
const BAILOUT = new Bailout('Lua must say what comes of this');

/** Aborts the transpiled script, so that it falls back to the interpreter. */
export const bailOut = (): never => {
  throw BAILOUT;
};

/**
 * Falls back to the Lua interpreter if `differs` is true, meaning that the JavaScript translation would not behave as Lua does. Log entries
 * with legacy behaviour (`behaviour-version.ts`) skip this check, to keep the results that earlier releases gave.
 */
export const bailOutIf = (differs: boolean): void => {
  if (differs && !hasLegacyRules()) bailOut();
};
