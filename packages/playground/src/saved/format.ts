import type { CellView } from '../history/cell-view.js';
import type { NodeView } from '../history/node-view-builder.js';
import type { DisplayUpdates, FlightView } from '../history/trace-reader.js';

/** The marker that identifies a recording file, in its `kind` field. */
export const KIND = 'synod recording';
/** The version of the recording format. The playground reads this version and older ones. */
export const VERSION = 1;

/**
 * The protocols whose traces can be checked against the Paxos invariants: they emit the standard per-slot events, such as proposals and
 * votes, of `consensus/trace-events.ts`.
 */
export const CHECKED_PROTOCOLS = ['multi-paxos', 'fast-paxos', 'synod'];

/** A delta in a saved recording: the fields of a node's displayed state that changed at time `at`. */
export interface ViewChange extends Partial<Omit<NodeView, 'cells'>> {
  readonly at: number;
  readonly node: string;
  /** The node's state for each slot or key that is new or has changed. */
  readonly cells?: readonly CellView[];
  /** The names of the slots or keys that were removed from the node's view. */
  readonly gone?: readonly string[];
}

export interface SavedFlight extends Omit<FlightView, 'id' | 'kind'> {
  readonly lost?: { readonly at: number; readonly why: string };
}

/** A fault event: a change of one link direction, or the start or end of a fault in the simulated world. */
export type FaultEvent = { readonly at: number } & (
  | { readonly what: 'cut' | 'mend' | 'worsen' | 'ease'; readonly from: string; readonly to: string }
  | { readonly what: 'begins' | 'ends'; readonly fault: string; readonly number: number }
);

/**
 * The file format of a recorded history. It stores only descriptions and views, so that the playground can display protocols that it does
 * not know. Times are in ms since the history started.
 */
export interface SavedRecording {
  readonly kind: typeof KIND;
  readonly version: number;
  readonly protocol: string;
  readonly nodes: readonly string[];
  /** The protocol roles that each node runs, such as `acceptor`, by node name. */
  readonly roles: Readonly<Record<string, readonly string[]>>;
  readonly seed: number;
  /** The wall-clock time at the start of the recording, in ms since the epoch. Set only for recordings of real nodes. */
  readonly begun?: number;
  /** Further remarks about a recording of real nodes, such as the outages that they reported. */
  readonly findings?: readonly string[];
  /** The invariant violation, or the reason why the outcome is unknown; undefined if the run passed. */
  readonly violation?: string;
  /**
   * The time in ms at which the saved part of the run starts. If it is not 0, earlier events were dropped, and the first entries of `views`
   * give the nodes' state at this time.
   */
  readonly from: number;
  readonly to: number;
  readonly views: readonly ViewChange[];
  readonly flights: readonly SavedFlight[];
  readonly lines: DisplayUpdates['lines'];
  /** The membership changes, if there were any. */
  readonly members: DisplayUpdates['members'];
  readonly troubles: readonly FaultEvent[];
}
