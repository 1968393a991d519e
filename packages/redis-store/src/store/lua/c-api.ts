import type { Memory, Table } from './webassembly-types.js';

/**
 * The subset of Lua 5.1's C API that is used here. States and blocks are addresses in the module's memory, and functions are indexes into
 * its table.
 */
export interface LuaApi {
  readonly memory: Memory;
  readonly __indirect_function_table: Table;
  __wasm_call_ctors(): void;
  malloc(size: number): number;
  realloc(block: number, size: number): number;
  free(block: number): void;
  stackSave(): number;
  stackRestore(pointer: number): void;
  emscripten_stack_get_base(): number;
  emscripten_stack_get_end(): number;
  setThrew(threw: number, value: number): void;

  lua_newstate(allocate: number, data: number): number;
  luaL_openlibs(state: number): void;
  luaL_loadbuffer(state: number, text: number, length: number, name: number): number;
  lua_sethook(state: number, hook: number, mask: number, count: number): number;
  lua_pcall(state: number, args: number, results: number, handler: number): number;
  lua_call(state: number, args: number, results: number): void;
  lua_error(state: number): number;
  lua_concat(state: number, count: number): void;
  luaL_where(state: number, level: number): void;
  lua_checkstack(state: number, extra: number): number;
  lua_gettop(state: number): number;
  lua_settop(state: number, index: number): void;
  lua_pushvalue(state: number, index: number): void;
  lua_replace(state: number, index: number): void;
  lua_type(state: number, index: number): number;
  lua_isnumber(state: number, index: number): number;
  lua_tocfunction(state: number, index: number): number;
  luaL_checknumber(state: number, index: number): number;
  luaL_optnumber(state: number, index: number, fallback: number): number;
  luaL_checklstring(state: number, index: number, length: number): number;
  lua_toboolean(state: number, index: number): number;
  lua_tonumber(state: number, index: number): number;
  lua_tolstring(state: number, index: number, length: number): number;
  lua_objlen(state: number, index: number): number;
  lua_pushnil(state: number): void;
  lua_pushboolean(state: number, value: number): void;
  lua_pushnumber(state: number, value: number): void;
  lua_pushlstring(state: number, text: number, length: number): void;
  lua_pushlightuserdata(state: number, pointer: number): void;
  lua_pushcclosure(state: number, call: number, upvalues: number): void;
  lua_createtable(state: number, items: number, fields: number): void;
  lua_gettable(state: number, index: number): void;
  lua_rawget(state: number, index: number): void;
  lua_rawset(state: number, index: number): void;
  lua_rawgeti(state: number, index: number, n: number): void;
  lua_rawseti(state: number, index: number, n: number): void;
  lua_next(state: number, index: number): number;
}

/** The type codes that `lua_type` returns. */
export const [NIL, BOOLEAN, POINTER, NUMBER, STRING, TABLE, FUNCTION] = [0, 1, 2, 3, 4, 5, 6] as const;

/** The pseudo-index of the table of globals. */
export const GLOBALS_INDEX = -10_002;
/** The pseudo-index of a C closure's first upvalue. */
export const FIRST_UPVALUE = GLOBALS_INDEX - 1;
/** The pseudo-index of a C closure's second upvalue, if it has one. */
export const SECOND_UPVALUE = FIRST_UPVALUE - 1;
