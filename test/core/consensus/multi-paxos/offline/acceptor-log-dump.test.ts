import { expect, test } from 'vitest';
import {
  membersRecord,
  promiseRecord,
  timeOffsetRecord,
  votesRecord,
} from '../../../../../packages/core/src/consensus/multi-paxos/acceptor/acceptor-log.js';
import { readAcceptorLog } from '../../../../../packages/core/src/consensus/multi-paxos/offline/acceptor-log-dump.js';
import { AcceptorBench } from '../../acceptor-bench.js';
import { addressOf, ballotOf, changingTo } from '../../fixtures.js';

test("the dump of an acceptor's records lists its promise, votes and events", () => {
  const acceptor = new AcceptorBench('a1');
  for (const slot of [3, 5, 4]) acceptor.accept('1.A', slot, ['v']);
  acceptor.receive({ kind: 'enrol', generation: 'first', epochs: { first: 1, nonces: [0] } }, addressOf('a2', 'acceptor'));
  const left = readAcceptorLog({ records: acceptor.records });
  expect(left).toMatchObject({ promised: '1.A', votes: { count: 3, first: 3, end: 6 }, formed: true });
  expect([...left.events()].map(({ event }) => event)).toEqual(['epoch', 'formed', 'on record', 'vote', 'vote', 'vote', 'enrol']);
});

test("the dump of an acceptor's records includes changes of its log time offset", () => {
  const acceptor = new AcceptorBench('a1');
  const events = [...readAcceptorLog({ records: [...acceptor.records, timeOffsetRecord(-3000)] }).events()];
  expect(events.at(-1)).toEqual({ event: 'log time offset', ms: -3000 });
});

test('the dump lists the members and a commit index that was persisted without a vote', () => {
  const dump = readAcceptorLog({ records: [membersRecord(changingTo(['a', 'b'])), votesRecord(ballotOf('1.A'), 4, [], 4)] });
  expect([dump.members, [...dump.events()].at(-1)]).toEqual([['a', 'b'], { event: 'commit', below: 4 }]);
});

test('the dump rejects a record with trailing bytes, which another protocol may have written', () => {
  expect(() => readAcceptorLog({ records: [Uint8Array.of(...promiseRecord(ballotOf('1.A')), 0)] })).toThrow('1 bytes too many');
});
