import { transcriptOf } from '@synod/core/internal';
import { multiPaxosPhrases, type TracedEvent, type TranscriptOptions } from '@synod/core/tracing';
import { describe, expect, test } from 'vitest';

const address = (node: string, role: string) => ({ node, group: 'g', role });

const send = (node: string, to: string, message: object, more: object = {}): TracedEvent => ({
  ...{ at: 12.35, node, event: 'send', group: 'g', role: 'leader' },
  ...{ to: address(to, 'acceptor'), message, ...more },
});

/** Returns the transcript without its column padding. */
const linesOf = (events: readonly TracedEvent[], options?: TranscriptOptions): string[] =>
  transcriptOf(events, options).map((line) => line.trim().replace(/ {2,}/g, '  '));

const entry = (seq: number) => ({ type: 3, time: 0, session: 5, seq, floor: 0, origin: 'a', learner: '', payload: new Uint8Array(9) });
const ballot = { round: 3, node: 'a' };

describe('a transcript', () => {
  test('has columns for the time, the nodes and the event', () => {
    const events = [send('a', 'b', { kind: 'poke', slot: 4 }), { at: 1000, node: 'b', event: 'crash', how: 'power cut' }];
    expect(transcriptOf(events)).toEqual(['    12.350  a → b       poke slot 4', '  1000.000  b           CRASH (power cut)']);
  });

  test('describes an unknown message by its kind and its main fields', () => {
    const message = { kind: 'catchUp', first: 17, ballot, entries: [1, 2], payload: new Uint8Array(7), last: true, sure: false };
    expect(linesOf([send('a', 'b', message)])).toEqual(['12.350  a → b  catch up 3.a slots 17-18 payload 7 bytes last not sure']);
  });

  test('prints the current name of a message whose kind is a former name', () => {
    const ignored = { at: 13, node: 'b', role: 'acceptor', event: 'ignore', message: 'synod:leaseRequest', reason: 'stale' };
    const events = [send('a', 'b', { kind: 'synod:heartbeatAck', ballot }), ignored];
    expect(linesOf(events, { phrasebook: multiPaxosPhrases, shows: () => true })).toEqual([
      '12.350  a → b  heartbeat ack 3.a',
      '13.000  b  acceptor ignores leaseRequest: stale',
    ]);
  });

  test('shows the items of short lists, and the length of others', () => {
    const message = { kind: 'pass', ring: ['b', 'c'], votes: [ballot], entries: [entry(2)], rest: [] };
    expect(linesOf([send('a', 'b', message)])).toEqual(['12.350  a → b  pass ring b, c votes 3.a 1 entries 0 rest']);
    expect(linesOf([send('a', 'b', message)], { phrasebook: { messages: { pass: 'by {ring}, {entries}' } } })).toEqual([
      '12.350  a → b  by b, c, [1]',
    ]);
  });

  test('accepts a ballot as a string or as an object', () => {
    const lines = ['3.a', ballot].map((one) => linesOf([{ at: 1, node: 'b', event: 'promise', role: 'acceptor', ballot: one }])[0]);
    expect(lines).toEqual(['1.000  b  acceptor promise 3.a', '1.000  b  acceptor promise 3.a']);
    expect(linesOf([send('a', 'b', { kind: 'x', ballot: { round: 0, node: '' } })])).toEqual(['12.350  a → b  x ⊥']);
    expect(linesOf([send('a', 'b', { kind: 'x', ballot: { round: 3, node: 'a', step: -2 } })])).toEqual(['12.350  a → b  x 3.a-2']);
  });

  test('uses the phrasebook of the protocol, whose entries are templates or functions', () => {
    const phrasebook = { messages: { x: 'says {word} of {ballot}', y: ({ word }: { word?: unknown }) => `shouts ${String(word)}` } };
    const events = [send('a', 'b', { kind: 'x', word: 'yes', ballot }), send('a', 'b', { kind: 'y', word: 'NO' })];
    expect(linesOf(events, { phrasebook })).toEqual(['12.350  a → b  says yes of 3.a', '12.350  a → b  shouts NO']);
  });

  test('marks messages that waited for the disk, and gives the reason for each drop', () => {
    const message = { kind: 'accept', ballot, first: 1, entries: [entry(2)], commit: 1 };
    const events = [
      send('a', 'b', message, { awaited: 8 }),
      { ...send('a', 'b', message), event: 'drop', reason: 'the link is cut' },
      {
        at: 13,
        node: 'b',
        event: 'drop',
        group: 'g',
        role: 'acceptor',
        from: address('a', 'leader'),
        message,
        reason: 'the queue is full',
      },
      { at: 14, node: 'b', event: 'drop', reason: 'malformed: not a frame' },
    ];
    expect(linesOf(events, { phrasebook: multiPaxosPhrases })).toEqual([
      '12.350  a → b  ▣ accept 3.a slot 1 = batch 2 of session 5 (commit 1)',
      '12.350  a ✗ b  accept 3.a slot 1 = batch 2 of session 5 (commit 1) (the link is cut)',
      '13.000  b  drops what a sent: accept 3.a slot 1 = batch 2 of session 5 (commit 1) (the queue is full)',
      '14.000  b  drops a frame: malformed: not a frame',
    ]);
  });

  test('merges simultaneous copies of a message into one line', () => {
    const poke = { kind: 'poke' };
    expect(linesOf([send('a', 'b', poke), send('a', 'c', poke)])).toEqual(['12.350  a → b, c  poke']);
    expect(linesOf([send('a', 'b', poke), send('a', 'b', poke), send('a', 'b', poke)])).toEqual(['12.350  a → b  poke (3 times)']);
    expect(linesOf([send('a', 'b', poke), send('a', 'c', poke), send('a', 'b', poke)])).toEqual([
      '12.350  a → b, c  poke',
      '12.350  a → b  poke',
    ]);
    expect(linesOf([send('a', 'b', poke), { ...send('a', 'c', poke), at: 13 }])).toEqual(['12.350  a → b  poke', '13.000  a → c  poke']);
  });

  test('omits routine events, unless `shows` selects them', () => {
    const events: TracedEvent[] = [
      {
        at: 1,
        node: 'a',
        event: 'deliver',
        group: 'g',
        role: 'leader',
        from: address('b', 'acceptor'),
        message: { kind: 'accepted', first: 1, count: 1 },
      },
      { at: 1, node: 'a', event: 'persist', group: 'g', role: 'acceptor', position: 4, record: new Uint8Array(3) },
      { at: 2, node: 'a', event: 'durable', below: 5, records: 1 },
      { at: 2, node: 'a', event: 'disk', operation: 'sync', file: 'log' },
      send('a', 'a', { kind: 'prepare' }),
      send('a', 'b', { kind: 'heartbeat', ballot }),
    ];
    const beat = send('a', 'b', { kind: 'nodeHeartbeat' }, { group: '@pulses', role: 'heart' });
    expect(linesOf([...events, beat], { phrasebook: multiPaxosPhrases })).toEqual([]);
    expect(linesOf(events, { shows: () => true })).toEqual([
      '1.000  a ← b  accepted slot 1',
      '1.000  a  acceptor persists 3 bytes at 4',
      '2.000  a  ▣ durable below 5',
      '2.000  a  disk operation sync file log',
      '12.350  a  leader → acceptor: prepare',
      '12.350  a → b  heartbeat 3.a',
    ]);
  });

  test('describes faults, restarts and client operations', () => {
    const world = (event: string, fields: object = {}, node = 'b'): TracedEvent => ({ at: 5, node, event, ...fields });
    const events = [
      world('boot', { life: 2 }),
      world('pause', { ms: 500 }),
      world('cut', { to: 'c' }),
      world('mend', { to: 'c' }),
      world('worsen', { to: 'c' }),
      world('ease', { to: 'c' }),
      world('narrow', { to: 'c', frames: Number.POSITIVE_INFINITY, beyond: 'lost' }),
      world('narrow', { to: 'c', frames: 0, beyond: 'lost' }),
      world('narrow', { to: 'c', frames: 2, beyond: 'held', kind: 'accept' }),
      world('clock rate', { rate: 100 }),
      world('step', { number: 2, does: 'a starts' }, '*'),
      world('fault begun', { fault: 'partition', number: 3 }, '*'),
      world('fault ended', { fault: 'partition', number: 3 }, '*'),
      world('invoke', { id: 'client-0:7', op: 'append', arg: { x: 1 } }),
      world('answer', { id: 'client-0:7', outcome: 'done', result: 4 }),
      world('answer', { id: 'client-0:8', outcome: 'unknown', reason: 'the node died' }),
      world('failure', { reason: 'EIO' }),
    ];
    expect(linesOf(events).map((line) => line.replace('5.000  ', ''))).toEqual([
      'b  BOOT (incarnation 2)',
      'b  PAUSE (500 ms)',
      'b ┤ c  CUT',
      'b → c  RECONNECTED',
      'b ≈ c  DEGRADED',
      'b → c  RESTORED',
      'b → c  ALL frames arrive',
      'b ┤ c  NO frames arrive: they are lost',
      'b ┤ c  ONLY 2 frames with "accept" arrive: the others are held',
      'b  CLOCK runs at 10 % of its speed',
      '*  STEP 2: a starts',
      '*  FAULT partition begins',
      '*  FAULT partition is over',
      'b  client-0:7 asks: append {"x":1}',
      'b  client-0:7 receives: done, 4',
      'b  client-0:8 receives: unknown, the node died',
      'b  FAILS: EIO',
    ]);
  });
});
