import { readdirSync, readFileSync } from 'node:fs';
import { msgpack } from '@synod/core';
import { EntryType } from '@synod/core/consensus';
import { phrase, transcriptOf } from '@synod/core/internal';
import type { Fields, TracedEvent } from '@synod/core/tracing';
import { stageOf } from '@synod/playground/history';
import { expect, test } from 'vitest';
import { beginOf, formatBallot } from '../../../packages/core/src/consensus/ballot.js';
import { BatchDescriptions } from '../../../packages/playground/src/history/batch-descriptions.js';
import { withContents } from '../../../packages/playground/src/history/describe-slot-contents.js';
import {
  DETAIL_LINES,
  HOUSEKEEPING_ENTRIES,
  LEADERSHIP_LINES,
  labelOf,
  NODE_FAULT_LINE,
  paxosKindOf,
  SIMPLIFICATIONS,
  simplify,
  slotValuesIn,
} from '../../../packages/playground/src/history/text-patterns.js';
import { TraceReader } from '../../../packages/playground/src/history/trace-reader.js';
import { namedIn, slotsNamed } from '../../../packages/playground/src/saved/relevant-lines.js';

// Every input here is produced by the real phrasebooks, so these tests fail if a phrase that the playground matches is reworded.

const ballot = { round: 1, node: 'a' };
const NO_BALLOT = { round: 0, node: '' };
const entryOf = (type: number) => ({ type, session: 7, seq: 2, payload: msgpack<string>().encode('tea') });
const [noop, batch, barrier] = [EntryType.Noop, EntryType.Batch, EntryType.Barrier].map(entryOf);
const command = { type: 'no-op' };

const readingOf = (protocol: string) => stageOf(protocol).among?.(['a', 'b', 'c']) ?? stageOf(protocol);
const describeMessage = (protocol: string, kind: string, fields: Fields): string =>
  phrase(withContents(readingOf(protocol)).messages, kind, fields);

const MESSAGES: readonly (readonly [protocol: string, kind: string, fields: Fields, label: string, paxosKind?: string])[] = [
  ['synod', 'prepare', { ballot }, 'prepare 1.a', 'prepare'],
  ['synod', 'probe', {}, 'what have you promised?', 'prepare'],
  ['synod', 'enrol', { epochs: { first: 2, nonces: ['n'] } }, 'check my disk', 'prepare'],
  ['synod', 'enrolled', { recorded: { epoch: 2 } }, 'your disk on record', 'promise'],
  ['multi-paxos', 'prepare', { ballot, from: 3 }, 'prepare 1.a', 'prepare'],
  [
    'multi-paxos',
    'promise',
    { ballot, votes: [{ slot: 3, ballot, entry: noop }], chosen: 3 },
    'promise 1.a: voted no-op at 1.a',
    'promise',
  ],
  ['multi-paxos', 'accept', { ballot, first: 3, entries: [noop, barrier], commit: 2 }, 'accept 1.a no-op', 'accept'],
  ['multi-paxos', 'accepted', { ballot, first: 3, count: 1 }, 'accepted 1.a', 'accepted'],
  ['multi-paxos', 'nack', { ballot, promised: ballot }, 'nack 1.a: promised 1.a', 'nack'],
  ['multi-paxos', 'synod:legacyAcceptRejected', { below: 3 }, 'accept rejected: truncated below 3', 'nack'],
  ['multi-paxos', 'decided', { first: 3, entries: [entryOf(EntryType.Settled)] }, 'decided settled'],
  ['multi-paxos', 'probe', { silence: 400 }, 'may I lead?', 'prepare'],
  ['multi-paxos', 'probe', { silence: 0 }, 'are you there?', 'prepare'],
  ['multi-paxos', 'probed', { silent: true }, 'no objection', 'promise'],
  ['multi-paxos', 'probed', { silent: false }, 'leader is alive', 'promise'],
  ['multi-paxos', 'synod:readIndexRequest', { id: 7 }, 'who leads?'],
  ['multi-paxos', 'readIndex', { id: 7, index: 3 }, 'I lead'],
  ['multi-paxos', 'synod:nonMemberAvailable', {}, 'request to join'],
  ['multi-paxos', 'synod:memberChangeStatus', { status: 'waiting', reason: 'b is down' }, 'the change is pending'],
  ['fast-paxos', 'fastPropose', { ballot, first: 3, entries: [noop] }, 'propose no-op', 'accept'],
  ['fast-paxos', 'fastAccepted', { at: ballot, first: 3, entries: [noop] }, 'voted no-op', 'accepted'],
  ['epaxos', 'preAccept', { instance: 0, ballot: 0, command, dependencies: [0, 0, 0] }, 'pre-accept a.1: no-op', 'accept'],
  ['epaxos', 'preAccepted', { instance: 0, unchanged: true }, 'pre-accepted a.1', 'accepted'],
  ['epaxos', 'notLed', { call: 4 }, 'assign refused call 4'],
  ['speculative-paxos', 'greeted', {}, 'hello reply'],
  ['speculative-paxos', 'executed', { number: 1, slot: 3, view: 1, hash: 5, needs: 2 }, 'executed'],
  ['speculative-paxos', 'begin', { view: 2, first: 3 }, 'send your log', 'prepare'],
  ['speculative-paxos', 'reported', { view: 2, last: 1, chosen: 1, commands: [] }, 'my log', 'promise'],
  ['speculative-paxos', 'enter', { view: 2, order: 'leader', first: 3, commands: [] }, 'the leader’s order'],
  ['speculative-paxos', 'enter', { view: 2, order: 'network', first: 3, commands: [] }, 'my log'],
];

