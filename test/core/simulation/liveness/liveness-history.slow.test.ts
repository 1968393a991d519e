import { colocated, group, type MultiPaxosSettings, multiPaxos, stateMachine, topology } from '@synod/core';
import {
  allFaults,
  type ListClient,
  type Liveness,
  type LivenessScenario,
  listWorkload,
  RecordingMachine,
  rough,
  type SimulationOptions,
  simulate,
  simulateAsync,
} from '@synod/core/simulation';
import { logStorage } from '@synod/storage-file/log';
import { expect, test } from 'vitest';
import { fastPaxos } from '../../../simulator/src/fixed-limit-fast-paxos.js';

const DEAD_LEADER: Partial<LivenessScenario> = {
  ...{ condition: 'dead', victim: 'leader', background: 'none', event: 'transfer' },
  ...{ hasEarlierOutage: false, reportsDisconnects: false, roundTripMs: 5, syncMs: 1, callsPerSecond: 2 },
};
const SLOW_ELECTION = { heartbeat: 500, election: { min: 3000 } };

const optionsOf = ({ scenario, ...liveness }: Liveness = {}, settings: MultiPaxosSettings = {}): SimulationOptions<ListClient> => ({
  ...{ seed: 5, topology: colocated(['a', 'b', 'c']), clientNodes: ['web'], invariants: [] },
  group: ({ recorder }) =>
    group(
      'list',
      multiPaxos(settings),
      stateMachine(() => new RecordingMachine(recorder)),
    ),
  storage: ({ disk }) => logStorage({ disk, segmentBytes: 65_536 }),
  workload: listWorkload(500),
  liveness: { ...liveness, scenario: { ...DEAD_LEADER, ...scenario } },
});

test('members and clients call while the leader stays dead, and the seed determines the history', async () => {
  const { verdict, operations, hash, liveness } = simulate(optionsOf());
  expect(verdict).toEqual({ verdict: 'passed' });
  const timeline = liveness?.timeline ?? [];
  expect(timeline.join('\n')).toMatch(
    /(\w) leads\n\d+ the first calls\n\d+ dead \(leader \1, .*victims \1\)\n.* leads\n(?:.*\n)*.*transfer \((\w)\)\n\d+ \2 leads/,
  );
  const dead = /victims (\w)/.exec(timeline.join())?.[1];
  const eventMs = Number.parseInt(timeline.find((line) => line.includes('transfer')) ?? '', 10);
  const late = operations.filter(({ id, invokedAt }) => id.startsWith('call') && invokedAt > eventMs);
  expect(new Set(late.map(({ node }) => node))).toEqual(new Set(['a', 'b', 'c', 'web'].filter((node) => node !== dead)));
  expect(liveness?.checkedCalls).toBeGreaterThan(60);
  expect((await simulateAsync(optionsOf())).hash).toBe(hash);
});

test('a failover that is too slow for the stated election timeout violates ServesDuringFaults', () => {
  expect(simulate(optionsOf({}, SLOW_ELECTION)).verdict).toMatchObject({
    invariant: 'ServesDuringFaults',
    what: expect.stringMatching(/append on web, across dead .* had a gap of \d+ ms; the bound is 2068 ms/),
  });
  expect(simulate(optionsOf({ electionMs: 3000, scenario: { callsPerSecond: 0.5 } }, SLOW_ELECTION)).verdict).toEqual({
    verdict: 'passed',
  });
});

test('under an excluded condition, a broken bound is reported and does not fail the history', () => {
  const { verdict, liveness } = simulate(optionsOf({ scenario: { background: 'frame loss', lossPerMille: 10 } }, SLOW_ELECTION));
  expect(verdict).toEqual({ verdict: 'passed' });
  expect(liveness).toMatchObject({ exclusion: 'frame loss', excusedBreach: expect.stringContaining('across dead') });
});

test.each([
  ['leader', 'unstable leader'],
  ['follower', undefined],
] as const)('with a flapping %s, the exclusion is %s', (victim, exclusion) => {
  const scenario = { condition: 'flapping', conditionMs: 200, victim, event: 'restart follower' } as const;
  expect(simulate(optionsOf({ scenario })).liveness?.exclusion).toBe(exclusion);
});

test('under Fast Paxos, members that reach only the leader send it their commands, and cause no new ballots', () => {
  const { verdict, operations, liveness } = simulate({
    ...optionsOf({ scenario: { condition: 'quorum loss', victim: 'follower', event: 'restart follower', callsPerSecond: 4 } }),
    topology: colocated(['a', 'b', 'c', 'd', 'e']),
    group: ({ recorder }) =>
      group(
        'list',
        fastPaxos(),
        stateMachine(() => new RecordingMachine(recorder)),
      ),
  });
  expect(verdict).toEqual({ verdict: 'passed' });
  const onsetMs = Number.parseInt(liveness?.timeline.find((line) => line.includes('quorum loss')) ?? '', 10);
  const steady = operations.filter(({ id, invokedAt }) => id.startsWith('call') && invokedAt > onsetMs + 2500);
  expect(steady.length).toBeGreaterThan(100);
  expect(steady.filter(({ invokedAt, answeredAt = Number.POSITIVE_INFINITY }) => answeredAt - invokedAt > 250)).toEqual([]);
});

test('a caller that reaches the leader only through a witness need not be served, even if it leads later', () => {
  const { verdict, liveness } = simulate({
    ...optionsOf({ scenario: { condition: 'chain', background: 'random resets', reportsDisconnects: true } }),
    ...{ topology: topology({ a: ['*'], b: ['*'], c: ['acceptor'] }), clientNodes: [] },
  });
  expect(liveness?.timeline.join()).toMatch(/chain \(leader b.* a leads/);
  expect(verdict).toEqual({ verdict: 'passed' });
});

test('a node whose graceful stop outlasts the faults is restarted', () => {
  const { verdict } = simulate(
    optionsOf({ scenario: { condition: 'slow disk', conditionMs: 1500, event: 'stop leader', callsPerSecond: 10 } }),
  );
  expect(verdict).toEqual({ verdict: 'passed' });
});

test('the safety checks stay on', () => {
  const model = { initial: 0, step: () => ({ state: 0, result: 0 }) };
  expect(simulate({ ...optionsOf(), model }).verdict).toMatchObject({ invariant: 'Linearizable' });
});

test.each<[Partial<SimulationOptions<ListClient>>, string]>([
  [{ faults: allFaults }, 'Remove the option faults'],
  [{ network: rough }, 'Remove the option network'],
  [{ overload: { callsPerSecond: 5 } }, 'Remove the option overload'],
  [{ topology: colocated(['a', 'b']) }, 'Use 3 or more members'],
  [{ liveness: { electionMs: 0 } }, 'electionMs is 0'],
  [{ liveness: { electionMs: '400' as never } }, 'electionMs is "400"'],
  [{ liveness: { election: 400 } as never }, 'there is no field election'],
  [{ liveness: { largeCommand: 5 as never } }, 'largeCommand is 5'],
  [{ liveness: { leaseMs: -1 } }, 'leaseMs is -1'],
  [{ liveness: { scenario: { callsPerSecond: Number.POSITIVE_INFINITY } } }, 'callsPerSecond is Infinity'],
  [{ liveness: { scenario: { condition: 'rain' as never } } }, 'condition is "rain". Use one of: none, dead'],
  [{ liveness: { scenario: { rtt: 5 } as never } }, 'there is no field scenario.rtt'],
])('bad options are rejected (%#)', (options, message) => {
  expect(() => simulate({ ...optionsOf(), ...options })).toThrow(message);
});
