import { formatSlotEntries, phrase } from '@synod/core/internal';
import { multiPaxosPhrases, type Phrasebook } from '@synod/core/tracing';

/** The templates for rendering Fast Paxos messages and events in transcripts: those of Multi-Paxos plus its own, in the paper's terms. */
export const fastPaxosPhrases: Phrasebook = {
  messages: {
    ...multiPaxosPhrases.messages,
    any: 'any {ballot} from slot {from}',
    fastPropose: 'propose at {ballot} from slot {first}',
    fastAccepted: 'voted at {at} from slot {first}',
    opened: '{ballot} is open, next is slot {next}',
    taken: (fields) => phrase(undefined, 'slotsTaken', fields),
  },
  events: {
    ...multiPaxosPhrases.events,
    open: 'opens {ballot} to proposers from slot {from}',
    // Both events carry the leader's classic ballot, at which the slot may have no votes.
    choose: (fields) => `knows that ${formatSlotEntries(fields)} is chosen`,
    fastChoose: 'learns that a fast quorum has chosen slot {slot}',
    collided: (fields) =>
      `settles slot ${fields.slot}, ${fields.forced === true ? 'where one value may be chosen' : 'where no value can have been chosen'}`,
    lost: 'reproposes the entries that lost their slots',
    fallBack: 'closes {ballot}: {reason}',
    recover: 'recovers at {ballot} in slot {slot}',
    conflictingVote: 'already has another vote of {by} at {ballot} in slot {slot}',
  },
  routine: {
    messages: [...(multiPaxosPhrases.routine?.messages ?? []), 'any', 'opened'],
    events: [...(multiPaxosPhrases.routine?.events ?? [])],
  },
};
