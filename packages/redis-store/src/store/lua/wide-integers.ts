import { NUMBER, SECOND_UPVALUE, STRING, TABLE } from './c-api.js';
import { toInt, toLong, toPosition, toUnsignedLong } from './c-integers.js';
import { type HostFunction, type Interpreter, LuaError } from './interpreter.js';

/**
 * Lua source that emulates Redis's 64-bit C integers, since this interpreter is compiled for 32 bits. Each library function that takes a C
 * integer is wrapped: an adapter replaces the arguments with values that give Redis's result, and then runs the original in the same call
 * frame, so that error messages do not change.
 */
export const WIDE_INTEGERS = `
local adapt = host.adapt
string.format, tonumber = adapt('format', string.format), adapt('tonumber', tonumber)
string.sub, string.byte = adapt('positions', string.sub), adapt('positions', string.byte)
string.char, string.rep = adapt('all_ints', string.char), adapt('rep', rep)
table.insert, table.remove, table.concat = adapt('insert', insert), adapt('remove', remove), adapt('concat', concat)
unpack, _G.select, math.ldexp = adapt('unpack_range', unpack), adapt('first_int', select), adapt('second_int', math.ldexp)
math.random, math.randomseed = host.random, host.randomseed
`;

/**
 * Replaces the Lua argument at stack index `index` with the result of the conversion `to`, and returns that. Returns undefined if the
 * argument is not a number or a numeric string.
 */
const convert = ({ api }: Interpreter, state: number, index: number, to: (value: number) => number): number | undefined => {
  if (api.lua_isnumber(state, index) === 0) return undefined;
  const value = to(api.lua_tonumber(state, index));
  api.lua_pushnumber(state, value);
  api.lua_replace(state, index);
  return value;
};

const ADAPTER_STEPS = 10;

const callOriginal = (lua: Interpreter, state: number): number => {
  lua.spendSteps(ADAPTER_STEPS);
  return lua.callInPlace(state, SECOND_UPVALUE);
};

const convertingAdapter =
  (to: (value: number) => number, ...indexes: readonly number[]): HostFunction =>
  (lua, state) => {
    for (const index of indexes) convert(lua, state, index, to);
    return callOriginal(lua, state);
  };

const lengthOf = ({ api }: Interpreter, state: number): number => (api.lua_type(state, 1) === TABLE ? api.lua_objlen(state, 1) : 0);

/**
 * Builds the wrapper for Lua's `table.concat` or `unpack`, whose index range is in the arguments at `first` and `first + 1`. It charges the
 * script for the range's length, because loops in C run no Lua instructions and would not be counted.
 */
const rangeAdapter =
  (first: number): HostFunction =>
  (lua, state) => {
    const [from = 1, to = lengthOf(lua, state)] = [convert(lua, state, first, toInt), convert(lua, state, first + 1, toInt)];
    // Charge the script for the index range, but for little more than the table's length: `table.concat` and `unpack` fail early on a much
    // longer range.
    lua.spendSteps(Math.max(0, Math.min(to - from, lengthOf(lua, state) + MAX_C_STACK_VALUES)));
    return callOriginal(lua, state);
  };

/** Max number of values that a C function can return. */
const MAX_C_STACK_VALUES = 8000;

const insert: HostFunction = (lua, state) => {
  const position = lua.api.lua_gettop(state) === 3 ? convert(lua, state, 2, toInt) : undefined;
  if (position !== undefined) lua.spendSteps(Math.max(0, lengthOf(lua, state) - position));
  return callOriginal(lua, state);
};

const remove: HostFunction = (lua, state) => {
  const position = convert(lua, state, 2, toInt) ?? 0;
  if (position > 0) lua.spendSteps(Math.max(0, lengthOf(lua, state) - position));
  return callOriginal(lua, state);
};

const rep: HostFunction = (lua, state) => {
  // Repeat an empty string zero times, because the C implementation would loop up to 2^31 times for the same result.
  const isEmpty = lua.api.lua_type(state, 1) === STRING && lua.api.lua_objlen(state, 1) === 0;
  convert(lua, state, 2, isEmpty ? () => 0 : toInt);
  return callOriginal(lua, state);
};

const allInts: HostFunction = (lua, state) => {
  for (let index = lua.api.lua_gettop(state); index > 0; index--) convert(lua, state, index, toInt);
  return callOriginal(lua, state);
};