const lineOf = (protocol: string, event: string, fields: Fields): string =>
  transcriptOf([{ at: 1, node: 'b', event, ...fields } as TracedEvent], { phrasebook: readingOf(protocol).phrasebook })
    .join()
    .trim();
const sentLine = (protocol: string, message: Fields): string => lineOf(protocol, 'send', { to: { node: 'c' }, message });
const FAST_VOTE = lineOf('fast-paxos', 'vote', { role: 'acceptor', ballot: { ...ballot, step: -1 }, first: 3, entries: [noop] });
const unmatched = (patterns: readonly RegExp[], texts: readonly string[]): readonly RegExp[] =>
  patterns.filter((pattern) => texts.every((text) => text.search(pattern) === -1));

for (const [protocol, kind, fields, label, paxosKind] of MESSAGES)
  test(`the ${protocol} message "${kind}" gets the label "${label}" and its Paxos kind`, () => {
    const description = describeMessage(protocol, kind, fields);
    expect([labelOf(description), paxosKindOf(description)]).toEqual([label, paxosKind]);
  });

test("the values of a message's slots are found in its description", () => {
  const accept = describeMessage('multi-paxos', 'accept', { ballot, first: 3, entries: [noop], commit: 2 });
  const propose = describeMessage('fast-paxos', 'fastPropose', { ballot, first: 3, entries: [noop] });
  expect([accept, propose].map(slotValuesIn)).toEqual(['no-op', 'no-op']);
});

test('every pattern that simplifies a transcript matches a phrase that transcripts still use', () => {
  const texts = [
    ...MESSAGES.map(([protocol, kind, fields]) => describeMessage(protocol, kind, fields)),
    lineOf('speculative-paxos', 'execute', { role: 'acceptor', slot: 3, view: 1, hash: 5 }),
    FAST_VOTE,
  ];
  const patterns = SIMPLIFICATIONS.map(([pattern]) => pattern);
  expect(unmatched(patterns, texts)).toEqual([]);
});

test('the simple transcript names a fast round as the diagram does', () => {
  expect(simplify(FAST_VOTE)).toContain('votes at 1.a fast for slot 3');
});

test('the simple transcript does not describe entering a view as a message', () => {
  const line = lineOf('speculative-paxos', 'enter', { role: 'acceptor', view: 4, order: 'network', length: 2 });
  expect(simplify(line)).toContain('enters view 4, ordered by the network');
});

test('the simple transcript keeps the era of a ballot, and an entry for each slot', () => {
  const fields = { role: 'leader', ballot: formatBallot({ round: beginOf(1) + 1, node: 'c' }), first: 3, entries: [noop, barrier] };
  expect(simplify(lineOf('multi-paxos', 'choose', fields))).toContain('slots 3-4 = no-op, barrier is chosen at 1:1.c');
});

test.each(['choose', 'fastChoose'])("the event %s of Fast Paxos does not attribute the votes to the leader's classic ballot", (event) => {
  const line = lineOf('fast-paxos', event, { role: 'leader', ballot, slot: 3, first: 3, entries: [noop] });
  expect(line).toMatch(/slot 3.* chosen$|chosen slot 3$/);
});

