import type { ConsensusEvent } from '@synod/core/consensus';
import type { Coverage } from '@synod/core/simulation';
import { restoredLater, SECOND_ERA } from '../changing-members.js';

/** A leader recovers and proposes again entries for which only its own acceptor has voted. */
const ownVotes: Coverage = {
  name: 'elected on its own unheard votes',
  watch: (seen) => {
    const voters = new Map<number, Set<string>>();
    return {
      traces: ['vote', 'lead'],
      traced: (node, traced) => {
        const event = traced as ConsensusEvent;
        if (event.event === 'vote')
          for (const i of (event.entries ?? []).keys()) {
            const slot = event.first + i;
            voters.getOrInsertComputed(slot, () => new Set()).add(node);
          }
        else if (event.event === 'lead' && event.adopted > 0)
          for (let slot = event.from; slot < event.end; slot++) {
            const by = voters.get(slot);
            if (by?.size === 1 && by.has(node)) return seen();
          }
      },
    };
  },
};

/** A log is idle after its membership has changed. */
const quietAfterChange: Coverage = {
  name: 'at rest with other members',
  watch: (seen) => ({
    traces: ['rest'],
    traced: (_node, traced) => {
      const event = traced as ConsensusEvent;
      if (event.event === 'rest' && event.ballot.round > SECOND_ERA) seen();
    },
  }),
};

/** Situations that walks reach, and random faults under load rarely do. */
export const walkCoverage: readonly Coverage[] = [ownVotes, quietAfterChange, restoredLater];
