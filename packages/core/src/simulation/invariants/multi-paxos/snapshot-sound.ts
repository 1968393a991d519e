import type { TraceEvent } from '../../../actor/effect.js';
import { ballotName, ballotNamed } from '../../../consensus/ballot.js';
import type { Applied, Invariant, Observer, Report, Restored } from '../../../consensus/observer.js';
import type { ApplyEvent, ConsensusEvent } from '../../../consensus/trace-events.js';
import { type Entry, EntryType, formatOf, GIVEN_UP_FORMAT } from '../../../replication/log/entry.js';
import { membershipAfter } from '../../../replication/log/member-entries.js';
import type { Membership } from '../../../replication/log/membership.js';
import type { SessionSummary } from '../../../replication/log/sessions.js';
import type { ReplicaMetadata } from '../../../replication/replica.js';
import { type AppliedState, after, INITIAL_STATE } from '../../../specification/multi-paxos/snapshot-specification.js';
import { NOOP_VALUE, type Value } from '../../../specification/multi-paxos/specification.js';

/**
 * SnapshotSound: a snapshot that a learner installs from another node, or restores at a start, matches the chosen log
 * (`../../../specification/multi-paxos/snapshot-specification.ts`) in the active barrier, the members, the sessions' results, and the number of commands in
 * the state machine. PrefixExec checks which commands these are. `sessions` is the max number of sessions kept.
 */
export const snapshotSound = (sessions: number): Invariant => ({
  name: 'SnapshotSound',
  watch: (report) => new SnapshotSound(sessions, report),
});

/** A batch that was executed, or found to have no effect. */
interface Batch {
  readonly slot: number;
  readonly seq: number;
  readonly floor: number;
  readonly isExecuted: boolean;
}

class SnapshotSound implements Observer {
  readonly traces = ['apply', 'install', 'snapshotted'];
  /** The expected state at each log position, apart from the commands. */
  readonly #led: AppliedState[] = [INITIAL_STATE];
  readonly #batches = new Map<number, Batch[]>();
  /** The number of commands that have taken effect: at each log position (`#commands`), and in each node's state machine (`#present`). */
  readonly #commands = [0];
  readonly #present = new Map<string, number>();
  #membership: Membership | undefined;
  #format = 1;

  constructor(
    private readonly sessions: number,
    private readonly report: Report,
  ) {}

  booted(node: string): void {
    this.#present.delete(node);
  }

  restored({ node, ops }: Restored): void {
    this.#present.set(node, ops.length);
  }

  applied({ node, position }: Applied): void {
    this.#present.set(node, position + 1);
  }

  traced(node: string, traced: TraceEvent): void {
    const event = traced as ConsensusEvent;
    if (event.event === 'apply') this.#execute(node, event);
    else if ((event.event === 'install' || event.event === 'snapshotted') && event.state !== undefined) {
      const wrong = this.#wrongWith(event.next, event.state, this.#present.get(node) ?? 0);
      if (wrong !== undefined) this.report(`${node} resumes from a snapshot of everything below slot ${event.next}, ${wrong}`);
    }
  }

  #execute(node: string, { slot, entry, late = false, refused = false, repeated }: ApplyEvent): void {
    if (slot !== this.#led.length - 1) return;
    this.#led.push(after(this.#led[slot] as AppliedState, late ? NOOP_VALUE : this.#valueOf(entry)));
    this.#commands.push(this.#present.get(node) ?? 0);
    if (entry.type !== EntryType.Batch) return;
    const { session, seq, floor } = entry;
    const batches = this.#batches.get(session) ?? [];
    this.#batches.set(session, batches);
    batches.push({ slot, seq, floor, isExecuted: !late && !refused && !repeated });
  }

  #valueOf(entry: Entry): Value {
    this.#format = Math.max(this.#format, formatOf(entry) ?? 1);
    if (entry.type === EntryType.Barrier && this.#format >= GIVEN_UP_FORMAT)
      return { id: '', is: 'barrier', first: ballotNamed(entry.firstBallot ?? '') };
    const membership = membershipAfter(entry, this.#membership);
    if (membership === undefined) return NOOP_VALUE;
    this.#membership = membership;
    return { id: '', is: 'members' };
  }

  #wrongWith(next: number, { format, ballot = '', membership, sessions }: ReplicaMetadata, commands: number): string | undefined {
    const led = this.#led[next];
    if (led === undefined) return `but replicas have only executed the slots below slot ${this.#led.length - 1}`;
    if (commands !== this.#commands[next]) return `which has ${commands} commands, and not ${this.#commands[next]}`;
    const leader = ballotName(led.leader);
    if (format >= GIVEN_UP_FORMAT && ballot !== leader)
      return `where the barrier of ${leader} counts, and not that of ${ballot || 'nobody'}`;
    const changes = membership === undefined ? 0 : membership.newest.version + membership.settled.era;
    if (changes !== led.members) return `where the log has changed the members ${led.members} times, and not ${changes} times`;
    const kept = new Map(sessions.map((session) => [session.id, session]));
    for (const [id, batches] of this.#batches) {
      const wrong = this.#wrongIn(batches, next, kept.get(id), sessions.length >= this.sessions);
      if (wrong !== undefined) return `in which session ${id} ${wrong}`;
    }
    return undefined;
  }

  /** Returns the problem with a session in a snapshot, if any. `isFull` is true if sessions may have been evicted. */
  #wrongIn(batches: readonly Batch[], next: number, kept: SessionSummary | undefined, isFull: boolean): string | undefined {
    const below = batches.filter(({ slot }) => slot < next);
    const least = below.reduce((highest, one) => Math.max(highest, one.floor), 1);
    const { floor, results: known }: Omit<SessionSummary, 'id'> = kept ?? { floor: least, results: [] };
    const results = below.filter(({ seq, isExecuted }) => isExecuted && seq >= floor).map(({ seq }) => seq);
    if (kept === undefined) return results.length === 0 || isFull ? undefined : `is missing, and had results of ${results.join(', ')}`;
    // A higher floor is allowed: if the state machine threw on the next batch, that batch was already admitted, and will be executed again.
    if (floor < least) return `has floor ${floor}, and not ${least}`;
    const isSame = known.length === results.length && results.every((seq) => known.includes(seq));
    return isSame ? undefined : `has the results of ${known.join(', ') || 'nothing'}, and not of ${results.join(', ') || 'nothing'}`;
  }
}
