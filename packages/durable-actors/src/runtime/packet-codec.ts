import { fields } from '@synod/core/consensus';
import { fence, listOf, mark, number, optionalNumber, optionalText, text, token, unionOf, version2Codec } from '../binary-fields.js';
import { versionedJsonCodec } from '../format.js';
import type { HistoryBounds } from '../store/queries.js';
import type { ActorUpdate, CallReply, CallRequest, HistoryAppend, Packet, PacketHeader, PacketItem } from './packets.js';

const { flag, index, message, oneOf, orNone, structure } = fields;

const request = message<CallRequest>('request', {
  id: text,
  expiresAt: number,
  attempt: index,
  incarnation: orNone(fields.ascii),
  actor: text,
  method: text,
  args: text,
  timeoutMs: number,
  startBy: optionalNumber,
  fence: orNone(fence),
  canMove: mark,
});

const reply = message<CallReply>('reply', {
  id: text,
  attempt: index,
  status: oneOf('logged', 'unlogged', 'declined', 'conflict', 'unsupported', 'unknown'),
  outcome: optionalText,
});

const update = message<ActorUpdate>('update', {
  actor: text,
  appliedCommands: index,
  token,
  record: orNone(structure<NonNullable<ActorUpdate['record']>>({ state: optionalText })),
  histories: listOf(structure<HistoryBounds>({ name: text, epoch: text, first: index, next: index })),
  appends: listOf(structure<HistoryAppend>({ appliedCommands: index, name: text, epoch: text, from: index, entries: listOf(text) })),
});

const header = structure<PacketHeader>({
  incarnation: fields.ascii,
  isServing: flag,
  time: number,
  hosts: listOf(text),
  code: orNone(fields.ascii),
  position: orNone(index),
  appliedCommands: orNone(index),
});

/** The encoding that every release reads. */
export const jsonPacketCodec = versionedJsonCodec<Packet>();

/** Writes bytes, and reads both encodings. */
export const packetCodec = version2Codec(
  structure<Packet>({ header, items: listOf(unionOf<PacketItem>({ request, reply, update })) }),
  jsonPacketCodec,
);