/** Matches `%%`, or a conversion with its flags, width, precision and letter. */
const CONVERSION = /%(?:%|([-+ #0]{0,5})([0-9]{0,2})(?:\.([0-9]{0,2}))?([\s\S]?))/g;
const RADIXES: Readonly<Record<string, number>> = { d: 10, i: 10, u: 10, o: 8, x: 16, X: 16 };

/** Formats a number as C's `printf` formats a long. */
const formatInteger = (number: number, flags: string, width: number, precision: number | undefined, letter: string): string => {
  const isSigned = letter === 'd' || letter === 'i';
  const value = isSigned ? toLong(number) : toUnsignedLong(number);
  const plain = value === 0n && precision === 0 ? '' : (value < 0n ? -value : value).toString(RADIXES[letter]);
  let digits = plain.padStart(precision ?? 0, '0');
  let prefix = '';
  if (isSigned) prefix = value < 0n ? '-' : (['+', ' '].find((flag) => flags.includes(flag)) ?? '');
  else if (flags.includes('#') && letter === 'o' && !digits.startsWith('0')) digits = `0${digits}`;
  else if (flags.includes('#') && RADIXES[letter] === 16 && value !== 0n) prefix = '0x';
  if (flags.includes('0') && !flags.includes('-') && precision === undefined) digits = digits.padStart(width - prefix.length, '0');
  const text = letter === 'X' ? (prefix + digits).toUpperCase() : prefix + digits;
  return flags.includes('-') ? text.padEnd(width) : text.padStart(width);
};

const CONVERSION_STEPS = 50;

/**
 * The wrapper for Lua's `string.format`. It formats integer conversions itself, with 64 bits, and passes the results to the original
 * function as `%s`.
 */
const format: HostFunction = (lua, state) => {
  const { api } = lua;
  if (api.lua_type(state, 1) !== STRING) return callOriginal(lua, state);
  const template = lua.stringAt(state, 1);
  lua.spendSteps(template.length >> 3);
  let index = 1;
  const rewritten = template.replace(CONVERSION, (whole, flags: string, width: string, precision: string | undefined, letter: string) => {
    if (whole === '%%') return whole;
    lua.spendSteps(CONVERSION_STEPS);
    if (++index > api.lua_gettop(state) || RADIXES[letter] === undefined || api.lua_isnumber(state, index) === 0) return whole;
    const digits = precision === undefined ? undefined : Number(precision);
    lua.pushText(state, formatInteger(api.lua_tonumber(state, index), flags, Number(width), digits, letter));
    api.lua_replace(state, index);
    return '%s';
  });
  lua.pushText(state, rewritten);
  api.lua_replace(state, 1);
  return callOriginal(lua, state);
};

const MAX_UNSIGNED_LONG = 2n ** 64n - 1n;

/** Parses a string like C's `strtoul`. The original `tonumber` must have accepted it in this base. */
const parseUnsigned = (text: string, base: number): number | undefined => {
  const [, sign, digits] = (base === 16 ? /^\s*([+-]?)(?:0x)?(\w*)/i : /^\s*([+-]?)(\w*)/).exec(text)!;
  if (digits === '') return undefined;
  let value = 0n;
  for (const digit of digits!.replace(/^0+/, '')) {
    value = value * BigInt(base) + BigInt(Number.parseInt(digit, base));
    if (value > MAX_UNSIGNED_LONG) return Number(MAX_UNSIGNED_LONG);
  }
  return Number(sign === '-' ? BigInt.asUintN(64, -value) : value);
};

const tonumber: HostFunction = (lua, state) => {
  const { api } = lua;
  if (api.lua_type(state, 1) === STRING) lua.spendSteps(api.lua_objlen(state, 1) >> 1);
  const base = convert(lua, state, 2, toInt) ?? 10;
  const results = callOriginal(lua, state);
  if (base === 10 || api.lua_type(state, -1) !== NUMBER) return results;
  const value = parseUnsigned(lua.stringAt(state, 1), base);
  if (value === undefined) api.lua_pushnil(state);
  else api.lua_pushnumber(state, value);
  return results;
};

/** The state of `rand48`, the random number generator behind `math.random` in Redis. It is seeded again at the start of each script. */
let randomState = 0n;
const MAX_RANDOM = 2 ** 31 - 1;
const RANDOM_STEPS = 20;

const random: HostFunction = (lua, state) => {
  const { api } = lua;
  lua.spendSteps(RANDOM_STEPS);
  randomState = BigInt.asUintN(48, randomState * 0x5deece66dn + 11n);
  const fraction = (Number(randomState >> 17n) % MAX_RANDOM) / MAX_RANDOM;
  const count = api.lua_gettop(state);
  if (count > 2) throw new LuaError('wrong number of arguments');
  if (count === 0) api.lua_pushnumber(state, fraction);
  else {
    const low = count === 1 ? 1 : toInt(api.luaL_checknumber(state, 1));
    const high = toInt(api.luaL_checknumber(state, count));
    if (low > high) throw new LuaError(`bad argument #${count} to 'random' (interval is empty)`);
    api.lua_pushnumber(state, Math.floor(fraction * ((high - low + 1) | 0)) + low);
  }
  return 1;
};

const randomseed: HostFunction = ({ api }, state) => {
  randomState = (BigInt(toInt(api.luaL_checknumber(state, 1)) >>> 0) << 16n) + 0x330en;
  return 0;
};

/**
 * Implements `adapt(name, original)` for the sandbox's setup code: returns the wrapper `name`, which makes the Lua library function
 * `original` treat integers as 64-bit, as in Redis.
 */
const adapt: HostFunction = (lua, state) => {
  lua.pushClosure(state, lua.stringAt(state, 1), 2);
  return 1;
};

export const WIDE_INTEGER_FUNCTIONS: Readonly<Record<string, HostFunction>> = {
  ...{ adapt, format, tonumber, rep, insert, remove, random, randomseed },
  positions: convertingAdapter(toPosition, 2, 3),
  first_int: convertingAdapter(toInt, 1),
  second_int: convertingAdapter(toInt, 2),
  all_ints: allInts,
  concat: rangeAdapter(3),
  unpack_range: rangeAdapter(2),
};
