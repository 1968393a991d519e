import { BOOLEAN, NUMBER, STRING, TABLE } from './c-api.js';
import { type HostFunction, type Interpreter, LuaError } from './interpreter.js';
import { encodeMsgpack } from './msgpack-encoding.js';
import { OutputMeter } from './output-meter.js';
import { MsgpackDecoder } from './transpiler/msgpack-decoder.js';
import { Table, type Value } from './transpiler/table.js';

/** Max nesting depth, as in Redis's cmsgpack. Deeper tables are packed as nil. */
const MAX_DEPTH = 16;

const VALUE_STEPS = 10;

/** More tables than Lua's memory holds, since each takes over 32 bytes. */
const MAX_TABLES = 400_000;

/** Lua source that defines Redis's `cmsgpack` library. It is part of the prelude, the code that sets up the script sandbox. */
export const CMSGPACK = `
cmsgpack = {
  _NAME = 'cmsgpack', _VERSION = 'lua-cmsgpack 0.4.0',
  pack = host.pack, unpack = host.unpack, unpack_one = host.unpack_one, unpack_limit = host.unpack_limit,
}
`;

const pack: HostFunction = (lua, state) => {
  const { api } = lua;
  const count = api.lua_gettop(state);
  if (count === 0) throw new LuaError("bad argument #0 to 'pack' (MessagePack pack needs input.)");
  const output = new OutputMeter(lua);
  let text = '';
  for (let i = 1; i <= count; i++) {
    api.lua_pushvalue(state, i);
    text += packTop(lua, state, 0, output);
    api.lua_settop(state, -2);
  }
  output.push(state, text);
  return 1;
};

const packTop = (lua: Interpreter, state: number, depth: number, output: OutputMeter): string => {
  const { api } = lua;
  lua.spendSteps(1);
  lua.chargeLibraryWork(VALUE_STEPS);
  switch (api.lua_type(state, -1)) {
    case STRING:
      return output.keep(encodeMsgpack(lua.stringAt(state, -1)));
    case NUMBER:
      return output.keep(encodeMsgpack(api.lua_tonumber(state, -1)));
    case BOOLEAN:
      return output.keep(encodeMsgpack(api.lua_toboolean(state, -1) === 1));
    case TABLE:
      return depth === MAX_DEPTH || api.lua_checkstack(state, 4) === 0
        ? output.keep(encodeMsgpack(null))
        : packTable(lua, state, depth + 1, output);
    default:
      return output.keep(encodeMsgpack(null));
  }
};

const packTable = (lua: Interpreter, state: number, depth: number, output: OutputMeter): string => {
  const { api } = lua;
  const parts: string[] = [];
  const length = api.lua_objlen(state, -1);
  let [count, isList] = [0, true];
  api.lua_pushnil(state);
  while (api.lua_next(state, -2) !== 0) {
    lua.chargeLibraryWork(2);
    api.lua_settop(state, -2);
    const key = lua.numberOr(state, -1, 0);
    isList &&= Number.isInteger(key) && key >= 1 && key <= length;
    count++;
  }
  if (isList && count === length) {
    for (let i = 1; i <= length; i++) {
      api.lua_rawgeti(state, -1, i);
      parts.push(packTop(lua, state, depth, output));
      api.lua_settop(state, -2);
    }
    return output.keep(encodeMsgpack({ list: length })) + parts.join('');
  }
  api.lua_pushnil(state);
  while (api.lua_next(state, -2) !== 0) {
    api.lua_pushvalue(state, -2);
    const key = packTop(lua, state, depth, output);
    api.lua_settop(state, -2);
    parts.push(key, packTop(lua, state, depth, output));
    api.lua_settop(state, -2);
  }
  return output.keep(encodeMsgpack({ map: count })) + parts.join('');
};

const fail = (message: string): never => {
  throw new LuaError(message);
};

const push = (lua: Interpreter, state: number, value: Value): void => {
  const { api } = lua;
  lua.spendSteps(1);
  if (api.lua_checkstack(state, 4) === 0) throw new LuaError('too many values to unpack');
  if (typeof value === 'string') lua.pushText(state, value);
  else if (typeof value === 'number') api.lua_pushnumber(state, value);
  else if (typeof value === 'boolean') api.lua_pushboolean(state, value ? 1 : 0);
  else if (value instanceof Table) {
    const fields = [...value.fields];
    api.lua_createtable(state, value.items.length, fields.length);
    for (const [i, item] of value.items.entries()) {
      push(lua, state, item);
      api.lua_rawseti(state, -2, i + 1);
    }
    for (const [key, field] of fields) {
      push(lua, state, key);
      push(lua, state, field);
      api.lua_rawset(state, -3);
    }
  } else api.lua_pushnil(state);
};

/**
 * Decodes MessagePack from a Lua string onto the stack: all values, or `limit` values from `offset` on. In the second case the first result
 * is the offset of the next value, or -1 at the end.
 */
const unpackFrom = (lua: Interpreter, state: number, limit: number, offset: number): number => {
  const { api } = lua;
  if (api.lua_type(state, 1) !== STRING) throw new LuaError("bad argument #1 to 'unpack' (string expected)");
  const text = lua.stringAt(state, 1);
  if (offset < 0 || limit < 0) throw new LuaError(`Invalid request to unpack with offset of ${offset} and limit of ${text.length}.`);
  if (offset > text.length) throw new LuaError(`Start offset ${offset} greater than input length ${text.length}.`);
  const isWhole = limit === 0 && offset === 0;
  const unpacker = new MsgpackDecoder(text, fail, () => lua.chargeLibraryWork(VALUE_STEPS), MAX_TABLES);
  lua.spendSteps(text.length >> 4);
  unpacker.at = offset;
  api.lua_settop(state, 0);
  // A partial unpack returns the offset of the next value as its first result. Reserve that stack slot now, and fill it in after decoding.
  if (!isWhole) api.lua_pushnil(state);
  let count = 0;
  for (; !unpacker.isAtEnd && (limit === 0 || count < limit); count++) push(lua, state, unpacker.next());
  if (isWhole) return count;
  api.lua_pushnumber(state, unpacker.isAtEnd ? -1 : unpacker.at);
  api.lua_replace(state, 1);
  return count + 1;
};

export const CMSGPACK_FUNCTIONS: Readonly<Record<string, HostFunction>> = {
  pack,
  unpack: (lua, state) => unpackFrom(lua, state, 0, 0),
  unpack_one: (lua, state) => unpackFrom(lua, state, 1, Math.trunc(lua.numberOr(state, 2, 0))),
  unpack_limit: (lua, state) => unpackFrom(lua, state, Math.trunc(lua.numberOr(state, 2, 0)), Math.trunc(lua.numberOr(state, 3, 0))),
};
