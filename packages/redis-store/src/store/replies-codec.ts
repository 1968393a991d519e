import type { Codec } from '@synod/core';
import { type ByteReader, ByteWriter, concatWithCount, decodeAll, readList, textSize, varintSize } from './bytes.js';
import { Failure, OK, type Reply, type ReplyType, Status, TypedReply } from './reply.js';

const VERSION = 1;
const [NIL, OKAY, STATUS, FAILURE, BULK, INTEGER, NEGATIVE, BIG, ARRAY, TYPED] = [0, 1, 2, 3, 4, 5, 6, 7, 8, 9];

/** The codec for replies: a version byte, then an array of replies. Each reply is a tag followed by its payload. */
export const repliesCodec: Codec<readonly Reply[]> = {
  encode(replies) {
    const byteWriter = new ByteWriter(Buffer.allocUnsafe(1 + replySize(replies)));
    byteWriter.u8(VERSION);
    writeReply(byteWriter, replies);
    return byteWriter.bytes;
  },
  decode: (bytes) => decodeAll(bytes, readReplies),
  // The encoding is self-delimiting, so a batch is a count followed by its items.
  batch: {
    join: concatWithCount,
    encodeAll(batches) {
      let size = varintSize(batches.length);
      for (const replies of batches) size += 1 + replySize(replies);
      const byteWriter = new ByteWriter(Buffer.allocUnsafe(size));
      byteWriter.varint(batches.length);
      for (const replies of batches) {
        byteWriter.u8(VERSION);
        writeReply(byteWriter, replies);
      }
      return byteWriter.bytes;
    },
    decodeAll: (bytes) => decodeAll(bytes, (reader) => readList(reader, readReplies)),
  },
};

const readReplies = (reader: ByteReader): readonly Reply[] => {
  const version = reader.u8();
  if (version !== VERSION) throw new Error(`replies of format ${version}; this node reads format ${VERSION}`);
  const replies = readReply(reader);
  if (!Array.isArray(replies)) throw new Error('no array of replies');
  return replies;
};

const replySize = (reply: Reply): number => {
  if (typeof reply === 'string') return 1 + textSize(reply);
  if (reply === null || reply === OK) return 1;
  if (typeof reply === 'number') return 1 + varintSize(Math.abs(reply));
  if (typeof reply === 'bigint') return 1 + textSize(String(reply));
  if (reply instanceof Status) return 1 + textSize(reply.status);
  if (reply instanceof Failure) return 1 + textSize(reply.error);
  if (reply instanceof TypedReply) return 2 + replySize(reply.content);
  let size = 1 + varintSize(reply.length);
  for (const each of reply) size += replySize(each);
  return size;
};

const writeReply = (byteWriter: ByteWriter, reply: Reply): void => {
  if (reply === null) byteWriter.u8(NIL!);
  else if (reply === OK) byteWriter.u8(OKAY!);
  else if (typeof reply === 'string') writeText(byteWriter, BULK!, reply);
  else if (typeof reply === 'number') {
    byteWriter.u8(reply < 0 ? NEGATIVE! : INTEGER!);
    byteWriter.varint(Math.abs(reply));
  } else if (typeof reply === 'bigint') writeText(byteWriter, BIG!, String(reply));
  else if (reply instanceof Status) writeText(byteWriter, STATUS!, reply.status);
  else if (reply instanceof Failure) writeText(byteWriter, FAILURE!, reply.error);
  else if (reply instanceof TypedReply) {
    byteWriter.u8(TYPED!);
    byteWriter.u8(reply.type.charCodeAt(0));
    writeReply(byteWriter, reply.content);
  } else {
    byteWriter.u8(ARRAY!);
    byteWriter.varint(reply.length);
    for (const each of reply) writeReply(byteWriter, each);
  }
};

const writeText = (byteWriter: ByteWriter, tag: number, text: string): void => {
  byteWriter.u8(tag);
  byteWriter.text(text);
};

const readReply = (reader: ByteReader): Reply => {
  const tag = reader.u8();
  switch (tag) {
    case NIL:
      return null;
    case OKAY:
      return OK;
    case STATUS:
      return new Status(reader.text());
    case FAILURE:
      return new Failure(reader.text());
    case BULK:
      return reader.text();
    case INTEGER:
      return reader.varint();
    case NEGATIVE:
      return -reader.varint();
    case BIG:
      return BigInt(reader.text());
    case ARRAY:
      return readList(reader, readReply);
    case TYPED:
      return new TypedReply(String.fromCharCode(reader.u8()) as ReplyType, readReply(reader) as TypedReply['content']);
    default:
      throw new Error(`unknown reply tag ${tag}`);
  }
};
