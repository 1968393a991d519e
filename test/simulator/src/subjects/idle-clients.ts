import { type ApplyEvent, type LeadEvent, type Step, sameBallot, type VoteEvent } from '@synod/core/consensus';
import type { Coverage } from '@synod/core/simulation';

/** Coverage of the expiry of a role's timer. */
const timed = (name: string, role: string, kind: string): Coverage => ({
  name,
  overhears: [role],
  watch: (seen) => ({ traces: [], messageKinds: [kind], received: () => seen() }),
});

/** A node has enough callers to delay commands for batching. */
export const gathered: Coverage = timed('commands gather', 'proposer', 'synod:lingerTimer');

/** Acceptors that no quorum needed received their proposals later, in a batch. */
export const spared: Coverage = timed('proposals gather for spare acceptors', 'leader', 'synod:spareAcceptorFlushTimer');

/** A node leads again, and recovers proposals for which only it had voted. */
export const unheardVotes: Coverage = {
  name: 're-elected with votes that no other node received',
  watch: (seen) => {
    /** For each slot, the highest ballot with a vote, and its voters. */
    const votes = new Map<number, { readonly ballot: Step; readonly by: Set<string> }>();
    return {
      traces: ['vote', 'lead'],
      traced: (node, event) => {
        if (event.event === 'vote') {
          const { ballot, first, entries } = event as VoteEvent;
          for (let slot = first; slot < first + entries.length; slot++) {
            const known = votes.get(slot);
            if (known !== undefined && sameBallot(known.ballot, ballot)) known.by.add(node);
            else if (known === undefined || known.ballot.round < ballot.round) votes.set(slot, { ballot, by: new Set([node]) });
          }
          return;
        }
        const { from, end, adopted } = event as LeadEvent;
        for (let slot = from; adopted > 0 && slot < end; slot++) {
          const known = votes.get(slot);
          if (known?.ballot.node === node && known.by.size === 1 && known.by.has(node)) return seen();
        }
      },
    };
  },
};

/** The log time in ms without a chosen command that counts as idle. */
const IDLE_MS = 1000;

/** An abandoned command arrives after an idle period. */
export const lateInQuiet: Coverage = {
  name: 'a late command ends a quiet time',
  watch: (seen) => {
    let last = Number.POSITIVE_INFINITY;
    return {
      traces: ['apply'],
      traced: (_node, event) => {
        const { entry, late } = event as ApplyEvent;
        // An internal entry of the leader.
        if (entry.seq === 0) return;
        if (late === true && entry.time - last >= IDLE_MS) seen();
        last = entry.time;
      },
    };
  },
};
