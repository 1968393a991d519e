import { hasRulesOf } from '../behaviour-version.js';
import { BOOLEAN, NUMBER, POINTER, SECOND_UPVALUE, STRING, TABLE } from './c-api.js';
import { type HostFunction, type Interpreter, LuaError } from './interpreter.js';
import { OutputMeter } from './output-meter.js';
import { FORMAT_STEPS, numberText } from './value-conversion.js';

/** Max nesting depth, as in Redis's cjson. */
const MAX_DEPTH = 1000;

const [ESCAPE_STEPS, VALUE_STEPS] = [3, 10];

interface JsonSettings {
  readonly depth: number;
  /** Number of significant digits for encoded numbers. */
  readonly digits: number;
  /**
   * Handling of sparse arrays. An array whose highest index exceeds both `safe` and `ratio` times its number of entries is encoded as an
   * object if `convert` is set, and is an error otherwise.
   */
  readonly sparse: { readonly convert: boolean; readonly ratio: number; readonly safe: number };
  /** Whether NaN and infinities, which JSON lacks, are encoded literally, as `null`, or not at all. */
  readonly odd: boolean | 'null';
}

const DEFAULTS: JsonSettings = { depth: MAX_DEPTH, digits: 14, sparse: { convert: false, ratio: 2, safe: 10 }, odd: false };

/**
 * Replaces non-ASCII `\uXXXX` escapes with their UTF-8 bytes before the JSON is parsed. `\u00e9` must become two bytes in Lua, but
 * `JSON.parse` would yield one char, which here means one byte.
 */
export const decodeEscapes = (json: string, charge: (steps: number) => void): string =>
  json.replace(/\\(?:u[dD][89abAB][0-9a-fA-F]{2}\\u[dD][c-fC-F][0-9a-fA-F]{2}|u[0-9a-fA-F]{4}|[\s\S])/g, (found) => {
    charge(found[1] === 'u' ? 10 * ESCAPE_STEPS : ESCAPE_STEPS);
    if (found[1] !== 'u' || (found.startsWith('\\u00') && Number.parseInt(found.slice(2), 16) < 128)) return found;
    const units = found.match(/[0-9a-fA-F]{4}/g)!.map((unit) => Number.parseInt(unit, 16));
    return Buffer.from(String.fromCharCode(...units), 'utf8').toString('latin1');
  });

/** `cjson.decode` with the default settings. */
export const decode: HostFunction = (lua, state) => decodeTo(lua, state, MAX_DEPTH);

const decodeTo = (lua: Interpreter, state: number, depth: number): number => {
  if (lua.api.lua_type(state, 1) !== STRING) throw new LuaError("bad argument #1 to 'decode' (string expected)");
  const json = lua.stringAt(state, 1);
  lua.spendSteps(json.length >> 3);
  lua.chargeLibraryWork(json.length);
  const unescaped = decodeEscapes(json, (steps) => lua.chargeLibraryWork(steps));
  let value: unknown;
  try {
    value = JSON.parse(unescaped);
  } catch {
    throw new LuaError('Expected value but found invalid token: the text is no JSON');
  }
  push(lua, state, value, depth, depth);
  return 1;
};

/** Pushes a parsed JSON value onto the stack. `depthLeft` is the remaining nesting depth, out of `maxDepth`. */
const push = (lua: Interpreter, state: number, value: unknown, depthLeft: number, maxDepth: number): void => {
  const { api } = lua;
  if (depthLeft < 0 || api.lua_checkstack(state, 4) === 0) throw new LuaError(`Found too many nested data structures (${maxDepth + 1})`);
  if (value === null) api.lua_pushlightuserdata(state, 0);
  else if (typeof value === 'string') lua.pushText(state, value);
  else if (typeof value === 'number') api.lua_pushnumber(state, value);
  else if (typeof value === 'boolean') api.lua_pushboolean(state, value ? 1 : 0);
  else if (Array.isArray(value)) {
    api.lua_createtable(state, value.length, 0);
    for (const [i, each] of value.entries()) {
      push(lua, state, each, depthLeft - 1, maxDepth);
      api.lua_rawseti(state, -2, i + 1);
    }
  } else {
    const entries = Object.entries(value as object);
    api.lua_createtable(state, 0, entries.length);
    for (const [name, each] of entries) {
      lua.pushText(state, name);
      push(lua, state, each, depthLeft - 1, maxDepth);
      api.lua_rawset(state, -3);
    }
  }
};

/** `cjson.encode` with the default settings. */
export const encode: HostFunction = (lua, state) => encodeBy(lua, state, DEFAULTS);

const encodeBy = (lua: Interpreter, state: number, settings: JsonSettings): number => {
  lua.api.lua_settop(state, 1);
  const output = new OutputMeter(lua);
  output.push(state, encodeTop(lua, state, 0, settings, output));
  return 1;
};

/**
 * Creates the `encode` or `decode` function of one `cjson` instance, when Lua calls `json('write', settings)` or `json('read', settings)`.
 * `settings` is a Lua array that the script can still change.
 */
export const json: HostFunction = (lua, state) => {
  lua.pushClosure(state, lua.stringAt(state, 1), 2);
  return 1;
};

const setting = ({ api }: Interpreter, state: number, index: number): number | boolean | 'null' => {
  api.lua_rawgeti(state, SECOND_UPVALUE, index);
  const type = api.lua_type(state, -1);
  const value = type === NUMBER ? api.lua_tonumber(state, -1) : type === STRING ? 'null' : api.lua_toboolean(state, -1) === 1;
  api.lua_settop(state, -2);
  return value;
};

