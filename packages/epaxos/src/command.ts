import { fields } from '@synod/core/consensus';
import { EVERYTHING } from './keys.js';

/** What is decided for an instance: the commands, or the queries, that a node was given together. */
export interface Command {
  readonly type: (typeof TYPES)[number];
  /** What it touches: the classes of its keys. */
  readonly classes: readonly number[];
  /** The life of the leader that it comes from, and the number of its first call there; the others follow. */
  readonly life: number;
  readonly call: number;
  /** ms since the epoch, by the clock of that leader. */
  readonly time: number;
  /** Each command or query, encoded. */
  readonly payloads: readonly Uint8Array[];
}

/**
 * Queries change nothing, and are answered by the node that leads them. `read`: queries that touch one key each, and so need no instance;
 * several may touch several. `upgrade`: see `UPGRADE`. The order is the wire format.
 */
const TYPES = ['no-op', 'command', 'query', 'read', 'upgrade'] as const;

export const NO_OP: Command = { type: 'no-op', classes: [], life: 0, call: 0, time: 0, payloads: [] };

/**
 * Switches a replicated value to format 8. It interferes with everything, so all replicas switch between the same commands. Earlier releases
 * cannot decode its type, so they never execute what follows it.
 */
export const UPGRADE: Command = { ...NO_OP, type: 'upgrade', classes: [EVERYTHING] };

/** The type that decides what a command interferes with. */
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

/** Whether both are the same, from the same calls. */
export const sameCommand = (a: Command, b: Command): boolean => a.type === b.type && a.life === b.life && a.call === b.call;

/** With payloads of its own: what came in a frame are views of it, and would keep all of it in memory. */
export const kept = (command: Command): Command => ({ ...command, payloads: command.payloads.map((payload) => payload.slice()) });

export const sizeOfPayloads = ({ payloads }: Command): number => payloads.reduce((size, { length }) => size + length, 0);
