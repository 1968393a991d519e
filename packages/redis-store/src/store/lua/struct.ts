import { hasRulesOf } from '../behaviour-version.js';
import { toLong, toPosition, toUnsignedLong } from './c-integers.js';
import { type HostFunction, type Interpreter, LuaError } from './interpreter.js';
import { OutputMeter } from './output-meter.js';

/** Lua source that adds Redis's `struct` library, with the sizes and the byte order of x86-64. */
export const STRUCT = `
struct = { pack = host.struct_pack, unpack = host.struct_unpack, size = host.struct_size }
`;

const SIZES: Readonly<Record<string, number>> = { b: 1, B: 1, h: 2, H: 2, l: 8, L: 8, T: 8, f: 4, d: 8, x: 1, s: 0, c: 1, i: 4, I: 4 };
const MAX_INTEGER_BYTES = 32;
const MAX_ALIGNMENT_BYTES = 8;
const OPTION_STEPS = 20;

interface Field {
  readonly letter: string;
  /** Size in bytes of this field of a `struct` format; 0 for the string formats `s` and `c0`, whose size depends on the data. */
  readonly size: number;
  readonly alignment: number;
  readonly isLittleEndian: boolean;
}

const badArgument = (index: number, name: string, problem: string): LuaError =>
  new LuaError(`bad argument #${index} to '${name}' (${problem})`);

const stringAt = (lua: Interpreter, state: number, index: number): string => {
  lua.api.luaL_checklstring(state, index, 0);
  const text = lua.stringAt(state, index);
  lua.spendSteps(text.length >> 6);
  return text;
};

/** Parses the format string in the first argument of the function `name`, and yields its fields. `beforeControl` precedes any other option. */
function* fieldsOf(lua: Interpreter, state: number, name: string, beforeControl?: () => void): Generator<Field> {
  const [format] = stringAt(lua, state, 1).split('\0', 1);
  let [maxAlignment, isLittleEndian] = [1, true];
  for (const [option] of format!.matchAll(/[ciI!][0-9]+|[\s\S]/g)) {
    lua.spendSteps(OPTION_STEPS);
    const letter = option[0]!;
    const count = option.length > 1 ? Number(option.slice(1)) : undefined;
    if (count !== undefined && count >= 2 ** 31) throw new LuaError('integral size overflow');
    const size = letter === '!' ? undefined : (count ?? SIZES[letter]);
    if (size === undefined) beforeControl?.();
    if (size !== undefined) {
      if (letter !== 'c' && size > MAX_INTEGER_BYTES)
        throw new LuaError(`integral size ${size} is larger than limit of ${MAX_INTEGER_BYTES}`);
      yield { letter, size, isLittleEndian, alignment: letter === 'c' || size === 0 ? 1 : Math.min(size, maxAlignment) };
    } else if (letter === '<' || letter === '>') isLittleEndian = letter === '<';
    else if (letter === '!') {
      maxAlignment = count ?? MAX_ALIGNMENT_BYTES;
      if (maxAlignment === 0 || (maxAlignment & (maxAlignment - 1)) !== 0)
        throw new LuaError(`alignment ${maxAlignment} is not a power of 2`);
    } else if (letter !== ' ' && !(name === 'size' && /[a-z0-9]/i.test(letter)))
      throw badArgument(1, name, `invalid format option '${letter}'`);
  }
}

const paddingAt = (offset: number, { alignment }: Field): number => (alignment - (offset & (alignment - 1))) & (alignment - 1);

const encodeNumber = (value: number, { letter, size, isLittleEndian }: Field): string => {
  const bytes = Buffer.alloc(Math.max(size, 8));
  // Write a fixed bit pattern for NaN, because its native bits depend on the machine and would make replicas diverge.
  if (Number.isNaN(value) && (letter === 'f' || letter === 'd')) bytes.writeUInt16LE(letter === 'f' ? 0xffc0 : 0xfff8, size - 2);
  else if (letter === 'f') bytes.writeFloatLE(value);
  else if (letter === 'd') bytes.writeDoubleLE(value);
  else bytes.writeBigUInt64LE(value < 0 ? BigInt.asUintN(64, toLong(value)) : toUnsignedLong(value));
  const field = bytes.subarray(0, size);
  return (isLittleEndian ? field : field.reverse()).toString('latin1');
};

