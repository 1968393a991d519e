import type { Measures, Node } from '@synod/core';
import type { ClosedNodeStatus } from '@synod/core/internal';

/** The source of the live page's throughput and data size. A program that knows them better than its node supplies its own. */
export interface WorkloadFigures {
  /** A few words on what `completedCommands` counts. */
  readonly counted: string;
  /** Returns the number of commands of this node's callers that have completed since it started, by group. */
  readonly completedCommands: (measures: Measures) => Readonly<Record<string, number>>;
  /** Called a few seconds before `dataBytes`. */
  readonly measureData?: (node: Pick<Node, 'measureData'>) => void;
  /** Returns the size of this node's replicas, or undefined if it is unknown. */
  readonly dataBytes: (status: ClosedNodeStatus) => number | undefined;
}

export const sumsOf = ({ counts }: Pick<Measures, 'counts'>, wanted: string): readonly [string, number][] =>
  counts.filter(({ name, plugin }) => name === wanted && plugin === undefined).map(({ group = '', value }) => [group, value]);

export const NODE_FIGURES: WorkloadFigures = {
  counted: 'replicated commands, without reads',
  completedCommands: (measures) => Object.fromEntries(sumsOf(measures, 'commands.done')),
  measureData: (node) => node.measureData(),
  dataBytes: (status) => {
    const sizes = Object.values(status.groups)
      .map((group) => group['synod:dataBytes'])
      .filter((bytes) => bytes !== undefined);
    return sizes.length > 0 && sizes.every((bytes) => bytes !== null) ? sizes.reduce((sum, bytes) => sum + bytes) : undefined;
  },
};
