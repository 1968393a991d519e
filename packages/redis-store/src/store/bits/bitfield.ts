import { normalized, parseInteger } from '../integers.js';
import type { Keyspace } from '../keyspace.js';
import { MAX_VALUE_BYTES } from '../limits.js';
import { Failure, NOT_AN_INTEGER, type Reply, SYNTAX_ERROR, VALUE_TOO_LARGE, type Words } from '../reply.js';
import { overwrite } from '../string-ranges.js';
import { chargeSteps } from '../work-counter.js';
import { BAD_OFFSET, offsetOf } from './bits.js';

const BAD_TYPE = new Failure('ERR Invalid bitfield type. Use something like i16 u8. Note that u64 is not supported but i64 is.');
const BAD_OVERFLOW = new Failure('ERR Invalid OVERFLOW type specified');
const ONLY_GET = new Failure('ERR BITFIELD_RO only supports the GET subcommand');

/** The cost of the arithmetic of one subcommand, in the steps of `work-counter.ts`. */
const OPERATION_STEPS = 100;

/** The number of arguments of each subcommand. */
const ARGUMENT_COUNTS: ReadonlyMap<string, number> = new Map(Object.entries({ GET: 2, SET: 3, INCRBY: 3, OVERFLOW: 1 }));

/** One GET, SET or INCRBY on the integer of `bits` bits at the bit `offset`. */
interface Operation {
  readonly name: string;
  readonly isSigned: boolean;
  readonly bits: number;
  readonly offset: number;
  readonly operand: bigint;
  /** WRAP, SAT or FAIL. */
  readonly overflow: string;
}

const parseOperation = (name: string, [type, at, value = '0']: Words, overflow: string): Operation | Failure => {
  const isSigned = type!.startsWith('i');
  const bits = /^[iu][1-9]\d?$/.test(type!) ? Number(type!.slice(1)) : undefined;
  if (bits === undefined || bits > (isSigned ? 64 : 63)) return BAD_TYPE;
  // `#n` is the nth field of this width.
  const offset = at!.startsWith('#') ? offsetOf(at!.slice(1), bits) : offsetOf(at!);
  if (offset === undefined) return BAD_OFFSET;
  const operand = parseInteger(value);
  return operand === undefined ? NOT_AN_INTEGER : { name, isSigned, bits, offset, operand: BigInt(operand), overflow };
};

const parseOperations = (words: Words): readonly Operation[] | Failure => {
  const operations: Operation[] = [];
  let overflow = 'WRAP';
  for (let i = 0; i < words.length;) {
    const name = words[i++]!.toUpperCase();
    const count = ARGUMENT_COUNTS.get(name);
    if (count === undefined || i + count > words.length) return SYNTAX_ERROR;
    const args = words.slice(i, i + count);
    i += count;
    if (name === 'OVERFLOW') {
      if (!/^(WRAP|SAT|FAIL)$/i.test(args[0]!)) return BAD_OVERFLOW;
      overflow = args[0]!.toUpperCase();
    } else {
      const operation = parseOperation(name, args, overflow);
      if (operation instanceof Failure) return operation;
      operations.push(operation);
    }
  }
  return operations;
};

/** Returns the index of the byte after the field. */
const endOf = ({ offset, bits }: Operation): number => Math.ceil((offset + bits) / 8);

const wrapped = ({ isSigned, bits }: Operation, value: bigint): bigint => (isSigned ? BigInt.asIntN : BigInt.asUintN)(bits, value);

/** Returns the value to store in the field, or undefined if `value` does not fit and the operation must fail. */
const fitted = (operation: Operation, value: bigint): bigint | undefined => {
  const { isSigned, bits, overflow } = operation;
  const wrappedValue = wrapped(operation, value);
  if (wrappedValue === value || overflow === 'WRAP') return wrappedValue;
  if (overflow === 'FAIL') return undefined;
  const max = (1n << BigInt(isSigned ? bits - 1 : bits)) - 1n;
  return value > max ? max : wrapped(operation, max + 1n);
};

const execute = (keys: Keyspace, key: string, operation: Operation): Reply => {
  const { name, isSigned, bits, offset, operand } = operation;
  chargeSteps(OPERATION_STEPS);
  const entry = keys.string(key);
  const [start, end] = [Math.floor(offset / 8), endOf(operation)];
  const bytes = (entry?.value ?? '').slice(start, end).padEnd(end - start, '\0');
  const span = BigInt(`0x${Buffer.from(bytes, 'latin1').toString('hex')}`);
  const shift = BigInt(8 * end - offset - bits);
  const before = wrapped(operation, span >> shift);
  if (name === 'GET') return normalized(before);
  // As in Redis, SET takes a negative value for an unsigned field as a very large one.
  const after = fitted(operation, name === 'INCRBY' ? before + operand : isSigned ? operand : BigInt.asUintN(64, operand));
  if (after === undefined) return null;
  if (after !== before) {
    const hex = (span ^ (BigInt.asUintN(bits, before ^ after) << shift)).toString(16).padStart(2 * bytes.length, '0');
    overwrite(keys, key, entry, start, Buffer.from(hex, 'hex').toString('latin1'));
  }
  return normalized(name === 'SET' ? before : after);
};

const bitfieldCommand =
  (isReadOnly: boolean) =>
  (keys: Keyspace, [key, ...words]: Words): Reply => {
    const operations = parseOperations(words);
    if (operations instanceof Failure) return operations;
    const writtenBytes = operations.reduce((max, each) => (each.name === 'GET' ? max : Math.max(max, endOf(each))), 0);
    if (isReadOnly && writtenBytes > 0) return ONLY_GET;
    const entry = keys.string(key!);
    if (writtenBytes > MAX_VALUE_BYTES) return VALUE_TOO_LARGE;
    // As in Redis, the value grows to hold every written field, even if the write then fails or changes no bit.
    if (writtenBytes > (entry?.value.length ?? 0)) overwrite(keys, key!, entry, writtenBytes - 1, '\0');
    return operations.map((each) => execute(keys, key!, each));
  };

/** `BITFIELD key [GET type offset | SET type offset value | INCRBY type offset increment | OVERFLOW WRAP|SAT|FAIL] …`. */
export const bitfield = bitfieldCommand(false);
/** `BITFIELD_RO key [GET type offset] …`. */
export const bitfieldRo = bitfieldCommand(true);
