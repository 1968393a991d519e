import type { Codec } from '@synod/core';
import { type ByteReader, ByteWriter, concatWithCount, decodeAll, readList, textSize, varintSize } from './bytes.js';
import { acceptsArgumentCount } from './command-definition.js';
import { COMMAND_OF_OP } from './commands.js';
import { LargeValueWrite, MIN_LARGE_VALUE_BYTES } from './large-value-write.js';
import { DATABASE_COUNT } from './limits.js';
import type { Call, Request, Requests } from './request-types.js';

/** The encoding without database numbers, in which earlier releases write the commands of the store's first release. It is only read. */
const OLD_FORMAT = 1;
const NEW_FORMAT = 2;
type Format = typeof OLD_FORMAT | typeof NEW_FORMAT;

const EXEC = 0;

/**
 * Size in bytes from which copying dominates the cost of an encoded command, so that it is allocated with room to be batched without a
 * copy.
 */
const LARGE_COMMAND_BYTES = 64 * 1024;

/**
 * Allocates the buffer for an encoded log command. A large one gets a spare byte in front, so that a count of 1 can later be prefixed to
 * make it a batch without copying it.
 */
const allocateCommand = (size: number): Buffer =>
  size < LARGE_COMMAND_BYTES ? Buffer.allocUnsafe(size) : Buffer.allocUnsafeSlow(1 + size).subarray(1);

const joinBatch = (parts: readonly Uint8Array[]): Buffer => {
  const [{ buffer, byteOffset, length } = EMPTY_BYTES] = parts;
  if (parts.length !== 1 || length < LARGE_COMMAND_BYTES || byteOffset !== 1 || buffer.byteLength !== 1 + length)
    return concatWithCount(parts);
  const batch = Buffer.from(buffer);
  batch[0] = 1;
  return batch;
};
const EMPTY_BYTES = new Uint8Array(0);

/**
 * The codec for requests: `format, count, request…`. A request is a call, or `0, call count, call…` for a transaction. A call is `op,
 * database, argument count, argument…`.
 */
export const requestsCodec: Codec<Requests> = {
  encode(requests) {
    const byteWriter = new ByteWriter(allocateCommand(requestsSize(requests)));
    byteWriter.u8(NEW_FORMAT);
    byteWriter.varint(requests.length);
    for (const request of requests) {
      if ('command' in request) writeCall(byteWriter, request);
      else {
        byteWriter.u8(EXEC);
        byteWriter.varint(request.transaction.length);
        for (const call of request.transaction) writeCall(byteWriter, call);
      }
    }
    return byteWriter.bytes;
  },
  decode: (bytes) => decodeAll(bytes, readRequests),
  describe: (requests) => requests.slice(0, MAX_DESCRIBED_ITEMS).map(requestText).join('; '),
  // Encodes several log commands as one batch. Each encoding shows where it ends, so a batch is only a count followed by the commands.
  batch: {
    join: joinBatch,
    encodeAll: (values) => concatWithCount(values.map(requestsCodec.encode)),
    decodeAll: (bytes) => decodeAll(bytes, (reader) => readList(reader, readRequests)),
  },
};

/**
 * Max number of requests, calls or arguments that are listed when a log command is described in text for diagnostics. More would not fit
 * into a message anyway.
 */
const MAX_DESCRIBED_ITEMS = 50;
const MAX_DESCRIBED_CHARACTERS = 100;

const wordText = (word: string): string =>
  JSON.stringify(word.length > MAX_DESCRIBED_CHARACTERS ? `${word.slice(0, MAX_DESCRIBED_CHARACTERS)}…` : word);

const callText = ({ command, args, database = 0 }: Call): string =>
  [...(database === 0 ? [] : [`(db ${database})`]), command.name, ...args.slice(0, MAX_DESCRIBED_ITEMS).map(wordText)].join(' ');

const requestText = (request: Request): string =>
  'command' in request
    ? callText(request)
    : ['MULTI', ...request.transaction.slice(0, MAX_DESCRIBED_ITEMS).map(callText), 'EXEC'].join('; ');

const readRequests = (reader: ByteReader): Requests => {
  const format = reader.u8();
  if (format !== OLD_FORMAT && format !== NEW_FORMAT)
    throw new Error(`commands of format ${format}; this node reads formats ${OLD_FORMAT} and ${NEW_FORMAT}`);
  return readList(reader, format === OLD_FORMAT ? readOldRequest : readNewRequest);
};

const readRequest = (reader: ByteReader, format: Format): Request => {
  const op = reader.varint();
  return op === EXEC ? { transaction: readList(reader, (calls) => readCall(calls, calls.varint(), format)) } : readCall(reader, op, format);
};
const readOldRequest = (reader: ByteReader): Request => readRequest(reader, OLD_FORMAT);
const readNewRequest = (reader: ByteReader): Request => readRequest(reader, NEW_FORMAT);

const requestsSize = (requests: Requests): number => {
  let size = 1 + varintSize(requests.length);
  for (const request of requests) size += requestSize(request);
  return size;
};

/** Returns a request's size in bytes, on the wire and in the log. */
export const requestSize = (request: Request): number => {
  if ('command' in request) return callSize(request);
  let size = 1 + varintSize(request.transaction.length);
  for (const call of request.transaction) size += callSize(call);
  return size;
};

const callSize = ({ command, args }: Call): number => {
  let size = varintSize(command.op) + 1 + varintSize(args.length);
  for (const arg of args) size += textSize(arg);
  return size;
};

const writeCall = (byteWriter: ByteWriter, { command, args, database = 0, chunked }: Call): void => {
  byteWriter.varint(command.op);
  byteWriter.u8(database);
  byteWriter.varint(args.length);
  for (const arg of args) {
    if (chunked !== undefined && arg === chunked.text) byteWriter.chunkedText(chunked);
    else byteWriter.text(arg);
  }
};

const readCall = (reader: ByteReader, op: number, format: Format): Call => {
  const command = COMMAND_OF_OP[op];
  if (command === undefined) throw new Error(`unknown command number ${op}`);
  const database = format === NEW_FORMAT ? reader.u8() : 0;
  if (database >= DATABASE_COUNT) throw new Error(`database ${database}, where there are ${DATABASE_COUNT}`);
  const args = new Array<string>(reader.count());
  const isPlainSet = args.length === 2 && command.name === 'SET';
  for (let i = 0; i < args.length; i++) {
    const value = isPlainSet && i === 1 ? reader.largeText(MIN_LARGE_VALUE_BYTES) : undefined;
    if (value !== undefined) return new LargeValueWrite(command, database, args[0]!, value);
    args[i] = reader.text();
  }
  if (!acceptsArgumentCount(command, args.length)) throw new Error(`${command.name} with ${args.length} arguments`);
  return { command, args, database };
};