test('every pattern for detail lines matches a current transcript line', () => {
  const lines = [
    lineOf('multi-paxos', 'request', { role: 'proposer', session: 0, seq: 0 }),
    lineOf('multi-paxos', 'apply', { role: 'learner', slot: 0, entry: barrier }),
    lineOf('multi-paxos', 'ignore', { role: 'acceptor', message: 'accept', reason: 'stale' }),
    lineOf('multi-paxos', 'drop', { reason: 'damaged' }),
    lineOf('synod', 'request', { role: 'learner', payload: new Uint8Array(1) }),
    sentLine('synod', { kind: 'probe' }),
    sentLine('synod', { kind: 'probed', promised: NO_BALLOT }),
  ];
  expect(unmatched(DETAIL_LINES, lines)).toEqual([]);
});

test('every pattern for leadership matches a current transcript line', () => {
  const lines = ['synod', 'multi-paxos'].flatMap((protocol) =>
    ['stand', 'lead', 'preempted'].map((event) => lineOf(protocol, event, { role: 'leader', ballot })),
  );
  expect(unmatched(LEADERSHIP_LINES, lines)).toEqual([]);
});

test.each(['boot', 'crash', 'failure', 'pause', 'wipe', 'damage'])(
  'the transcript line of the event "%s" is recognized as a fault of its node',
  (event) => {
    expect(NODE_FAULT_LINE.exec(lineOf('multi-paxos', event, {}))?.[1]).toBe('b');
  },
);

test('slots, batches and housekeeping entries are recognized by their current names', () => {
  const { cellsIn } = readingOf('multi-paxos');
  const eventOf = (entries: readonly unknown[]) => ({ at: 1, node: 'a', event: 'vote', first: 3, entries }) as TracedEvent;
  expect(slotsNamed(describeMessage('multi-paxos', 'accepted', { ballot, first: 3, count: 2 }))).toEqual(['3', '4']);
  expect(slotsNamed(phrase(stageOf('epaxos').phrasebook.events, 'execute', { instance: 17 }))).toEqual(['17']);
  const batches = new BatchDescriptions();
  batches.onEvent(eventOf([batch]), () => [{ at: '3', text: 'tea' }]);
  // An expired batch is resent without its commands.
  batches.onEvent(eventOf([{ ...batch, payload: new Uint8Array() }]), () => [{ at: '4', text: 'nothing' }]);
  expect(batches.expandBatchNames(describeMessage('multi-paxos', 'decided', { first: 3, entries: [batch] }))).toBe('decided slot 3 = tea');
  const housekeeping = [EntryType.Open, EntryType.Barrier, EntryType.Tick].map(entryOf);
  expect(cellsIn(eventOf(housekeeping)).map(({ text }) => text)).toEqual(HOUSEKEEPING_ENTRIES);
});

test('node a is recognized before every word that follows a node in the violation messages of core', () => {
  const folder = new URL('../../../packages/core/src/simulation/invariants/', import.meta.url);
  const sources = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.ts'));
  const words = sources.flatMap((file) => readFileSync(new URL(file, folder), 'utf8').match(/(?<=\$\{node\} )[a-z]+/g) ?? []);
  expect(words.length).toBeGreaterThan(10);
  expect(words.filter((word) => !namedIn(`a ${word} something`, ['a']).nodes.has('a'))).toEqual([]);
});

test('the simple transcript leaves each of several votes with its ballot', () => {
  const votes = 'voted at 1.e for slot 6 = sugar, at 1.e-1 for slot 7 = milk';
  expect([votes, 'voted at 1.e for slot 6 = tea, milk'].map(simplify)).toEqual([votes, 'voted slot 6 = tea, milk at 1.e']);
});

test('the transcript and the card say that a repeated command has no effect', () => {
  const reader = new TraceReader(['a'], stageOf('multi-paxos'));
  for (const slot of [4, 5])
    reader.tell({ at: slot, node: 'a', role: 'learner', event: 'apply', slot, entry: batch, repeated: slot === 5 } as TracedEvent);
  const { lines, nodes } = reader.takeUpdates(5);
  expect(lines.map(({ text }) => text.endsWith(', a repeat that has no effect'))).toEqual([false, true]);
  expect(nodes.at(-1)?.view.cells.map(({ note }) => note)).toEqual([undefined, 'no effect']);
});
