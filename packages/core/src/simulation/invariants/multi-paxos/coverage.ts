import type { Coverage, Observer, Operation } from '../../../consensus/simulation-observer-types.js';
import type { ApplyEvent, LeadEvent } from '../../../consensus/trace-events.js';
import { EntryType } from '../../../replication/log/entry.js';
import { eventCoverage } from '../ballots/event-coverage.js';

/** Leadership passes from one node to another. */
const leaderChange: Coverage = {
  name: 'leader change',
  watch: (seen) => {
    let last: string | undefined;
    return {
      traces: ['lead'],
      traced: (node) => {
        if (last !== undefined && last !== node) seen();
        last = node;
      },
    };
  },
};

/** Coverage goal: the leader changes between the start and the completion of a read. */
const readDuringLeaderChange = (isRead: (operation: Operation) => boolean): Coverage => ({
  name: 'read during leader change',
  watch: (seen): Observer => {
    let leaderChanges = 0;
    /** By operation, the number of leader changes before it started. */
    const changesAtStart = new Map<string, number>();
    return {
      ...leaderChange.watch(() => leaderChanges++),
      invoked: (operation) => {
        if (isRead(operation)) changesAtStart.set(operation.id, leaderChanges);
      },
      answered: ({ id, outcome }) => {
        const changes = changesAtStart.get(id);
        changesAtStart.delete(id);
        if (outcome === 'done' && changes !== undefined && changes < leaderChanges) seen();
      },
    };
  },
});

export interface CoverageOptions {
  /** Identifies the workload's read-only operations. By default there are none. */
  readonly isRead?: (operation: Operation) => boolean;
}

/** Returns the coverage goals of Multi-Paxos: situations that its simulated histories should contain. */
export const multiPaxosCoverage = ({ isRead = () => false }: CoverageOptions = {}): readonly Coverage[] => [
  leaderChange,
  eventCoverage('preempted phase 1', 'preempted'),
  eventCoverage<LeadEvent>('value adopted from phase 1', 'lead', ({ adopted }) => adopted > 0),
  eventCoverage<LeadEvent>('gap fill', 'lead', ({ gaps }) => gaps > 0),
  eventCoverage('group goes to rest', 'rest'),
  eventCoverage('group wakes', 'wake'),
  eventCoverage('snapshot install', 'install'),
  eventCoverage<ApplyEvent>('session retry executed once', 'apply', ({ repeated }) => repeated),
  eventCoverage<ApplyEvent>(
    'command too late to take effect',
    'apply',
    ({ entry, late }) => late === true && entry.type === EntryType.Batch,
  ),
  eventCoverage('session evicted', 'evicted'),
  readDuringLeaderChange(isRead),
];