const decodeNumber = (text: string, { letter, size, isLittleEndian }: Field): number => {
  const given = Buffer.from(text, 'latin1');
  const bytes = Buffer.concat([isLittleEndian ? given : given.reverse()], 8);
  if (letter === 'f' || letter === 'd') {
    const float = letter === 'f' ? bytes.readFloatLE() : bytes.readDoubleLE();
    return Number.isNaN(float) ? Number.NaN : float;
  }
  const value = bytes.readBigUInt64LE();
  return Number(letter === letter.toLowerCase() ? BigInt.asIntN(Math.min(64, 8 * size), value) : value);
};

const pack: HostFunction = (lua, state) => {
  const output = new OutputMeter(lua);
  let [packed, index] = ['', 1];
  // Push a nil after the arguments, so that errors report a missing argument as nil, as in Redis.
  lua.api.lua_pushnil(state);
  for (const field of fieldsOf(lua, state, 'pack')) {
    const { letter, size } = field;
    packed += output.keep('\0'.repeat(paddingAt(output.length, field)));
    if (letter === 'x') packed += output.keep('\0');
    else if (letter === 'c' || letter === 's') {
      const text = stringAt(lua, state, ++index);
      if (text.length < size) throw badArgument(index + 1, 'pack', 'string too short');
      packed += output.keep(letter === 's' ? `${text}\0` : text.slice(0, size || undefined));
    } else packed += output.keep(encodeNumber(lua.api.luaL_checknumber(state, ++index), field));
  }
  output.push(state, packed);
  return 1;
};

const unpack: HostFunction = (lua, state) => {
  const { api } = lua;
  const data = stringAt(lua, state, 2);
  const start = toPosition(api.luaL_optnumber(state, 3, 1));
  if (start === 0) throw badArgument(3, 'unpack', 'offset must be 1 or greater');
  let offset = start - 1;
  const take = (size: number): string => {
    if (!(offset >= 0 && size >= 0 && offset + size <= data.length)) throw badArgument(2, 'unpack', 'data string too short');
    offset += size;
    return data.slice(offset - size, offset);
  };
  const base = api.lua_gettop(state);
  // Redis also checks the offset at options that read nothing, such as `!`.
  for (const field of fieldsOf(lua, state, 'unpack', hasRulesOf(3) ? () => take(0) : undefined)) {
    const { letter, size } = field;
    offset += paddingAt(offset, field);
    const text = take(size);
    if (api.lua_checkstack(state, 2) === 0) throw new LuaError('stack overflow (too many results)');
    if (letter === 's') {
      const end = data.indexOf('\0', offset);
      if (end < 0) throw new LuaError('unfinished string in data');
      lua.pushText(state, take(end + 1 - offset).slice(0, -1));
    } else if (letter === 'c' && size === 0) {
      if (api.lua_gettop(state) === base || api.lua_isnumber(state, -1) === 0) throw new LuaError("format 'c0' needs a previous size");
      const length = Math.trunc(api.lua_tonumber(state, -1));
      api.lua_settop(state, -2);
      lua.pushText(state, take(length));
    } else if (letter === 'c') lua.pushText(state, text);
    else if (letter !== 'x') api.lua_pushnumber(state, decodeNumber(text, field));
  }
  api.lua_pushnumber(state, offset + 1);
  return api.lua_gettop(state) - base;
};

const size: HostFunction = (lua, state) => {
  let total = 0;
  for (const field of fieldsOf(lua, state, 'size')) {
    if (field.letter === 's' || (field.letter === 'c' && field.size === 0))
      throw badArgument(1, 'size', `option '${field.letter === 's' ? 's' : 'c0'}' has no fixed size`);
    total += paddingAt(total, field) + field.size;
  }
  lua.api.lua_pushnumber(state, total);
  return 1;
};

export const STRUCT_FUNCTIONS: Readonly<Record<string, HostFunction>> = { struct_pack: pack, struct_unpack: unpack, struct_size: size };
