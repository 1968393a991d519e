import { type ApplyEvent, type LeadEvent, type Step, sameBallot, type VoteEvent } from '@synod/core/consensus';
import type { Coverage } from '@synod/core/simulation';

/** A role is told so by its timer. */
const timed = (name: string, role: string, kind: string): Coverage => ({
  name,
  overhears: [role],
  watch: (seen) => ({ traces: [], hears: [kind], received: () => seen() }),
});

/** So many callers ask at one node that their commands wait for each other. */
export const gathered: Coverage = timed('commands gather', 'proposer', 'gatherTimer');

/** Acceptors that no quorum needed got proposals later, several at once. */
export const spared: Coverage = timed('proposals gather for spare acceptors', 'leader', 'spareTimer');

/** A node leads again, and proposes what it alone had voted for when it led before. */
export const unheardVotes: Coverage = {
  name: 'elected again by votes that nobody else heard of',
  watch: (seen) => {
    /** By slot, the highest ballot at which anybody voted, and who did. */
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

/** ms of log time in which no other command was chosen. */
const QUIET = 1000;

/** After a while in which clients asked for nothing, a command comes that had been given up. */
export const lateInQuiet: Coverage = {
  name: 'a late command ends a quiet time',
  watch: (seen) => {
    let last = Number.POSITIVE_INFINITY;
    return {
      traces: ['apply'],
      traced: (_node, event) => {
        const { entry, late } = event as ApplyEvent;
        // An entry of the leader's own.
        if (entry.seq === 0) return;
        if (late === true && entry.time - last >= QUIET) seen();
        last = entry.time;
      },
    };
  },
};
