import type { ConsensusEvent } from '../../../consensus/trace-events.js';
import type { Entry } from '../../../replication/log/entry.js';
import { describeEntry, digestOnce, digestsOf } from './entry-digests.js';
import { voteInvariant } from './vote-invariant.js';

/**
 * Agreement (Lamport, Paxos Made Simple, §2.1: only a single value is chosen): over the whole history, a slot has one entry, which may be a
 * no-op. The entry for which a phase-2 quorum's votes at one ballot were received, the entry that a leader considers chosen, and the entry
 * that a learner executes are all the same.
 */
export const agreement = voteInvariant('Agreement', (history, evidence, report) => {
  const chosen = new Map<number, { readonly digest: number; readonly entry: Entry; readonly where: string }>();
  let below = 0;
  const checkChosen = (slot: number, entry: Entry, digest: number, where: string): void => {
    for (; below < history.below; below++) chosen.delete(below);
    if (slot < below) return;
    const earlier = chosen.get(slot);
    if (earlier === undefined) chosen.set(slot, { digest, entry, where });
    else if (earlier.digest !== digest)
      report(`slot ${slot}: ${earlier.where} ${describeEntry(earlier.entry)}, ${where} ${describeEntry(entry)}`);
  };
  return {
    traces: ['vote', 'choose', 'apply'],
    received: ({ from, message }) =>
      history.receiveChosen(from.node, evidence.replyIn(message), (slot, { entry, digest }) =>
        checkChosen(slot, entry, digest, 'a quorum voted for'),
      ),
    traced: (node, traced) => {
      const event = traced as ConsensusEvent;
      if (event.event === 'vote') history.replaceVotes(node, event);
      else if (event.event === 'apply') checkChosen(event.slot, event.entry, digestOnce(event.entry), `${node} executed`);
      else if (event.event === 'choose') {
        const { first, entries } = event;
        const digests = digestsOf(entries);
        for (const [i, entry] of entries.entries()) checkChosen(first + i, entry, digests[i] as number, `${node} considered chosen`);
      }
    },
  };
});
