import { expect, test } from 'vitest';
import { ConfirmedClaims, type SnapshotFacts } from '../../../../../packages/core/src/consensus/multi-paxos/offline/confirmed-claims.js';
import { NO_CHECKSUM } from '../../../../../packages/core/src/replication/divergence/checksum-chain.js';

const OWN = { next: 5, checksum: 1 };
const CLAIM = { next: 7, checksum: 2 };
const ROUND = 1024;

test.each([
  ['has entered', ROUND],
  ['has not entered', 0],
])("a restore leaves out the files of an outvoted node whose record %s its snapshot's round", (_, round) => {
  const chain = { round: ROUND, membersEnd: 0, head: OWN, confirmed: OWN, unconfirmed: [] };
  const record = { sequence: 1, promised: ROUND, round, vote: NO_CHECKSUM, confirmed: CLAIM, isOutvoted: true };
  const withFiles: SnapshotFacts = { next: OWN.next, chain, record, hasFiles: true };
  const inMemory = { ...withFiles, hasFiles: false };
  const claims = new ConfirmedClaims();
  for (const each of [record, chain]) claims.add(each);
  expect(claims.withoutOutvoted([withFiles, inMemory])).toEqual([inMemory]);
});
