import type { Invariant } from '../../../consensus/observer.js';
import type { RecordEvent } from '../../../consensus/trace-events.js';
import { type ChangingMembers, following, MembersInLog } from '../ballots/changing-members.js';

/**
 * NewestOnRecord: once an acceptor has a machine's generation on record, it never goes back to that of an earlier machine with the same
 * name, unless the log has added that one again. Otherwise a stale copy of the newer data would be accepted as current.
 */
export const newestOnRecord = (changes: ChangingMembers): Invariant => ({
  name: 'NewestOnRecord',
  recalls: ['acceptor'],
  watch: (report) => {
    const members = new MembersInLog(changes);
    /** The generations that each node has had, in order. */
    const machines = new Map<string, string[]>();
    /** By acceptor and node, the index of the generation on record. */
    const records = new Map<string, number>();
    return following(members, {
      traces: ['record'],
      recovered: ({ node }, _role, generation) => {
        const all = machines.get(node) ?? [];
        machines.set(node, all);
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
    });
  },
});
