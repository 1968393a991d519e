import { describeMembers } from '../../../replication/log/describe-members.js';
import { type Entry, EntryType } from '../../../replication/log/entry.js';
import type { Membership } from '../../../replication/log/membership-types-and-codecs.js';
import { type Fields, formatSlots, formatValue, type Phrasebook } from '../../../tracing/message-templates.js';
import { type DataEpoch, type DataEpochs, lastEpochOf } from '../../enrolment/data-epochs.js';
import type { Changes, MemberChangeStatus, Promise1b, Vote } from '../messages.js';

/** Max number of entries or votes to list individually. */
const MAX_LISTED_ENTRIES = 3;

const formatEntry = (entry: Entry): string => {
  const { type, session, seq } = entry;
  if (type === EntryType.Noop) return 'no-op';
  if (type === EntryType.Tick) return 'tick';
  if (type === EntryType.Barrier) return 'barrier';
  if (type === EntryType.Members || type === EntryType.Settled) return describeMembers(entry);
  return type === EntryType.Open ? 'a session opens' : `batch ${seq} of session ${session}`;
};

/** Formats a range of slots, with their entries if there are only a few. */
const formatSlotEntries = (fields: Fields): string => {
  const { entries } = fields as { readonly entries?: readonly Entry[] };
  if (entries?.length === 0) return 'nothing';
  if (entries === undefined || entries.length > MAX_LISTED_ENTRIES) return formatSlots(fields);
  return `${formatSlots(fields)} = ${entries.map(formatEntry).join(', ')}`;
};

const formatVotes = (votes: readonly Vote[]): string => {
  if (votes.length === 0) return 'no vote';
  if (votes.length > MAX_LISTED_ENTRIES) return `${votes.length} votes`;
  return `voted ${votes.map(({ slot, ballot, entry }) => `at ${formatValue(ballot)} for slot ${slot} = ${formatEntry(entry)}`).join(', ')}`;
};

const formatChanges = ({ add, remove, replace, roles = [], quorums }: Changes): string =>
  [
    ...add.map((node) => `add ${node}`),
    ...remove.map((node) => `remove ${node}`),
    ...replace.map((node) => `replace ${node}`),
    ...roles.map(({ node }) => `other roles for ${node}`),
    ...(quorums === undefined ? [] : ['other quorums']),
  ].join(', ');

const formatBatch = ({ session, seq }: Fields): string => (seq === 0 ? 'a session' : `batch ${seq} of session ${session}`);

const formatEffect = ({ repeated, late, refused }: Fields): string => {
  if (repeated === true) return ', again';
  if (late === true) return ', too late to have an effect';
  return refused === true ? ', which its session does not admit' : '';
};

