import { expect, test } from 'vitest';
import { ChecksumHistory } from '../../../../../../packages/core/src/consensus/multi-paxos/features/verification/checksum-history.js';
import { overrulingPeers } from '../../../../../../packages/core/src/consensus/multi-paxos/features/verification/disagreement.js';
import { PeerChecksums } from '../../../../../../packages/core/src/consensus/multi-paxos/features/verification/peer-checksums.js';

const [OWN, OTHER] = [1, 2];

const peerThatVerified = (verifiedEnd: number, verifiedChecksum: number): PeerChecksums => {
  const peer = new PeerChecksums();
  const recorded = { next: verifiedEnd, checksum: verifiedChecksum };
  peer.add({ kind: 'checksumReport', recorded, verifiedEnd, verifiedChecksum, standing: 'verifiable', changes: [] });
  return peer;
};

test.each([
  [4, ['c']],
  [5, []],
  [6, []],
])('if b has verified this checksum up to %i, and c another up to 5, the replica is overruled by %j', (end, expected) => {
  const log = { history: new ChecksumHistory([{ next: 1, checksum: OWN }], 6), verifiedEnd: 0 };
  const peers = new Map(Object.entries({ b: peerThatVerified(end, OWN), c: peerThatVerified(5, OTHER) }));
  expect(overrulingPeers(log, 6, peers)).toEqual(expected);
});
