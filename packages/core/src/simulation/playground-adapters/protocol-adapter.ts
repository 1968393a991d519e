import type { Observable } from 'rxjs';
import type { TracedEvent } from '../../actor/tracer.js';
import type { Invariant } from '../../consensus/observer.js';
import type { Quorums } from '../../consensus/quorum.js';
import type { Node } from '../../node/node.js';
import type { Phrasebook } from '../../tracing/phrases.js';
import type { Group } from '../../wiring/group.js';
import type { Topology } from '../../wiring/topology.js';

/** The subject of an event: a log slot or a key, and the string that it is to hold. */
export interface Cell {
  readonly at: string;
  readonly text: string;
  /** A short annotation shown with the cell, such as its dependencies. */
  readonly note?: string;
}

/** Defines how the playground interprets a protocol's trace events. */
export interface Reading {
  readonly phrasebook: Phrasebook;
  cellsIn(event: TracedEvent): readonly Cell[];
  /**
   * Translates an event into the standard steps of `consensus/trace-events.ts` or into `OwnStep` steps, for roles that trace other steps.
   * `cellsIn` is then called with the translated events.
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

/** A group as the playground runs it, to which users propose short strings. */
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
  /** Sort order in the list of protocols: lower numbers should be learned first. If absent, the protocol is listed last. */
  readonly place?: number;
  /** Returns the phrasebook's label for a proposed string, if the phrasebook cannot decode it. */
  readonly called?: (text: string) => string;
  /** The singular noun for the cells that `cellsIn` returns. */
  readonly cell: string;
  /** True if the group supports membership changes while it runs. */
  readonly changesMembers?: boolean;
  /** Creates the group. `rule` overrides the protocol's default quorums. */
  stage(rule?: Quorums): Staged;
  /** Returns the `Reading` for a given set of nodes, if the interpretation of events depends on them. */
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
 * The number of votes that choose a value: `votes` for a proposal of a ballot's leader, and `fast` for votes cast before the leader
 * proposes anything (step -1).
 */
export interface FixedQuorums {
  readonly votes: number;
  readonly fast: number;
  /** A human-readable description of the quorums. */
  readonly told: string;
}
