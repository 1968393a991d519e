/** A test that fails with a planted bug. */
export interface DirectedTest {
  readonly mutant: string;
  /** The path of the test file, relative to `test`. */
  readonly file: string;
  /** A part of the test's title. */
  readonly title: string;
}

const LOG = 'core/consensus/multi-paxos';

const ROWS: readonly (readonly [mutant: string, file: string, title: string])[] = [
  ['slots-counted-again', `${LOG}/snapshots/log-truncation-policy.test.ts`, 'counts a slot once'],
  ['older-snapshot-installed', `${LOG}/snapshots/catch-up-client.test.ts`, 'if a fetched snapshot is older than its state'],
  ['silent-donor-kept', 'simulation/snapshot-transfer.slow.test.ts', 'switches to another donor'],
  ['snapshot-of-what-comes-later', 'core/replication/replica.test.ts', 'later slots do not change'],
  ['counted-by-name', `${LOG}/members/members.slow.test.ts`, 'does not count as its predecessor'],
  ['new-log-taken-for-free', `${LOG}/members/log-voting-eligibility.test.ts`, 'settled era as its truncation point'],
  ['round-again', `${LOG}/members/member-elections.slow.test.ts`, 'reuses none of them'],
  ['endless-change', `${LOG}/members/members.slow.test.ts`, 'needs the state of a crashed learner waits'],
  ['move-without-electors', `${LOG}/members/member-quorums.slow.test.ts`, 'too few nodes respond to elect the next one'],
  ['callers-sent-to-and-fro', `${LOG}/leader/request-forwarder.test.ts`, 'does not bounce requests'],
  ['segment-dropped-with-its-last-record', 'storage-file/log/segment.test.ts', 'all but the last record of a segment'],
  ['fast-picked-by-the-newest-quorums', 'fast-paxos/log/fast-value-picker.test.ts', 'by the acceptors of its own era'],
  ['speculative-counts-any-view', 'speculative-paxos/acceptor/acceptor.test.ts', 'ignores sync replies from another view'],
  ['speculative-writes-while-installing', 'speculative-paxos/acceptor/acceptor.test.ts', 'until an installed snapshot is durable'],
];

/** The tests for the mutants that no simulated scenario is known to catch. */
export const DIRECTED_TESTS: readonly DirectedTest[] = ROWS.map(([mutant, file, title]) => ({ mutant, file, title }));
