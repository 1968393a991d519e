import { EntryType, emptyEntry, type MessageCodec } from '@synod/core/consensus';
import { expect, test } from 'vitest';
import { withIgnoredFastMessages } from '../../../packages/core/src/consensus/multi-paxos/ignored-fast-messages.js';
import { completeVariant, MULTI_PAXOS } from '../../../packages/core/src/consensus/multi-paxos/protocol-variant.js';
import { ByteReader, ByteWriter, MalformedError } from '../../../packages/core/src/encoding/byte-reader-writer.js';
import { UNKNOWN_PLUGIN_MESSAGE } from '../../../packages/core/src/encoding/plugin-codec.js';
import { wire } from '../../../packages/fast-paxos/src/log/wire.js';

const ballot = { round: 3, node: 'b' };
const FIELDS = { ballot, at: { ...ballot, step: -1 }, from: 5, first: 7, entries: [emptyEntry(EntryType.Tick, 11)] };

test.each(['leader', 'acceptor', 'learner'] as const)(
  'a Multi-Paxos %s ignores a message of Fast Paxos, unless it is malformed',
  (role) => {
    const classic = completeVariant(MULTI_PAXOS).wire;
    const receivers = Object.values(withIgnoredFastMessages(role, classic[role]));
    const senders = Object.entries(wire[role]) as [string, MessageCodec][];
    expect(receivers).toHaveLength(senders.length);
    for (const [position, [kind, codec]] of senders.entries()) {
      if (kind in classic[role]) continue;
      const message = { kind, ...FIELDS };
      const writer = new ByteWriter(codec.size(message));
      codec.write(message, writer);
      expect(receivers[position]!.read(new ByteReader(writer.bytes))).toBe(UNKNOWN_PLUGIN_MESSAGE);
      expect(() => receivers[position]!.read(new ByteReader(writer.bytes.subarray(0, -1)))).toThrow(MalformedError);
    }
  },
);
