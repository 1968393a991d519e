import { hasLegacyRules, hasRulesOf } from '../behaviour-version.js';
import { NUMBER, STRING } from './c-api.js';
import { type HostFunction, type Interpreter, LuaError } from './interpreter.js';

/** Adding this to a double and subtracting it again rounds to the nearest integer. */
const ROUNDING_BIAS = 1.5 * 2 ** 52;

const DOUBLE = Buffer.alloc(8);

/** Returns the low 32 bits of a double's representation, as Redis does. This differs from an integer conversion beyond 2^51. */
const lowWordOf = (value: number): number => {
  DOUBLE.writeDoubleLE(value);
  return Number.isNaN(value) ? 0 : DOUBLE.readInt32LE();
};

/** True if an argument is a number, or a numeric string in JavaScript's syntax. Version 3 of the rules uses Lua's syntax instead. */
const isNumber = (lua: Interpreter, state: number, index: number): boolean => {
  const type = lua.api.lua_type(state, index);
  return type === NUMBER || (type === STRING && /\d/.test(lua.stringAt(state, index)) && !Number.isNaN(Number(lua.stringAt(state, index))));
};

/** The bit operations on 32-bit integers, each with its min number of arguments. */
const OPERATIONS: Readonly<Record<string, readonly [least: number, run: (first: number, ...others: readonly number[]) => number]>> = {
  tobit: [1, (bits) => bits],
  bnot: [1, (bits) => ~bits],
  band: [1, (...all) => all.reduce((one, other) => one & other)],
  bor: [1, (...all) => all.reduce((one, other) => one | other)],
  bxor: [1, (...all) => all.reduce((one, other) => one ^ other)],
  lshift: [2, (bits, by = 0) => bits << by],
  rshift: [2, (bits, by = 0) => bits >>> by],
  arshift: [2, (bits, by = 0) => bits >> by],
  rol: [2, (bits, by = 0) => (bits << by) | (bits >>> -by)],
  ror: [2, (bits, by = 0) => (bits >>> by) | (bits << -by)],
  bswap: [1, (bits) => (bits << 24) | ((bits & 0xff00) << 8) | ((bits >>> 8) & 0xff00) | (bits >>> 24)],
};

const argumentsOf = (lua: Interpreter, state: number, name: string, minArgs: number): [number, ...number[]] => {
  const { api } = lua;
  const count = Math.max(minArgs, api.lua_gettop(state));
  const given = Array.from({ length: count }, (_, i) => {
    if (hasRulesOf(3)) return lowWordOf(api.luaL_checknumber(state, i + 1) + ROUNDING_BIAS);
    if (!isNumber(lua, state, i + 1)) throw new LuaError(`bad argument #${i + 1} to '${name}' (number expected)`);
    const shifted = api.lua_tonumber(state, i + 1) + ROUNDING_BIAS;
    return hasLegacyRules() ? (shifted - ROUNDING_BIAS) | 0 : lowWordOf(shifted);
  });
  return given as [number, ...number[]];
};

const operations = Object.entries(OPERATIONS).map(([name, [minArgs, run]]): [string, HostFunction] => [
  name,
  (lua, state) => {
    lua.api.lua_pushnumber(state, run(...argumentsOf(lua, state, name, minArgs)) | 0);
    return 1;
  },
]);

/** `bit.tohex(x, n)`: the last `n` hex digits of `x`, in upper case if `n` is negative. */
const tohex: HostFunction = (lua, state) => {
  const [bits, digits = 8] = argumentsOf(lua, state, 'tohex', 1);
  const text = (bits >>> 0).toString(16).padStart(8, '0');
  const shown = text.slice(8 - Math.min(8, Math.abs(digits)));
  lua.pushText(state, digits < 0 ? shown.toUpperCase() : shown);
  return 1;
};

/** The `bit` library of Redis scripts. */
export const BIT_FUNCTIONS: Readonly<Record<string, HostFunction>> = { ...Object.fromEntries(operations), tohex };
