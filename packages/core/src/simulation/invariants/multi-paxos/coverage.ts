import type { Coverage, Observer, Operation } from '../../../consensus/simulation-observer-types.js';
import type { ApplyEvent, LeadEvent } from '../../../consensus/trace-events.js';
import { EntryType } from '../../../replication/log/entry.js';
import { eventCoverage } from '../ballots/event-coverage.js';

/** Leadership passes from one node to another. */
const leaderChange: Coverage = {
  name: 'leader change',
  watch: (seen) => {
    const leaders = new LeaderChangeDetector();
    return {
      traces: ['lead'],
      traced: (node) => {
        if (leaders.recordLeader(node)) seen();
      },
    };
  },
};

/** Coverage goal: the leader changes between the start and the completion of a read. */
const readDuringLeaderChange = (isRead: (operation: Operation) => boolean): Coverage => ({
  name: 'read during leader change',
  watch: (seen): Observer => {
    const leaders = new LeaderChangeDetector();
    /** By operation, the number of leader changes before it started. */
    const changesAtStart = new Map<string, number>();
    return {
      traces: ['lead'],
      traced: (node) => {
        leaders.recordLeader(node);
      },
      invoked: (operation) => {
        if (isRead(operation)) changesAtStart.set(operation.id, leaders.changes);
      },
      answered: ({ id, outcome }) => {
        const changes = changesAtStart.get(id);
        changesAtStart.delete(id);
        if (outcome === 'done' && changes !== undefined && changes < leaders.changes) seen();
      },
    };
  },
});

class LeaderChangeDetector {
  changes = 0;
  #last: string | undefined;

  /** Records that `node` became leader. Returns true if that is a leader change, because the previous leader was another node. */
  recordLeader(node: string): boolean {
    const changes = this.#last !== undefined && this.#last !== node;
    this.#last = node;
    if (changes) this.changes++;
    return changes;
  }
}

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
