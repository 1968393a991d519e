import { ByteReader, ByteWriter, type CommandExecutor, fields } from '@synod/core/consensus';
import type { Prefixes } from '../instance-numbering.js';
import { prefixesField } from '../wire.js';
import type { CommandGraph } from './command-graph.js';

/** Codec for a snapshot's first chunk, which lists the executed instances: a prefix of each member's, plus those executed out of order. */
const headField = fields.structure<{ readonly executed: Prefixes; readonly beyond: readonly number[] }>({
  executed: prefixesField,
  beyond: fields.list(fields.index, 8),
});

/** Returns a snapshot of the current state, as a view that later commands do not affect. */
export const snapshotOf = (graph: CommandGraph, machine: Pick<CommandExecutor, 'snapshot'>): Iterable<Uint8Array> => {
  const head = new ByteWriter(headField.size(graph));
  headField.write(graph, head);
  return machine.snapshot(() => head.bytes);
};

/** Decodes the first chunk of a snapshot. Throws `MalformedError`. */
export const headOf = (chunk: Uint8Array) => headField.read(new ByteReader(chunk));

/** Replaces the state with that of a snapshot. Throws `MalformedError`. */
export const restore = (graph: CommandGraph, machine: CommandExecutor, snapshot: Iterable<Uint8Array>): void => {
  machine.restore(snapshot, (reader) => {
    const { executed, beyond } = headField.read(reader);
    graph.restore(executed, beyond);
  });
};
