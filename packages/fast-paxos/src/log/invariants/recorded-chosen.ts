import type { ConsensusEvent, Entry } from '@synod/core/consensus';
import type { ResumeLearnerFeed } from '@synod/core/internal';
import { multiPaxosEvidence } from '@synod/core/internal/simulation';
import type { Invariant } from '@synod/core/simulation';
import { sameValue } from '../entry-helpers.js';

/**
 * RecordedChosen (`RULES.md`, L1 and L3): each entry that an acceptor receives to record, or recovers as recorded, is the one that leaders
 * choose and learners execute in its slot, earlier or later. `Agreement` ties those to the votes of a quorum.
 */
export const recordedChosen: Invariant = {
  name: 'RecordedChosen',
  overhears: ['acceptor'],
  recalls: ['acceptor'],
  watch: (report) => {
    const chosen = new Map<number, Entry>();
    /** The records of slots whose choice has not been traced yet. */
    const unchecked = new Map<number, readonly { readonly entry: Entry; readonly action: string }[]>();
    const onRecorded = (slot: number, entry: Entry, action: string): void => {
      const known = chosen.get(slot);
      if (known === undefined) unchecked.set(slot, [...(unchecked.get(slot) ?? []), { entry, action }]);
      else if (!sameValue(known, entry)) report(`${action} an entry as chosen in slot ${slot}, where another one is chosen`);
    };
    const onChosen = (slot: number, entry: Entry): void => {
      if (chosen.has(slot)) return;
      chosen.set(slot, entry);
      for (const record of unchecked.get(slot) ?? []) onRecorded(slot, record.entry, record.action);
      unchecked.delete(slot);
    };
    return {
      traces: ['choose', 'apply'],
      messageKinds: ['synod:resumeLearnerFeed'],
      traced: (_, traced) => {
        const event = traced as ConsensusEvent;
        if (event.event === 'apply') onChosen(event.slot, event.entry);
        else if (event.event === 'choose') for (const [i, entry] of event.entries.entries()) onChosen(event.first + i, entry);
      },
      received: ({ to, message }) => {
        for (const { first, entries } of (message as ResumeLearnerFeed).learned ?? [])
          for (const [i, entry] of entries.entries()) onRecorded(first + i, entry, `${to.node} recorded`);
      },
      recovered: ({ node, role }, recovered) => {
        if (role !== 'acceptor') return;
        for (const [slot, entry] of multiPaxosEvidence.began(recovered).learned ?? []) onRecorded(slot, entry, `${node} recovered`);
      },
    };
  },
};
