import { fields } from '@synod/core/consensus';
import { batchesOf } from '../encoding/batches.js';
import { fence, listOf, number, optionalNumber, optionalText, text, token, unionOf, version2Codec } from '../store/binary-fields.js';
import type { HistoryBounds } from '../store/queries.js';
import type { ActorUpdate, CallReply, CallRequest, HistoryAppend, Packet, PacketHeader, PacketItem } from './packets.js';

const { flag, index, message, oneOf, orNone, structure } = fields;

const optionalFence = orNone(fence);
const status = oneOf<CallReply['status']>('logged', 'unlogged', 'declined', 'conflict', 'unsupported', 'unknown', 'keyedUnsupported');

// Each call has a request and a reply, and `structure` would take several times as long.

/** Three numbers and `canMove`. */
const REQUEST_FIXED_BYTES = 3 * 8 + 1;

const requestField: fields.Field<CallRequest> = {
  size: (request) =>
    REQUEST_FIXED_BYTES +
    text.size(request.id) +
    text.size(request.actor) +
    text.size(request.method) +
    text.size(request.args) +
    optionalText.size(request.incarnation) +
    optionalNumber.size(request.startBy) +
    optionalFence.size(request.fence),
  write(request, writer) {
    writer.f64(request.expiresAt);
    writer.f64(request.attempt);
    writer.f64(request.timeoutMs);
    flag.write(request.canMove === true, writer);
    text.write(request.id, writer);
    text.write(request.actor, writer);
    text.write(request.method, writer);
    text.write(request.args, writer);
    optionalText.write(request.incarnation, writer);
    optionalNumber.write(request.startBy, writer);
    optionalFence.write(request.fence, writer);
  },
  read: (reader): Required<Omit<CallRequest, 'trace'>> => ({
    kind: 'request',
    expiresAt: reader.f64(),
    attempt: reader.index(),
    timeoutMs: reader.f64(),
    canMove: flag.read(reader) || undefined,
    id: text.read(reader),
    actor: text.read(reader),
    method: text.read(reader),
    args: text.read(reader),
    incarnation: optionalText.read(reader),
    startBy: optionalNumber.read(reader),
    fence: optionalFence.read(reader),
  }),
};

const replyField: fields.Field<CallReply> = {
  size: (reply) => text.size(reply.id) + 8 + status.size(reply.status) + optionalText.size(reply.outcome),
  write(reply, writer) {
    text.write(reply.id, writer);
    writer.f64(reply.attempt);
    status.write(reply.status, writer);
    optionalText.write(reply.outcome, writer);
  },
  read: (reader) => ({
    kind: 'reply',
    id: text.read(reader),
    attempt: reader.index(),
    status: status.read(reader),
    outcome: optionalText.read(reader),
  }),
};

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

const itemField = unionOf<PacketItem>(
  { request: requestField, reply: replyField, update },
  (item) => item.kind === 'request' && item.trace !== undefined,
);

export const packetCodec = version2Codec(structure<Packet>({ header, items: listOf(itemField) }));

/** Returns packets whose items take at most `maxBytes`, unless a single item is larger. */
export const encodePackets = ({ header, items }: Packet, maxBytes: number): Uint8Array[] =>
  Array.from(batchesOf(items, itemField.size, maxBytes), (batch) => packetCodec.encode({ header, items: batch }));
