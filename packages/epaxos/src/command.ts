import { fields } from '@synod/core/consensus';
import { WILDCARD_CLASS } from './keys.js';

/** The value decided for an instance: a batch of commands, or of queries, that one node received together. */
export interface Command {
  readonly type: (typeof TYPES)[number];
  /** The key classes that the batch touches. */
  readonly classes: readonly number[];
  /** The incarnation of the originating leader. `call` is the number of the batch's first call there; the others follow consecutively. */
  readonly life: number;
  readonly call: number;
  /** The originating leader's wall clock time, in ms since the epoch. */
  readonly time: number;
  /** The encoded commands or queries. */
  readonly payloads: readonly Uint8Array[];
}

/**
 * The batch types. Their order is part of the wire format. Queries change nothing, and are answered by the node that leads them. A `read`
 * holds queries that touch one key each, not necessarily the same one, and so needs no instance. For `upgrade`, see `UPGRADE`.
 */
const TYPES = ['no-op', 'command', 'query', 'read', 'upgrade'] as const;

export const NO_OP: Command = { type: 'no-op', classes: [], life: 0, call: 0, time: 0, payloads: [] };

/**
 * Switches a replicated value to format 8. It interferes with everything, so all replicas switch between the same commands. Earlier releases
 * cannot decode its type, so they never execute what follows it.
 */
export const UPGRADE: Command = { ...NO_OP, type: 'upgrade', classes: [WILDCARD_CLASS] };

/** Returns the access type that determines which commands a command interferes with. */
export const accessOf = (type: Command['type']): Exclude<Command['type'], 'upgrade'> => (type === 'upgrade' ? 'command' : type);

export const classesField = fields.list(fields.u32, 4);

export const commandField = fields.structure<Command>({
  type: fields.oneOf(...TYPES),
  classes: classesField,
  life: fields.index,
  call: fields.index,
  time: fields.index,
  payloads: fields.list(fields.blob, 4),
});

/** Returns true if both commands have the same type and come from the same calls. */
export const sameCommand = (a: Command, b: Command): boolean => a.type === b.type && a.life === b.life && a.call === b.call;

/** Returns the command with copied payloads. Decoded payloads are views into their frame, and would keep the whole frame in memory. */
export const withCopiedPayloads = (command: Command): Command => ({
  ...command,
  payloads: command.payloads.map((payload) => payload.slice()),
});

export const sizeOfPayloads = ({ payloads }: Command): number => payloads.reduce((size, { length }) => size + length, 0);
