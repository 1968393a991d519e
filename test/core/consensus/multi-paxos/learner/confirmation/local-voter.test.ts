import { expect, test } from 'vitest';
import { LocalVoter } from '../../../../../../packages/core/src/consensus/multi-paxos/learner/confirmation/local-voter.js';
import type { HealthContext } from '../../../../../../packages/core/src/consensus/multi-paxos/learner/health/health-context.js';
import { ChecksumChain } from '../../../../../../packages/core/src/replication/divergence/checksum-chain.js';

const OWN = { next: 3, checksum: 1 };
const CLAIM = { next: 5, checksum: 2 };

test.each([
  ['keeps the claim that has outvoted its state meanwhile, for a restore', false, false, CLAIM],
  ['drops the claim that had outvoted the state before a copy', true, true, OWN],
  ['drops that claim even if it is losing its state again, since the operator may have overruled it', true, false, OWN],
])('a replica that has saved the state of a new round %s', (_, isCopied, isTrusted, confirmed) => {
  const chain = new ChecksumChain();
  const healthContext = { context: { recovered: {}, now: () => 0 }, replica: { chain, health: { isTrusted, needsSnapshot: !isTrusted } } };
  const voter = new LocalVoter(healthContext as unknown as HealthContext, 'refuse');
  Object.assign(chain, { round: 1024, head: OWN, confirmed: OWN });
  voter.record.setConfirmed(CLAIM);
  voter.record.isOutvoted = true;
  voter.outvotingClaim = CLAIM;
  if (isCopied) voter.onNewState();
  voter.onSaved();
  expect(voter.record).toMatchObject({ round: 1024, confirmed });
});
