import type { TraceEvent } from '../../../actor/effect.js';
import { ballotName, ballotNamed } from '../../../consensus/ballot.js';
import type { Applied, Invariant, Observer, Report, Restored } from '../../../consensus/simulation-observer-types.js';
import type { ApplyEvent, ConsensusEvent } from '../../../consensus/trace-events.js';
import { type Entry, EntryType, formatOf, GIVEN_UP_FORMAT } from '../../../replication/log/entry.js';
import { membershipAfter } from '../../../replication/log/member-entries.js';
import type { Membership } from '../../../replication/log/membership.js';
import type { SessionSummary } from '../../../replication/log/session-table.js';
import type { ReplicaMetadata } from '../../../replication/replica.js';
import { type AppliedState, after, INITIAL_STATE } from '../../../specification/multi-paxos/snapshot-specification.js';
import { NOOP_VALUE, type Value } from '../../../specification/multi-paxos/specification.js';

/**
 * SnapshotSound: a snapshot that a learner installs from another node, or restores at a start, matches the chosen log
 * (`../../../specification/multi-paxos/snapshot-specification.ts`). The check compares the latest leader to have an entry executed, the
 * members, the results cached for client sessions, and the number of commands in the state machine; the PrefixExec invariant checks which
 * commands these are. `sessions` is the max number of client sessions kept.
 */
export const snapshotSound = (sessions: number): Invariant => ({
  name: 'SnapshotSound',
  watch: (report) => new SnapshotSound(sessions, report),
});

/** A client session's batch of commands whose slot a learner has executed. `isExecuted` is false if the batch had no effect. */
interface Batch {
  readonly slot: number;
  readonly seq: number;
  readonly floor: number;
  readonly isExecuted: boolean;
}

class SnapshotSound implements Observer {
  readonly traces = ['apply', 'install', 'snapshotted'];
  /** The state that a snapshot must hold at each log position, excluding the state machine's commands. */
  readonly #expectedStates: AppliedState[] = [INITIAL_STATE];
  readonly #batches = new Map<number, Batch[]>();
  /** For each log position, the number of commands that have taken effect before it. */
  readonly #commands = [0];
  /** For each node, the number of commands that have taken effect in its state machine. */
  readonly #commandsByNode = new Map<string, number>();
  #membership: Membership | undefined;
  #format = 1;

  constructor(
    private readonly sessions: number,
    private readonly report: Report,
  ) {}

  booted(node: string): void {
    this.#commandsByNode.delete(node);
  }

  restored({ node, ops }: Restored): void {
    this.#commandsByNode.set(node, ops.length);
  }

  applied({ node, position }: Applied): void {
    this.#commandsByNode.set(node, position + 1);
  }

  traced(node: string, traced: TraceEvent): void {
    const event = traced as ConsensusEvent;
    if (event.event === 'apply') this.#execute(node, event);
    else if ((event.event === 'install' || event.event === 'snapshotted') && event.state !== undefined) {
      const problem = this.#snapshotProblem(event.next, event.state, this.#commandsByNode.get(node) ?? 0);
      if (problem !== undefined) this.report(`${node} resumes from a snapshot of everything below slot ${event.next}, ${problem}`);
    }
  }

  #execute(node: string, { slot, entry, late = false, refused = false, repeated }: ApplyEvent): void {
    if (slot !== this.#expectedStates.length - 1) return;
    this.#expectedStates.push(after(this.#expectedStates[slot] as AppliedState, late ? NOOP_VALUE : this.#valueOf(entry)));
    this.#commands.push(this.#commandsByNode.get(node) ?? 0);
    if (entry.type !== EntryType.Batch) return;
    const { session, seq, floor } = entry;
    this.#batches.getOrInsert(session, []).push({ slot, seq, floor, isExecuted: !late && !refused && !repeated });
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

  #snapshotProblem(next: number, { format, ballot = '', membership, sessions }: ReplicaMetadata, commands: number): string | undefined {
    const expected = this.#expectedStates[next];
    if (expected === undefined) return `but replicas have only executed the slots below slot ${this.#expectedStates.length - 1}`;
    if (commands !== this.#commands[next]) return `which has ${commands} commands, and not ${this.#commands[next]}`;
    const leader = ballotName(expected.leader);
    if (format >= GIVEN_UP_FORMAT && ballot !== leader)
      return `where the barrier of ${leader} counts, and not that of ${ballot || 'nobody'}`;
    const changes = membership === undefined ? 0 : membership.newest.version + membership.settled.era;
    if (changes !== expected.members) return `where the log has changed the members ${expected.members} times, and not ${changes} times`;
    const sessionsById = new Map(sessions.map((session) => [session.id, session]));
    for (const [id, batches] of this.#batches) {
      const problem = this.#sessionProblem(batches, next, sessionsById.get(id), sessions.length >= this.sessions);
      if (problem !== undefined) return `in which session ${id} ${problem}`;
    }
    return undefined;
  }

  /**
   * Describes how a client session in a snapshot differs from what the log below slot `next` implies, or returns undefined if it matches.
   * `isFull` is true if the session table is full, so that the session may have been evicted.
   */
  #sessionProblem(batches: readonly Batch[], next: number, session: SessionSummary | undefined, isFull: boolean): string | undefined {
    const below = batches.filter(({ slot }) => slot < next);
    const minFloor = below.reduce((highest, one) => Math.max(highest, one.floor), 1);
    const { floor, results: cachedResults }: Omit<SessionSummary, 'id'> = session ?? { floor: minFloor, results: [] };
    const results = below.filter(({ seq, isExecuted }) => isExecuted && seq >= floor).map(({ seq }) => seq);
    if (session === undefined) return results.length === 0 || isFull ? undefined : `is missing, and had results of ${results.join(', ')}`;
    // A session retains the results of batches from number `floor` on. Only a floor below the expected one is an error: if the state
    // machine threw on the next batch, that batch has already raised the floor, and will be executed again.
    if (floor < minFloor) return `has floor ${floor}, and not ${minFloor}`;
    const isSame = cachedResults.length === results.length && results.every((seq) => cachedResults.includes(seq));
    return isSame
      ? undefined
      : `has the results of ${cachedResults.join(', ') || 'nothing'}, and not of ${results.join(', ') || 'nothing'}`;
  }
}
