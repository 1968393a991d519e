import type { InstanceState } from './acceptor/instance-table.js';
import type { Command } from './command.js';
import type { Prefixes } from './instance-numbering.js';
import type { Choice } from './leader/recovery-value-picker.js';
import type { Accept } from './messages.js';

/** The events that EPaxos roles trace, for transcripts and for the invariants. */
export type EPaxosEvent =
  /** An acceptor starts, in a group with these members. */
  | { readonly event: 'start'; readonly members: readonly string[] }
  | { readonly event: 'promise'; readonly instance: number; readonly ballot: number }
  | ({ readonly event: 'vote'; readonly instance: number } & InstanceState)
  /** This node records the instance as decided. */
  | { readonly event: 'commit'; readonly instance: number; readonly command: Command; readonly dependencies: Prefixes }
  /** The owner commits an instance on the fast path. */
  | { readonly event: 'fast path'; readonly instance: number }
  /**
   * A leader takes the slow path: it starts the accept phase with the dependencies that the acceptors in `by` (member indexes) reported.
   */
  | ({ readonly event: 'slow path'; readonly by: readonly number[] } & Omit<Accept, 'kind'>)
  /**
   * A leader that recovers an instance has picked the value to propose. `voted` holds the ballot of each member's last vote, by member
   * index.
   */
  | ({
      readonly event: 'pick';
      readonly instance: number;
      readonly ballot: number;
      readonly voted: Readonly<Record<number, number>>;
    } & Choice)
  /** This node's leader proposes a command on behalf of another node, which forwarded it because it may not vote or is not a member. */
  | { readonly event: 'carry'; readonly command: Command }
  | { readonly event: 'execute'; readonly instance: number; readonly command: Command; readonly circle: number }
  /** A learner has installed another node's snapshot. */
  | { readonly event: 'install'; readonly executed: Prefixes };