/** Human-readable templates for Multi-Paxos messages and events in transcripts, using the terms of the papers. `⊥` stands for no ballot. */
export const multiPaxosPhrases: Phrasebook = {
  messages: {
    prepare: 'prepare {ballot} from slot {from}',
    promise: (fields) => {
      const { ballot, votes, chosen, chunks, chunk } = fields as unknown as Promise1b;
      const chunkSuffix = chunks > 1 ? `, piece ${chunk + 1} of ${chunks}` : '';
      return `promise ${formatValue(ballot)}: ${formatVotes(votes)} (chosen below ${chosen}${chunkSuffix})`;
    },
    accept: (fields) => `accept ${formatValue(fields.ballot)} ${formatSlotEntries(fields)} (commit ${fields.commit})`,
    accepted: (fields) => `accepted ${formatValue(fields.ballot)} ${formatSlots(fields)}`,
    nack: 'nack {ballot}: promised {promised}',
    probe: 'probe: no leader for {silence} ms?',
    probed: ({ silent }) => `probed: ${silent ? 'no leader' : 'a leader lives'}`,
    enrol: ({ epochs }) => {
      const { epoch } = lastEpochOf(epochs as DataEpochs);
      return epoch === 0 ? 'enrol me' : `enrol me in epoch ${epoch}`;
    },
    enrolled: ({ recorded }) => {
      const { epoch } = recorded as DataEpoch;
      return epoch === 0 ? 'enrolled' : `enrolled in epoch ${epoch}`;
    },
    truncated: 'truncated below {below}',
    decided: (fields) => `decided ${formatSlotEntries(fields)}`,
    catchUp: 'catch me up from slot {next}',
    caughtUp: (fields) => `caught up: ${formatSlotEntries(fields)}`,
    snapshotOffer: 'there is a snapshot of all below {next}',
    snapshotRequest: 'send fragment {fragment} of the snapshot',
    snapshotAhead: 'fragments below {from} are safe here; send those below {end}',
    snapshotSize: ({ bytes }) => (bytes === 0 ? 'I no longer have that snapshot' : `the snapshot has about ${bytes} bytes`),
    stateToCompare: 'send fragment {fragment} of your state, to compare it',
    stateRequest: ({ fragment }) => (fragment === undefined ? 'I need no more of your state' : `send fragment ${fragment} of your state`),
    stateRefused: ({ why }) => (why === 'busy' ? 'too many read my state already' : 'I no longer have the state that you read'),
    executedRequest: 'what was executed from slot {slot} on?',
    executed: ({ slot, first, next }) =>
      (first as number) > (slot as number)
        ? `I have forgotten what was executed before slot ${first}`
        : `executed from slot ${slot} to ${next}`,
    snapshotFragment: 'fragment {fragment} of the snapshot of all below {next}',
    request: (fields) => `request: ${formatBatch(fields)}`,
    reply: (fields) => `reply: ${formatBatch(fields)} ${fields.status}`,
    busy: (fields) => `busy: ${formatBatch(fields)}`,
    leaderIs: ({ node }) => (node === '' ? 'nobody leads' : `the leader is ${node}`),
    read: (fields) => `read ${fields.id}: from which index?`,
    readIndex: 'read {id}: from index {index}',
    askEnd: 'read {id}: how far have you voted?',
    endIs: 'read {id}: I have voted for nothing from slot {end} on',
    readFor: 'read for me, as read {id}',
    answers: 'answers to read {id}, at index {index}',
    askLease: 'a lease for {ballot}: {lasts} ms',
    leaseGranted: '{ballot} has a lease',
    endLease: '{ballot} needs no lease any more',
    askNode: 'which formats do you know, and what time is it?',
    tellNode: 'up to format {format}; {clock} ms by my clock',
    logTime: 'log time is {time}',
    askTime: 'how late is it, by what you voted for?',
    timeReckoned: 'log time should be {time}',
    timeVoted: 'log time is {time} at least',
    reignIs: '{ballot} leads, since {time} ms',
    lateAt: 'batch {seq} was too late at {ballot}',
    wantsTick: ({ deadline }) => (deadline === undefined ? 'no tick is wanted' : `a tick is wanted at ${deadline}`),
    wake: 'does anybody lead?',
    members: ({ membership }) => `the members are ${(membership as Membership).newest.members.map(({ node }) => node).join(', ')}`,
    newcomer: 'I am there, and no member',
    changeMembers: (fields) => formatChanges(fields as unknown as Changes),
    membersAre: (fields) => {
      const { status, reason } = fields as unknown as MemberChangeStatus;
      return status === 'done' ? 'the change is done' : `the change is ${status === 'waiting' ? 'not done' : 'refused'}: ${reason}`;
    },
    takeOver: 'take over from {ballot}',
    needsInitialState: 'the initial state is incomplete',
    canExecute: 'I know version {version} of the state machine',
    throwsAt: 'my state machine throws at slot {slot}',
    hasExecuted: 'I have executed slot {slot}',
    passOver: 'say in the log what has no effect in slot {slot}',
    askStance: 'what have you done about slot {slot}?',
    stanceIs: 'slot {slot}: {stance}',
    contentDigest: 'my contents below slot {at} have digest {digest}',
    cancelBatch: 'record that slot {slot} has no effect',
    extendLog: 'extend the log to slot {slot}',
    slower: 'no more than {bytes} bytes a second, while another learner gets my state',
    goesOn: 'I hold what most hold, or nobody does',
    saveBelow: 'save all below slot {below} soon',
    switchFormat: 'switch to the newest format',
    formatIs: ({ format, missing }) => `format ${format}; missing: ${(missing as readonly string[]).join(', ') || 'nobody'}`,
  },
  events: {
    stand: 'stands with {ballot} from slot {from}',
    preempted: 'is preempted: {ballot} by {by}',
    lead: 'leads with {ballot} from slot {from}: {adopted} adopted, {gaps} gaps',
    propose: (fields) => `proposes ${formatSlotEntries(fields)} at ${formatValue(fields.ballot)}`,
    rest: 'has nothing to do, and rests at {ballot}',
    wake: 'wakes, and leads on with {ballot}',
    choose: (fields) => `knows that ${formatSlotEntries(fields)} is chosen at ${formatValue(fields.ballot)}`,
    ask: 'asks, for reads, whether it still leads at {ballot}',
    read: 'reads, from index {index}',
    'ask quorum': 'asks, for read {round}, how far acceptors have voted',
    'read by quorum': 'reads, from index {next}, as {by} have told how far they had voted',
    'read by lease': 'reads by its lease, from index {index}',
    grantLease: 'grants a lease to the leader of {ballot}',
    promise: 'promises {ballot}',
    vote: (fields) => `votes at ${formatValue(fields.ballot)} for ${formatSlotEntries(fields)}`,
    truncate: 'forgets all below slot {below}',
    apply: (fields) => `executes slot ${fields.slot} = ${formatEntry(fields.entry as Entry)}${formatEffect(fields)}`,
    snapshot: 'begins a snapshot of all below slot {next}',
    snapshotted: 'has a durable snapshot of all below slot {next}',
    install: 'takes over a snapshot of all below slot {next}',
    request: (fields) => `asks for ${formatBatch(fields)}`,
    'send batch': 'sends batch {seq} of session {session}',
    'ask outcome': 'asks what has become of batch {seq} of session {session}',
    'never happened': 'tells that batch {seq} of session {session} never happened',
    evicted: 'hears that session {session} is gone',
    ignore: 'ignores {message}: {reason}',
  },
  // The `propose` and `record` events are routine because the `accept` and `enrolled` messages show the same information.
  routine: {
    messages: [
      'heartbeat',
      'heard',
      'askLease',
      'leaseGranted',
      'leading',
      'progress',
      'askNode',
      'tellNode',
      'logTime',
      'askTime',
      'timeVoted',
      'timeReckoned',
      'reignIs',
      'wantsTick',
    ],
    events: ['propose', 'record', 'send batch', 'ask outcome'],
  },
};
