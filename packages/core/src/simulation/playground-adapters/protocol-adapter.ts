import type { Observable } from 'rxjs';
import type { TracedEvent } from '../../actor/tracer.js';
import type { Node } from '../../api/node.js';
import type { Quorums } from '../../consensus/quorum.js';
import type { Invariant } from '../../consensus/simulation-observer-types.js';
import type { Phrasebook } from '../../tracing/message-templates.js';
import type { Group } from '../../wiring/group.js';
import type { Topology } from '../../wiring/topology.js';

/** What the playground displays for a trace event: a log slot or a key, and the string that it is to hold. */
export interface Cell {
  readonly at: string;
  readonly text: string;
  /** A short annotation that the playground shows with this slot or key, such as the dependencies of its command. */
  readonly note?: string;
}

/** Defines how the playground interprets a protocol's trace events. */
export interface Reading {
  readonly phrasebook: Phrasebook;
  cellsIn(event: TracedEvent): readonly Cell[];
  /**
   * Translates a protocol-specific trace event into events that the playground understands: the standard ones of
   * `consensus/trace-events.ts`, or the ones in `OwnStep`. `cellsIn` is then called with the translated events.
   */
  readonly stepsIn?: (event: TracedEvent) => readonly TracedEvent[];
}

/**
 * Steps that only some protocols have:
 * - `vote alone`: a node votes in a cell that has its own ballots, so the vote implies no promise for other cells;
 * - `speculate`: a node executes a command that is not yet chosen;
 * - `take back`: a node rolls back such an execution.
 */
export type OwnStep = 'vote alone' | 'speculate' | 'take back';

/** A protocol group prepared for the playground, with the function through which users propose short strings to it. */
export interface Staged {
  readonly group: Group<unknown>;
  /** Proposes `text` through `node`, and emits the message shown to the caller. */
  propose(node: Node, text: string): Observable<string>;
}

/**
 * Playground adapter: everything that the playground needs to run and display a real protocol. The protocol's roles trace the steps of
 * `consensus/trace-events.ts`, or steps with the same names and fields.
 */
export interface ProtocolAdapter extends Reading {
  /** The protocol's identifier in URLs, which must not change. */
  readonly name: string;
  readonly title: string;
  /** The protocol's position in the playground's list of protocols, which is in suggested learning order. If absent, it is listed last. */
  readonly place?: number;
  /**
   * Returns the placeholder that transcripts print for the proposed string `text`, so that the playground can replace it with the string
   * itself. Needed only if the protocol's message templates (`phrasebook`) cannot decode the string.
   */
  readonly called?: (text: string) => string;
  /**
   * The singular noun that the playground displays for a place that holds one value in this protocol, such as a log slot or a key.
   * `cellsIn` returns these places.
   */
  readonly cell: string;
  /** True if the group supports membership changes while it runs. */
  readonly changesMembers?: boolean;
  /** Creates the group. `rule` overrides the protocol's default quorums. */
  stage(rule?: Quorums): Staged;
  /**
   * Returns how the playground should interpret this protocol's trace events in a cluster of `nodes`. Present only if that depends on which
   * nodes there are.
   */
  readonly among?: (nodes: readonly string[]) => Reading;
  /** The status label of a node that is not leading. Default: `follows`. */
  readonly idle?: string;
  /** The status label of a node that has gathered the promises for its ballot. Default: `leads`. */
  readonly leads?: string;
  /** Returns the quorums for a cluster of `nodes` nodes. Present only if the quorums are not configurable. */
  readonly fixedQuorums?: (nodes: number) => FixedQuorums;
  /** Returns the invariants that must always hold under these quorums. */
  invariants(topology: Topology, rule?: Quorums): readonly Invariant[];
}

/**
 * The quorum sizes of a protocol whose quorums are not configurable. `votes` votes choose a value that a leader proposed; `fast` votes
 * choose one in a fast round (step -1), before the leader proposes anything.
 */
export interface FixedQuorums {
  readonly votes: number;
  readonly fast: number;
  /** A human-readable description of the quorums. */
  readonly told: string;
}
