import { fields, type LoggedEntry } from '@synod/core/consensus';
import { digestBytes, extendDigest } from '@synod/core/internal';

/** A log entry: one batch of calls from a proposer. */
export interface Command extends LoggedEntry {
  /** The id of the node whose proposer submitted this command, and to which acceptors send the results. */
  readonly origin: string;
}

/**
 * The command that upgrades a state machine defined with `replicated` or `state` to data format 8 or 12. All acceptors propose
 * it with the same id, so their logs have the same hash. Earlier releases cannot decode its type, so they never execute the commands after
 * it.
 */
export const UPGRADE: Command = { type: 'upgrade', incarnation: 0, number: 0, floor: 0, since: 0, origin: '', time: 0, payloads: [] };

/** Returns the upgrade with these `upgradePayloads`. Logs with different formats or initial states get different hashes. */
export const upgradeFrom = (payloads: readonly Uint8Array[]): Command => ({
  ...UPGRADE,
  number: payloads.reduce((digest, chunk) => extendDigest(digest, digestBytes(chunk)), 0) >>> 0,
  payloads,
});

export const commandField = fields.structure<Command>({
  type: fields.oneOf('command', 'query', 'upgrade'),
  incarnation: fields.index,
  number: fields.index,
  floor: fields.index,
  since: fields.index,
  origin: fields.ascii,
  time: fields.index,
  payloads: fields.list(fields.blob, 4),
});
export const commandsField = fields.list(commandField, 46);

/** Returns a command's unique id in the log, which consists of its proposer's incarnation and its number. */
export const nameOf = ({ incarnation, number }: Pick<Command, 'incarnation' | 'number'>): string => `${incarnation}:${number}`;

/** Returns the command with copied payloads. Decoded payloads are views of their frame, and would keep all of it in memory. */
export const withCopiedPayloads = (command: Command): Command => ({
  ...command,
  payloads: command.payloads.map((payload) => payload.slice()),
});

/** Estimates the encoded size of a command in bytes. */
export const sizeOf = ({ payloads }: Command): number => payloads.reduce((size, { length }) => size + 4 + length, 64);
