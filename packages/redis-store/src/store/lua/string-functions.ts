import { hasLegacyRules } from '../behaviour-version.js';
import { FUNCTION, NIL, NUMBER, STRING, TABLE } from './c-api.js';
import { toInt, toPosition } from './c-integers.js';
import { type HostFunction, type Interpreter, LuaError } from './interpreter.js';
import { OutputMeter } from './output-meter.js';
import { findPlain, PatternError, PatternMatcher } from './pattern-matcher.js';

/** Matches the characters that are special in a Lua pattern. */
const MAGIC = /[\^$*+?.([%-]/;

const [MATCH_STEPS, ESCAPE_STEPS] = [20, 5];

const textAt = (lua: Interpreter, state: number, index: number, name: string): string => {
  const type = lua.api.lua_type(state, index);
  if (type !== STRING && type !== NUMBER) throw new LuaError(`bad argument #${index} to '${name}' (string expected)`);
  return index === 1 ? lua.cachedStringAt(state, index) : lua.stringAt(state, index);
};

/**
 * Returns the optional argument at `index` of a Lua string function, converted to an integer as Lua's C code would, or `fallback` if it is
 * absent.
 */
const integerAt = (lua: Interpreter, state: number, index: number, convert: (value: number) => number, fallback: number): number => {
  if (hasLegacyRules()) return lua.numberOr(state, index, fallback);
  return lua.api.lua_type(state, index) <= NIL ? fallback : convert(lua.api.luaL_checknumber(state, index));
};

const withPatternErrors =
  (run: HostFunction): HostFunction =>
  (lua, state) => {
    try {
      return run(lua, state);
    } catch (error) {
      throw error instanceof PatternError ? new LuaError(error.message) : error;
    }
  };

const pushAll = (lua: Interpreter, state: number, values: readonly (string | number)[]): number => {
  lua.api.lua_checkstack(state, values.length + 2);
  for (const value of values) {
    if (typeof value === 'number') lua.api.lua_pushnumber(state, value);
    else lua.pushText(state, value);
  }
  return values.length;
};

/** Returns the start and end of the first match at or after `start`. */
export const search = (matcher: PatternMatcher, text: string, pattern: string, start: number): readonly [number, number] | undefined => {
  const anchored = pattern.startsWith('^');
  for (let at = start; at <= text.length; at++) {
    const end = matcher.matchAt(at, anchored ? 1 : 0);
    if (end >= 0) return [at, end];
    if (anchored) return undefined;
  }
  return undefined;
};

const finder = (name: 'find' | 'match'): HostFunction =>
  withPatternErrors((lua, state) => {
    const [text, pattern] = [textAt(lua, state, 1, name), textAt(lua, state, 2, name)];
    const init = Math.trunc(integerAt(lua, state, 3, toPosition, 1));
    const start = Math.min(text.length, Math.max(0, init < 0 ? text.length + init : init - 1));
    const pushNil = (): number => {
      lua.api.lua_pushnil(state);
      return 1;
    };
    if (name === 'find' && (lua.api.lua_toboolean(state, 4) === 1 || !MAGIC.test(pattern))) {
      const at = findPlain(text, pattern, start, (steps) => lua.spendSteps(steps));
      return at < 0 ? pushNil() : pushAll(lua, state, [at + 1, at + pattern.length]);
    }
    const matcher = new PatternMatcher(text, pattern, (steps) => lua.spendSteps(steps));
    const found = search(matcher, text, pattern, start);
    if (found === undefined) return pushNil();
    const [from, to] = found;
    return pushAll(lua, state, name === 'find' ? [from + 1, to, ...matcher.captures(from, to, false)] : matcher.captures(from, to, true));
  });

/**
 * One step of `string.gmatch`. Takes `(text, pattern, from)`, and returns the position after the next match, followed by its captures.
 * Returns nothing if there is no match.
 */
const seek: HostFunction = withPatternErrors((lua, state) => {
  const [text, pattern] = [textAt(lua, state, 1, 'gmatch'), textAt(lua, state, 2, 'gmatch')];
  const matcher = new PatternMatcher(text, pattern, (steps) => lua.spendSteps(steps));
  for (let at = lua.api.lua_tonumber(state, 3) - 1; at <= text.length; at++) {
    const end = matcher.matchAt(at, 0);
    if (end >= 0) return pushAll(lua, state, [(end === at ? end + 1 : end) + 1, ...matcher.captures(at, end, true)]);
  }
  return 0;
});

const gsub: HostFunction = withPatternErrors((lua, state) => {
  const [text, pattern] = [textAt(lua, state, 1, 'gsub'), textAt(lua, state, 2, 'gsub')];
  const type = lua.api.lua_type(state, 3);
  if (type !== STRING && type !== NUMBER && type !== TABLE && type !== FUNCTION)
    throw new LuaError("bad argument #3 to 'gsub' (string/function/table expected)");
  const maxReplacements = integerAt(lua, state, 4, toInt, Number.POSITIVE_INFINITY);
  const anchored = pattern.startsWith('^');
  const matcher = new PatternMatcher(text, pattern, (steps) => lua.spendSteps(steps));
  const output = new OutputMeter(lua);
  const parts: string[] = [];
  const add = (part: string): void => {
    if (output.keep(part) !== '') parts.push(part);
  };
  let [count, at, copied] = [0, 0, 0];
  while (count < maxReplacements) {
    const end = matcher.matchAt(at, anchored ? 1 : 0);
    if (end >= 0) {
      count++;
      add(text.slice(copied, at));
      copied = end;
      const [match, captures] = [text.slice(at, end), matcher.captures(at, end, true)];
      if (type === STRING || type === NUMBER) expand(lua, lua.stringAt(state, 3), match, captures, add);
      else add(lookUp(lua, state, type, match, captures));
      const length = output.lengthSince(0);
      lua.chargeLibraryWork(MATCH_STEPS);
      if (hasLegacyRules()) lua.spendSteps(length >> 16);
    }
    if (end > at) at = end;
    else if (at++ >= text.length) break;
    if (anchored) break;
  }
  add(text.slice(copied));
  lua.api.lua_checkstack(state, 4);
  output.push(state, parts.join(''));
  lua.api.lua_pushnumber(state, count);
  return 2;
});

type Captures = readonly (string | number)[];

/** Passes the parts of a replacement string to `add`, with the captures in place of `%0` to `%9`. */
const expand = (lua: Interpreter, template: string, match: string, captures: Captures, add: (part: string) => void): void => {
  let copied = 0;
  for (let at = template.indexOf('%'); at >= 0; at = template.indexOf('%', copied)) {
    add(template.slice(copied, at));
    copied = at + 2;
    lua.chargeLibraryWork(ESCAPE_STEPS);
    const char = template.charAt(at + 1);
    const isCapture = char >= '0' && char <= '9';
    const part = !isCapture ? char : char === '0' ? match : captures[Number(char) - 1]?.toString();
    if (part === undefined) throw new LuaError('invalid capture index');
    if (isCapture) lua.chargeLibraryWork(part.length >> 1);
    add(part);
  }
  add(template.slice(copied));
};

/** Returns the replacement that a function or a table gives for a match. */
const lookUp = (lua: Interpreter, state: number, type: number, match: string, captures: Captures): string => {
  const { api } = lua;
  api.lua_pushvalue(state, 3);
  if (type === FUNCTION) api.lua_call(state, pushAll(lua, state, captures), 1);
  else {
    pushAll(lua, state, captures.slice(0, 1));
    api.lua_gettable(state, -2);
  }
  const found = api.lua_type(state, -1);
  const isKept = api.lua_toboolean(state, -1) === 0;
  if (!isKept && found !== STRING && found !== NUMBER) throw new LuaError('invalid replacement value (no string, number, false or nil)');
  const text = isKept ? match : lua.stringAt(state, -1);
  api.lua_settop(state, type === FUNCTION ? -2 : -3);
  return text;
};

/**
 * JavaScript replacements for Lua's `string.find`, `match`, `gsub` and `gmatch` (whose single step is `seek`). Unlike the originals, they
 * charge their work to the script's budget.
 */
export const STRING_FUNCTIONS: Readonly<Record<string, HostFunction>> = { find: finder('find'), match: finder('match'), seek, gsub };
