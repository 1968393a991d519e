import { gzipSync } from 'node:zlib';
import type { NodeView } from '@synod/playground/history';
import { faultsAt, isAbout, namedIn, readRecording, recordingOf, type SavedRecording } from '@synod/playground/saved';
import { describe, expect, test } from 'vitest';
import { play } from '../../simulator/src/play.js';
import { recorderOf } from '../../simulator/src/recorded.js';

const fault = (number: number, name: string, at: number, lasts: number) => ({ number, fault: name, at, lasts });

const HISTORY = {
  ...{ protocol: 'multi-paxos', nodes: 3, seed: 7, duration: 3000, clients: 4, network: 'rough' as const },
  plan: [
    fault(0, 'crash', 600, 300),
    fault(1, 'partition', 1500, 700),
    fault(2, 'loss burst', 2300, 4000),
    fault(3, 'pause', 2400, 200),
    fault(4, 'wiped disk', 2700, 200),
  ],
};

/** Two recordings of one history: a complete one, and one with capacity for its end only. */
const recorded = (): readonly SavedRecording[] => {
  const recorders = [recorderOf(HISTORY), recorderOf(HISTORY, 3000)];
  const { time } = play(HISTORY, () => {}, recorders);
  return recorders.map((recorder) => recorder.end(time));
};

const fileOf = (content: unknown): Blob => new Blob([gzipSync(JSON.stringify(content))]);

describe('a recording', () => {
  const [whole, end] = recorded() as [SavedRecording, SavedRecording];

  test('of a long history keeps its end, and matches the complete recording there', async () => {
    expect(whole.from).toBe(0);
    expect(end.from).toBeGreaterThan(1000);
    expect(end.views.length + end.flights.length + end.lines.length).toBeLessThan(4000);
    const [all, last] = [recordingOf(await readRecording(fileOf(whole))), recordingOf(await readRecording(fileOf(end)))];
    // A card shows only the newest slots.
    const shown = ({ cells, ...view }: NodeView) => ({ ...view, cells: cells.slice(-4) });
    for (let at = end.from; at <= end.to; at += 10) {
      expect(last.at(at).nodes.map(shown)).toEqual(all.at(at).nodes.map(shown));
      const flights = ({ flights }: ReturnType<typeof all.at>) =>
        flights.filter(({ leaves }) => leaves >= end.from).map(({ id: _id, ...flight }) => flight);
      expect(flights(last.at(at))).toEqual(flights(all.at(at)));
      const troubles = ({ cuts, worse, faults }: ReturnType<typeof faultsAt>) => [[...cuts].sort(), [...worse].sort(), [...faults].sort()];
      expect(troubles(faultsAt(end.troubles, at))).toEqual(troubles(faultsAt(whole.troubles, at)));
    }
  });

  test('shows nodes that are paused or lost their disks, and links that are cut or bad', () => {
    const recording = recordingOf(whole);
    const times = Array.from({ length: Math.floor(whole.to / 5) }, (_, i) => i * 5);
    const nodes = times.flatMap((at) => recording.at(at).nodes);
    expect(nodes.some(({ state }) => state === 'paused')).toBe(true);
    expect(nodes.some(({ isWiped }) => isWiped)).toBe(true);
    expect(nodes.some(({ node, standing }) => node === 'outside' && standing === 'asks')).toBe(true);
    expect(times.some((at) => faultsAt(whole.troubles, at).cuts.size > 0)).toBe(true);
    expect(times.some((at) => faultsAt(whole.troubles, at).worse.size > 0)).toBe(true);
    // All faults have ended by then.
    const { cuts, worse, faults } = faultsAt(whole.troubles, whole.to);
    expect([cuts.size, worse.size, faults]).toEqual([0, 0, []]);
  });

  test('that is invalid, damaged or too new is refused with an explanation', async () => {
    const bytes = gzipSync(JSON.stringify(end));
    const { flights: _flights, ...without } = end;
    for (const [file, message] of [
      [new Blob(['a picture']), 'This file is not a recording. `npm run simulate` saves one'],
      [new Blob([JSON.stringify(HISTORY)]), 'This file is not a recording'],
      [new Blob([]), 'This file is not a recording'],
      [new Blob([bytes.subarray(0, bytes.length / 2)]), 'This file is damaged'],
      [fileOf(without), 'This recording is damaged'],
      [fileOf({ ...end, version: 2 }), 'saved by a newer Synod: it has format 2, and this page reads formats up to 1'],
    ] as const)
      await expect(readRecording(file)).rejects.toThrow(message);
    // An uncompressed recording opens too.
    expect((await readRecording(new Blob([JSON.stringify(end)]))).to).toBe(end.to);
  });
});

test('the nodes, slots and operations in a message are found, and the article "a" is not a node', () => {
  const named = (text: string) => {
    const { nodes, cells, operations } = namedIn(text, ['a', 'b', 'c', 'learner-1']);
    return [...nodes, ...cells, ...operations];
  };
  expect(named('DurableReply does not hold: b told of a vote in slot 3 at ballot 1.a, and its next life begins without it')).toEqual([
    'b',
    '3',
  ]);
  expect(named('SlotAgreement does not hold: slot 17, command 2: a executed client-0:3, learner-1 client-2:4')).toEqual([
    ...['a', 'learner-1', '17'],
    ...['client-0:3'],
    'client-2:4',
  ]);
  expect(named('OneProposal does not hold: c: a second state of "x" at ballot 4.a')).toEqual(['c', 'x']);
  const about = namedIn('b voted twice in slot 17', ['a', 'b', 'c']);
  const lines = [
    '1.000  a → b, c  accept 2.a slots 16-18',
    '2.000  b  CRASH (kill)',
    '3.000  c  CRASH (kill)',
    '4.000  a → b  accept 2.a slot 1',
  ];
  expect(lines.map((line) => isAbout(about, line))).toEqual([true, true, false, false]);
  const ballots = namedIn('c votes at 2.a, after it had promised 3.b', ['a', 'b', 'c']);
  expect(lines.map((line) => isAbout(ballots, line))).toEqual([true, false, true, false]);
});
