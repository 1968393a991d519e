import type { NodeStatus } from '@synod/core';
import type { ClosedGroupStatus } from '@synod/core/internal';

/** The marker that identifies a trace, in the `kind` field of its header. */
export const KIND = 'synod trace';
/** The version of the trace format. The playground reads this version and older ones. */
export const VERSION = 1;

/**
 * The header of a node's trace: its first line. Each further line is a `TracedEvent` as JSON, in which `node` may be missing. A payload is
 * written as `{ bytes }`, its length, or as `{ bytes, base64 }`. A file may hold several traces, from one node or many.
 */
export interface TraceHeader {
  readonly kind: typeof KIND;
  readonly version: number;
  readonly node: string;
  readonly cluster?: string;
  /** The Synod version. */
  readonly synod?: string;
  /**
   * When the node started recording, in ms since the epoch. It changes with each restart, so it identifies one run of the node's process.
   */
  readonly life: number;
  /** The incident that caused the trace to be written; undefined if it was requested. */
  readonly why?: string;
  readonly state: NodeStatus['state'];
  /** When the trace ends: `at` on the events' clock, in ms, and `time` on the wall clock, in ms since the epoch. */
  readonly clock: { readonly at: number; readonly time: number };
  /** The cluster's voting members, if a group has fixed members, which its status does not list. */
  readonly voters?: readonly string[];
  readonly groups: Readonly<Record<string, ClosedGroupStatus>>;
}

/** A node event in human-readable form, stored among the events of a trace. */
export interface NodeTextEvent {
  readonly event: 'says';
  /** The name of the original event, as emitted by `node.events$`. */
  readonly of: string;
  /** For a transport event, the status of the connection to the node `other`. */
  readonly status?: string;
  readonly other?: string;
  readonly text: string;
}
