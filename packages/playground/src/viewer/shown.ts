import type { Roles } from '../history/in-circle.js';
import type { NodeView } from '../history/picture.js';
import type { Recording } from '../history/recording.js';
import type { LinkState } from '../page/links.js';
import type { Majority } from '../page/majorities.js';
import type { Values } from '../page/values.js';

export type Lines = readonly { readonly at: number; readonly text: string }[];

/** A recording prepared for the viewer, from any source: a simulation, the flight recorders of real nodes, or the live page. */
export interface Shown {
  readonly recording: Recording;
  /** The earliest time that can be shown, in ms of the recording. */
  readonly from: number;
  /** Only for real nodes: the wall-clock time at time 0, in ms since the epoch. */
  readonly begun?: number | undefined;
  readonly cluster: Roles;
  /** The full transcript. Each line starts with its time in ms. */
  readonly lines: Lines;
  /** The subset of `lines` that is shown by default, if not all. */
  readonly story?: Lines;
  /** The label that describes the lines outside `story`, for the checkbox that shows them. */
  readonly besides?: string;
  /** Returns the link directions that are faulty at a time, keyed by `linkKey`. */
  readonly linksAt: (time: number) => ReadonlyMap<string, LinkState>;
  /** Reduces the node views for drawing, if not all their cells fit on the cards. */
  readonly drawn?: (nodes: readonly NodeView[], time: number) => readonly NodeView[];
  /**
   * If the violation is about one slot, returns the quorum that chose a value in it, the quorum that has since promised a higher ballot,
   * and their intersection.
   */
  readonly proofIn?: (nodes: readonly NodeView[]) => { readonly majorities: readonly Majority[]; readonly shared: readonly string[] };
  readonly values?: Values | undefined;
  /** The nodes and cells to highlight. */
  readonly about?: { readonly nodes: ReadonlySet<string>; readonly cells: ReadonlySet<string> };
}