/** Returns a configured nesting depth. Beyond `MAX_DEPTH`, the size of each replica's stack would decide the result. */
const depthSetting = (lua: Interpreter, state: number, index: number): number => {
  const depth = setting(lua, state, index) as number;
  return hasRulesOf(4) ? Math.min(depth, MAX_DEPTH) : depth;
};

const requireOneArgument = ({ api }: Interpreter, state: number, name: string): void => {
  if (api.lua_gettop(state) !== 1) throw new LuaError(`bad argument #1 to '${name}' (expected 1 argument)`);
};

/** Implements `cjson.decode` for sandbox versions in which scripts can configure `cjson`, using the instance's current nesting limit. */
export const read: HostFunction = (lua, state) => {
  requireOneArgument(lua, state, 'decode');
  return decodeTo(lua, state, depthSetting(lua, state, 7));
};

/** Implements `encode` for a configurable `cjson` instance, using that instance's current settings. */
export const write: HostFunction = (lua, state) => {
  requireOneArgument(lua, state, 'encode');
  const depth = depthSetting(lua, state, 1);
  const [digits, convert, ratio, safe, odd] = [2, 3, 4, 5, 6].map((index) => setting(lua, state, index));
  return encodeBy(lua, state, { depth, digits, sparse: { convert, ratio, safe }, odd } as JsonSettings);
};

const encodeTop = (lua: Interpreter, state: number, depth: number, settings: JsonSettings, output: OutputMeter): string => {
  const { api } = lua;
  lua.spendSteps(1);
  lua.chargeLibraryWork(VALUE_STEPS);
  switch (api.lua_type(state, -1)) {
    case STRING:
      return output.keep(quotedTop(lua, state));
    case NUMBER:
      return output.keep(numberIn(lua, state, settings));
    case BOOLEAN:
      return output.keep(api.lua_toboolean(state, -1) === 1 ? 'true' : 'false');
    case POINTER:
    case 0:
      return output.keep('null');
    case TABLE: {
      if (depth >= settings.depth || api.lua_checkstack(state, 4) === 0)
        throw new LuaError(`Cannot serialise, excessive depth (${settings.depth + 1})`);
      const start = output.length;
      const json = encodeTable(lua, state, depth + 1, settings, output);
      lua.chargeLibraryWork(output.lengthSince(start) >> 6);
      return json;
    }
    default:
      throw new LuaError('Cannot serialise function: type not supported');
  }
};

const quotedTop = (lua: Interpreter, state: number): string =>
  quoteString(lua.stringAt(state, -1), (steps) => lua.chargeLibraryWork(steps));

const numberIn = (lua: Interpreter, state: number, { digits, odd }: JsonSettings): string => {
  const value = lua.api.lua_tonumber(state, -1);
  if (digits !== DEFAULTS.digits) lua.chargeLibraryWork(FORMAT_STEPS);
  if (Number.isFinite(value)) return digits === DEFAULTS.digits ? lua.stringAt(state, -1) : numberText(value, digits);
  if (odd === false) throw new LuaError('Cannot serialise number: must not be NaN or Inf');
  return odd === 'null' ? odd : numberText(value);
};

const encodeTable = (lua: Interpreter, state: number, depth: number, settings: JsonSettings, output: OutputMeter): string => {
  const { api } = lua;
  const length = arrayLength(lua, state, settings.sparse);
  const parts: string[] = [];
  let count = 0;
  const add = (part: string): void => {
    if (count++ > 0) output.keep(',');
    if (part !== '') parts.push(part);
  };
  if (length > 0) {
    for (let i = 1; i <= length; i++) {
      api.lua_rawgeti(state, -1, i);
      add(encodeTop(lua, state, depth, settings, output));
      api.lua_settop(state, -2);
    }
    return output.keep('[') + parts.join(',') + output.keep(']');
  }
  api.lua_pushnil(state);
  while (api.lua_next(state, -2) !== 0) {
    const value = encodeTop(lua, state, depth, settings, output);
    api.lua_settop(state, -2);
    const type = api.lua_type(state, -1);
    if (type !== STRING && type !== NUMBER) throw new LuaError('Cannot serialise table: table key must be a number or string');
    add(output.keep(`${quotedTop(lua, state)}:`) + value);
  }
  return output.keep('{') + parts.join(',') + output.keep('}');
};

/**
 * Decides whether a Lua table is encoded as a JSON array, which requires only positive integer keys. Returns its largest key if so, or 0
 * for a JSON object.
 */
const arrayLength = (lua: Interpreter, state: number, { convert, ratio, safe }: JsonSettings['sparse']): number => {
  const { api } = lua;
  let [count, largest] = [0, 0];
  api.lua_pushnil(state);
  while (api.lua_next(state, -2) !== 0) {
    lua.spendSteps(1);
    api.lua_settop(state, -2);
    const key = lua.numberOr(state, -1, 0);
    if (key < 1 || !Number.isInteger(key)) {
      api.lua_settop(state, -2);
      return 0;
    }
    count++;
    largest = Math.max(largest, key);
  }
  if (ratio === 0 || largest <= safe || largest <= ratio * count) return largest;
  if (convert) return 0;
  throw new LuaError('Cannot serialise table: excessively sparse array');
};

/** Encodes a JSON string literal. Bytes above 127 are not escaped. */
export const quoteString = (text: string, charge: (steps: number) => void): string => {
  const json = JSON.stringify(text).replaceAll('/', '\\/').replaceAll('\x7f', '\\u007f');
  charge(ESCAPE_STEPS * (json.length - text.length - 2));
  return json;
};
