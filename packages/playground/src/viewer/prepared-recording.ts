import type { Roles } from '../history/circle-layout.js';
import type { NodeView } from '../history/node-view-builder.js';
import type { Recording } from '../history/recording.js';
import type { LinkState } from '../page/link-state.js';
import type { Majority } from '../page/majorities.js';
import type { ValueColors } from '../page/value-colors.js';

export type Lines = readonly {
  /** The time at which the recording shows the event's effects. */
  readonly at: number;
  /** The time of the event itself, by which the lines are sorted. Default: `at`. */
  readonly occurredAt?: number;
  readonly text: string;
}[];

/** A recording prepared for the viewer, from any source: a simulation, the flight recorders of real nodes, or the live page. */
export interface PreparedRecording {
  readonly recording: Recording;
  /** The earliest time that the viewer can show, in ms on the recording's timeline. */
  readonly from: number;
  /** The wall-clock time, in ms since the epoch, that corresponds to time 0 of the recording. Set only for recordings of real nodes. */
  readonly begun?: number | undefined;
  readonly cluster: Roles;
  /** The name of the recorded protocol, if it is known. */
  readonly protocol?: string;
  /** The full transcript. Each line starts with its time in ms. */
  readonly lines: Lines;
  /** The transcript lines that are shown by default. If absent, all lines are shown. */
  readonly story?: Lines;
  /** The label of the checkbox that expands the transcript from its default lines (`story`) to all lines. */
  readonly besides?: string;
  /** Returns the link directions that are faulty at a time, keyed by `linkKey`. */
  readonly linksAt: (time: number) => ReadonlyMap<string, LinkState>;
  /** Trims the node views for the diagram, if a node has more slots or keys than fit on its card. */
  readonly drawn?: (nodes: readonly NodeView[], time: number) => readonly NodeView[];
  /**
   * If the violation is about one slot, returns the quorum that chose a value in it, the quorum that has since promised a higher ballot,
   * and their intersection.
   */
  readonly proofIn?: (nodes: readonly NodeView[]) => { readonly majorities: readonly Majority[]; readonly shared: readonly string[] };
  readonly values?: ValueColors | undefined;
  /** The nodes, and the slots or keys (`cells`), to highlight in the diagram, such as those that an invariant violation mentions. */
  readonly about?: { readonly nodes: ReadonlySet<string>; readonly cells: ReadonlySet<string> };
}
