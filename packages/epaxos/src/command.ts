import { fields } from '@synod/core/consensus';
import { WILDCARD_CLASS } from './conflict-keys.js';

/** The value decided for an instance: a batch of commands, or of queries, that one node received together. */
export interface Command {
  readonly type: (typeof TYPES)[number];
  /** The keys that the batch touches, hashed into buckets (key classes). They determine which batches interfere. */
  readonly classes: readonly number[];
  /** Identifies the run (incarnation) of the leader that created the batch. */
  readonly incarnation: number;
  /** The number that the leader gave to the batch's first call. The other calls follow consecutively. */
  readonly call: number;
  /** The originating leader's wall clock time, in ms since the epoch. */
  readonly time: number;
  /** The encoded commands or queries. */
  readonly payloads: readonly Uint8Array[];
}

/**
 * The kinds of batch; their order is part of the wire format. A `query` changes nothing, but is ordered in an instance and answered by the
 * node that proposed it. A `read` holds single-key queries, and is served from a quorum without an instance. An `upgrade` switches the data
 * format (`UPGRADE`).
 */
const TYPES = ['no-op', 'command', 'query', 'read', 'upgrade'] as const;

export const NO_OP: Command = { type: 'no-op', classes: [], incarnation: 0, call: 0, time: 0, payloads: [] };

/**
 * The command that upgrades a state machine defined with `replicated` or `state` to data format 8 or 12. It interferes with everything, so all
 * replicas switch between the same commands. Earlier releases cannot decode its type, so they never execute what follows it.
 */
export const UPGRADE: Command = { ...NO_OP, type: 'upgrade', classes: [WILDCARD_CLASS] };

/**
 * Returns the type that a batch counts as when conflicts are computed: an `upgrade` counts as a `command`, and other types are unchanged.
 */
export const accessOf = (type: Command['type']): Exclude<Command['type'], 'upgrade'> => (type === 'upgrade' ? 'command' : type);

export const classesField = fields.list(fields.u32, 4);

export const commandField = fields.structure<Command>({
  type: fields.oneOf(...TYPES),
  classes: classesField,
  incarnation: fields.index,
  call: fields.index,
  time: fields.index,
  payloads: fields.list(fields.blob, 4),
});

/** Returns true if both are the same batch of client calls: they have the same type, originating process run and first call number. */
export const sameCommand = (a: Command, b: Command): boolean => a.type === b.type && a.incarnation === b.incarnation && a.call === b.call;

/** Returns the command with copied payloads. Decoded payloads are views into their frame, and would keep the whole frame in memory. */
export const withCopiedPayloads = (command: Command): Command => ({
  ...command,
  payloads: command.payloads.map((payload) => payload.slice()),
});

export const sizeOfPayloads = ({ payloads }: Command): number => payloads.reduce((size, { length }) => size + length, 0);
