import { assertionFailed } from '../../assertion.js';
import type { ByteReader } from '../../encoding/byte-reader-writer.js';
import { index, structure } from '../../encoding/field-codecs.js';
import type { MessageCodec } from '../../encoding/message-codec.js';
import { UNKNOWN_PLUGIN_MESSAGE } from '../../encoding/plugin-codec.js';
import { entriesField as entries } from '../../replication/log/entry.js';
import { stepField as at, ballotField as ballot } from '../ballot.js';
import { acceptorWire, leaderWire, learnerWire } from './messages.js';

type Codecs = Readonly<Record<string, MessageCodec>>;

const neverSent = (): never => assertionFailed('Multi-Paxos sends no message of Fast Paxos', {});

/** Returns a codec that checks the encoding of a message, and then has it dropped like that of a plug-in which this node lacks. */
const ignored = (body: { read(reader: ByteReader): unknown }): MessageCodec => ({
  size: neverSent,
  write: neverSent,
  read: (reader) => {
    body.read(reader);
    return UNKNOWN_PLUGIN_MESSAGE;
  },
});

const ignoredAny = ignored(structure({ ballot, from: index }));
const ignoredFastPropose = ignored(structure({ ballot, first: index, entries }));
const ignoredFastAccepted = ignored(structure({ at, first: index, entries }));

/** For each role, the kinds of Multi-Paxos, and those that `wire.ts` of Fast Paxos appends, in the same order. */
const ROLES = new Map<string, { readonly classic: Codecs; readonly fast: Codecs }>([
  ['leader', { classic: leaderWire, fast: { ignoredFastPropose, ignoredFastAccepted } }],
  ['acceptor', { classic: acceptorWire, fast: { ignoredAny, ignoredFastPropose, ignoredFastAccepted } }],
  ['learner', { classic: learnerWire, fast: { ignoredFastAccepted } }],
]);

/**
 * Adds the messages of Fast Paxos to a role that has only those of Multi-Paxos. The first node of a rollback receives them until the group
 * has switched back, and must not report them as malformed.
 */
export const withIgnoredFastMessages = (role: string, messages: Codecs): Codecs => {
  const { classic = {}, fast } = ROLES.get(role) ?? {};
  const isClassic = Object.keys({ ...classic, ...messages }).every((kind) => messages[kind] === classic[kind]);
  return isClassic ? { ...messages, ...fast } : messages;
};
