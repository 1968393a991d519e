/**
 * Fuel metering for Lua's C code. Lua's hook counts instructions, but one instruction or library call can loop over megabytes: a string comparison, a
 * hash chain, the garbage collector. The module is therefore rewritten so that each function call and loop iteration uses one unit of fuel.
 *
 * The counter lies in the module's memory, so restoring the memory also restores it, and all replicas count the same.
 */

/**
 * Address in WebAssembly memory of the fuel counter, which each function call and loop iteration decrements. It lies below Emscripten's
 * static data, which starts at 1024.
 */
const FUEL_ADDRESS = 16;
/**
 * Address in WebAssembly memory that holds the table index of the callback `(i32, i32) -> ()`, which is called when the work counter (fuel)
 * reaches zero.
 */
const CALLBACK_ADDRESS = 20;

/**
 * Number of function calls and loop iterations in Lua's C code (units of fuel) between two calls of the callback that charges the script
 * for them.
 */
export const FUEL_PER_CALLBACK = 8_000;

/**
 * Starts counting the work of Lua's C code: the WebAssembly function at table index `callback` is called after every `FUEL_PER_CALLBACK`
 * function calls and loop iterations. Until then the counter runs down from 2^32, which is enough to set up Lua.
 */
export const startMetering = (memory: ArrayBuffer, callback: number): void => {
  const view = new DataView(memory);
  view.setInt32(FUEL_ADDRESS, FUEL_PER_CALLBACK, true);
  view.setInt32(CALLBACK_ADDRESS, callback, true);
};

const HEADER_BYTES = 8;
const [TYPE_SECTION, CODE_SECTION] = [1, 10];
const [BLOCK, LOOP, IF, END, BR_TABLE, CALL_INDIRECT] = [0x02, 0x03, 0x04, 0x0b, 0x0e, 0x11];
const [I32_LOAD, I32_STORE, I32_CONST, F32_CONST, F64_CONST, I32_EQZ, I32_SUB] = [0x28, 0x36, 0x41, 0x43, 0x44, 0x45, 0x6b];
const [I32, NO_RESULT, FUNCTION_TYPE] = [0x7f, 0x40, 0x60];
const CALLBACK_TYPE = [FUNCTION_TYPE, 2, I32, I32, 0];

/** Encodes a non-negative number as LEB128. The encoding is valid both as signed and as unsigned. */
const leb = (value: number): number[] => (value < 0x40 ? [value] : [(value & 0x7f) | 0x80, ...leb(value >>> 7)]);

const withLength = (bytes: Uint8Array): Buffer => Buffer.concat([Buffer.from(leb(bytes.length)), bytes]);

class WasmReader {
  offset = 0;

  constructor(readonly bytes: Uint8Array) {}

  get isAtEnd(): boolean {
    return this.offset >= this.bytes.length;
  }

  byte(): number {
    return this.bytes[this.offset++]!;
  }

  leb128(): number {
    const byte = this.byte();
    return byte < 0x80 ? byte : (byte & 0x7f) + 0x80 * this.leb128();
  }

  lengthPrefixed(): Uint8Array {
    const length = this.leb128();
    this.offset += length;
    return this.bytes.subarray(this.offset - length, this.offset);
  }
}

/** Returns the WebAssembly code for `if (--fuel == 0) { fuel = FUEL_PER_CALLBACK; callback(0, 0); }`. */
const fuelCheck = (callbackType: number): Uint8Array => {
  const load = (address: number): number[] => [I32_CONST, 0, I32_LOAD, 2, address];
  const storeFuel = (...value: number[]): number[] => [I32_CONST, 0, ...value, I32_STORE, 2, FUEL_ADDRESS];
  return Uint8Array.of(
    ...storeFuel(...load(FUEL_ADDRESS), I32_CONST, 1, I32_SUB),
    ...[...load(FUEL_ADDRESS), I32_EQZ, IF, NO_RESULT],
    ...storeFuel(I32_CONST, ...leb(FUEL_PER_CALLBACK)),
    ...[I32_CONST, 0, I32_CONST, 0, ...load(CALLBACK_ADDRESS), CALL_INDIRECT, ...leb(callbackType), 0],
    END,
  );
};

/**
 * Skips the immediate operands of an instruction. Supports WebAssembly 1.0 and sign extension; later instructions such as `memory.fill` do
 * unmetered work, and are refused.
 */
const skipImmediates = (opcode: number, code: WasmReader): void => {
  const isIn = (first: number, last: number): boolean => opcode >= first && opcode <= last;
  let count = 0;
  if (opcode > 0xc4) throw new Error(`cannot meter the WebAssembly instruction 0x${opcode.toString(16)}`);
  if (opcode === F32_CONST || opcode === F64_CONST) code.offset += opcode === F32_CONST ? 4 : 8;
  else if (opcode === BR_TABLE) count = code.leb128() + 1;
  // `call_indirect`, loads and stores have two immediates.
  else if (opcode === CALL_INDIRECT || isIn(0x28, 0x3e)) count = 2;
  // Blocks, branches, `call`, variable accesses, memory size instructions and integer constants have one immediate.
  else if (isIn(BLOCK, IF) || isIn(0x0c, 0x0d) || opcode === 0x10 || isIn(0x20, 0x24) || isIn(0x3f, 0x42)) count = 1;
  for (; count > 0; count--) code.leb128();
};

const meteredFunction = (body: Uint8Array, check: Uint8Array): Buffer => {
  const code = new WasmReader(body);
  // Each declaration of locals is a count and a type.
  for (let numbers = 2 * code.leb128(); numbers > 0; numbers--) code.leb128();
  const cuts = [code.offset];
  while (!code.isAtEnd) {
    const opcode = code.byte();
    skipImmediates(opcode, code);
    if (opcode === LOOP) cuts.push(code.offset);
  }
  return Buffer.concat([body.subarray(0, cuts[0]), ...cuts.flatMap((cut, i) => [check, body.subarray(cut, cuts[i + 1])])]);
};

/**
 * Returns the WebAssembly module with code inserted that counts every function call and loop iteration. Its functions, tables and memory
 * keep their indexes and addresses.
 */
export const metered = (module: Uint8Array): Uint8Array => {
  const sections = new WasmReader(module.subarray(HEADER_BYTES));
  const parts = [module.subarray(0, HEADER_BYTES)];
  let callbackType = 0;
  while (!sections.isAtEnd) {
    const id = sections.byte();
    let content = sections.lengthPrefixed();
    const items = new WasmReader(content);
    if (id === TYPE_SECTION) {
      callbackType = items.leb128();
      content = Buffer.concat([Buffer.from(leb(callbackType + 1)), content.subarray(items.offset), Buffer.from(CALLBACK_TYPE)]);
    } else if (id === CODE_SECTION) {
      const check = fuelCheck(callbackType);
      const bodies = Array.from({ length: items.leb128() }, () => withLength(meteredFunction(items.lengthPrefixed(), check)));
      content = Buffer.concat([Buffer.from(leb(bodies.length)), ...bodies]);
    }
    parts.push(Uint8Array.of(id), withLength(content));
  }
  return Buffer.concat(parts);
};
