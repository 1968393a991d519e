import type { RecordEvent } from '../../../consensus/trace-events.js';
import { membershipInvariant } from '../ballots/membership-tracker.js';

/**
 * NewestOnRecord: an acceptor that has recorded the ID of a node's data directory (generation) never goes back to the ID of an earlier
 * directory, unless a membership change adds that one again. Otherwise it would accept a stale copy of the newer data as current.
 */
export const newestOnRecord = membershipInvariant({ name: 'NewestOnRecord', recalls: ['acceptor'] }, (members, report) => {
  /** The generations (data directory IDs) that each node has had, oldest first. */
  const machines = new Map<string, string[]>();
  /**
   * For each pair of acceptor and node, the data directory ID that the acceptor has recorded for the node, as an index into the node's
   * list of IDs in `machines`.
   */
  const records = new Map<string, number>();
  return {
    traces: ['record'],
    recovered: ({ node }, _role, generation) => {
      const all = machines.getOrInsert(node, []);
      if (generation !== undefined && !all.includes(generation)) all.push(generation);
    },
    wiped: (node) => {
      for (const key of records.keys()) if (key.startsWith(`${node} `)) records.delete(key);
    },
    traced: (node, traced) => {
      const { of, generation } = traced as RecordEvent;
      const key = `${node} ${of}`;
      const machine = machines.get(of)?.indexOf(generation) ?? 0;
      const before = records.get(key) ?? 0;
      if (machine < before && !members.lists(members.newest, 'acceptor', of, generation))
        report(`${node} treats machine ${machine + 1} with the name ${of} as a member, after machine ${before + 1}`);
      records.set(key, machine);
    },
  };
});
