import { hasLegacyRules } from '../behaviour-version.js';
import { doubleText } from '../doubles.js';
import { Failure, OK, type Reply, Status, TypedReply } from '../reply.js';
import { STRING } from './c-api.js';
import type { Interpreter } from './interpreter.js';

/** The cost of formatting a fractional number with `numberText`, in steps of a script's work budget. */
export const FORMAT_STEPS = 50;

const POWERS = Array.from({ length: 18 }, (_, digits) => 10 ** digits);

/**
 * True if a number lies exactly halfway between two with `digits` significant digits. C rounds such a tie to even, and JavaScript away from
 * zero.
 */
export const isTie = (value: number, digits: number): boolean =>
  value.toExponential(digits).includes('5e') && new RegExp(`\\.\\d{${digits - 1}}50+e`).test(value.toExponential(100));

/** Converts a Lua number to the string that a Redis command receives when a script passes it as an argument. */
export const argumentText = (value: number): string => (hasLegacyRules() ? numberText(value) : doubleText(value));

/** Formats a number with `digits` significant digits, like C's `%g`. */
export const numberText = (value: number, digits = 17): string => {
  if (Number.isInteger(value) && Math.abs(value) < POWERS[digits]!) return Object.is(value, -0) ? '-0' : String(value);
  if (!Number.isFinite(value)) return Number.isNaN(value) ? 'nan' : value > 0 ? 'inf' : '-inf';
  if (!hasLegacyRules() && isTie(value, digits)) {
    const down = value.toExponential(digits).replace('5e', 'e');
    if (/[02468]\.?e/.test(down)) return numberText(Number(down), digits);
  }
  const [mantissa, exponent] = value.toExponential(digits - 1).split('e') as [string, string];
  const power = Number(exponent);
  const trim = (text: string): string => (text.includes('.') ? text.replace(/\.?0+$/, '') : text);
  if (power < -4 || power >= digits) return `${trim(mantissa)}e${power < 0 ? '-' : '+'}${String(Math.abs(power)).padStart(2, '0')}`;
  return trim(value.toFixed(digits - 1 - power));
};

const pushField = (lua: Interpreter, state: number, name: string, text: string): void => {
  lua.api.lua_createtable(state, 0, 1);
  lua.pushText(state, name);
  lua.pushText(state, text);
  lua.api.lua_rawset(state, -3);
};

/** Pushes a reply as a Lua value. Null becomes `false`, a status `{ok = …}`, and an error `{err = …}`. */
export const pushReply = (lua: Interpreter, state: number, reply: Reply): void => {
  const { api } = lua;
  if (reply === null) api.lua_pushboolean(state, 0);
  else if (typeof reply === 'string') lua.pushText(state, reply);
  else if (typeof reply === 'number' || typeof reply === 'bigint') api.lua_pushnumber(state, Number(reply));
  else if (reply instanceof Status) pushField(lua, state, 'ok', reply.status);
  else if (reply instanceof Failure) pushField(lua, state, 'err', reply.error);
  else if (reply instanceof TypedReply) pushReply(lua, state, reply.content);
  else {
    api.lua_createtable(state, reply.length, 0);
    for (const [i, each] of reply.entries()) {
      pushReply(lua, state, each);
      api.lua_rawseti(state, -2, i + 1);
    }
  }
};

/** Returns a string field of the table on top of the stack, or undefined if there is none. */
export const field = (lua: Interpreter, state: number, name: string): string | undefined => {
  const { api } = lua;
  lua.pushText(state, name);
  api.lua_rawget(state, -2);
  const text = api.lua_type(state, -1) === STRING ? lua.stringAt(state, -1) : undefined;
  api.lua_settop(state, -2);
  return text;
};

export const statusOf = (text: string): Status => (text === OK.status ? OK : new Status(text));

/** Truncates a Lua number to a 64-bit integer reply. */
export const toInteger = (value: number): number | bigint => {
  const whole = Math.trunc(value);
  if (Number.isSafeInteger(whole)) return whole === 0 ? 0 : whole;
  // Out-of-range values become the min integer, as in C on the machines that Redis runs on.
  return whole >= -(2 ** 63) && whole < 2 ** 63 ? BigInt(whole) : -(2n ** 63n);
};
