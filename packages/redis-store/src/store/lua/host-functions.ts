import { Instance, Module, type Table } from './webassembly.js';

/** The JavaScript callbacks that Lua's C code calls, with the C signatures that it expects. */
export interface HostFunctions {
  /** A `lua_CFunction`: takes the state, and returns the number of results that it has pushed. */
  readonly call: (state: number) => number;
  /** `lua_Hook`. */
  readonly hook: (state: number, record: number) => void;
  /** `lua_Alloc`. */
  readonly allocate: (data: number, block: number, oldSize: number, newSize: number) => number;
  /** The callback of `metering.ts`. It has the type of a hook. */
  readonly refuel: () => void;
}

/**
 * A WebAssembly module that imports three functions and re-exports them. C code calls functions by table index, and a table accepts only
 * functions that a module has exported.
 */
const ADAPTER = Uint8Array.of(
  ...[0x00, 0x61, 0x73, 0x6d, 0x01, 0x00, 0x00, 0x00],
  // Three types: (i32) -> i32, (i32, i32) -> (), (i32, i32, i32, i32) -> i32.
  ...[0x01, 0x13, 0x03],
  ...[0x60, 0x01, 0x7f, 0x01, 0x7f],
  ...[0x60, 0x02, 0x7f, 0x7f, 0x00],
  ...[0x60, 0x04, 0x7f, 0x7f, 0x7f, 0x7f, 0x01, 0x7f],
  // Imports h.c, h.h and h.a, of these types.
  ...[0x02, 0x13, 0x03],
  ...[0x01, 0x68, 0x01, 0x63, 0x00, 0x00],
  ...[0x01, 0x68, 0x01, 0x68, 0x00, 0x01],
  ...[0x01, 0x68, 0x01, 0x61, 0x00, 0x02],
  // Exports c, h and a.
  ...[0x07, 0x0d, 0x03],
  ...[0x01, 0x63, 0x00, 0x00],
  ...[0x01, 0x68, 0x00, 0x01],
  ...[0x01, 0x61, 0x00, 0x02],
);

const MODULE = new Module(ADAPTER);

/** Adds the functions to the table, and returns their indexes in the order of declaration. */
export const install = (table: Table, { call, hook, allocate, refuel }: HostFunctions): readonly [number, number, number, number] => {
  const { exports } = new Instance(MODULE, { h: { c: call, h: hook, a: allocate } });
  const first = table.grow(4);
  for (const [i, name] of ['c', 'h', 'a'].entries()) table.set(first + i, exports[name]);
  table.set(first + 3, new Instance(MODULE, { h: { c: call, h: refuel, a: allocate } }).exports.h);
  return [first, first + 1, first + 2, first + 3];
};
