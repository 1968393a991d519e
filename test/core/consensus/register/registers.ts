import { group, type Quorums, quorums, type RegisterSettings, register, reject, type Topology, TRACING } from '@synod/core';
import type { Followed } from '../../../support/follow.js';
import { part } from '../../../support/part.js';
import { VirtualCluster } from '../../../support/virtual-cluster.js';

export interface Count {
  n: number;
}

export const plus =
  (by: number) =>
  (state: Count | undefined): Count => ({ n: (state?.n ?? 0) + by });

const settingsGroup = (settings: RegisterSettings, rule: Quorums | undefined) =>
  group(
    'settings',
    register<Count>({
      ...settings,
      changes: {
        increment: (state, by: number) => plus(by)(state),
        decrement: (state, by: number) => ((state?.n ?? 0) < by ? reject('too little') : plus(-by)(state)),
      },
      queries: { twice: (state) => 2 * (state?.n ?? 0) },
    }),
    ...(rule === undefined ? [] : [quorums(rule)]),
  );

/** Starts a cluster with one group of registers, and returns it with accessors for that group. */
export const startRegisters = (topology?: Topology, settings: RegisterSettings = {}, rule?: Quorums) => {
  const registers = settingsGroup(settings, rule);
  const tracing = part(({ bind }) => void bind(TRACING).toConstantValue('rules'));
  const cluster = new VirtualCluster({ ...(topology && { topology }), parts: [registers, tracing] }).startAll();
  return Object.assign(cluster, {
    client: (id: string) => cluster.node(id).of(registers),
    status: (id: string): Readonly<Record<string, unknown>> => cluster.node(id).status().groups.settings ?? {},
  });
};

export type Registers = ReturnType<typeof startRegisters>;

/** Returns the counts that the changes returned, in ascending order. */
export const counted = (changes: readonly Followed<unknown>[]): (number | undefined)[] =>
  changes.map(({ value }) => (value as { value: Count } | undefined)?.value.n).toSorted((a, b) => (a ?? 0) - (b ?? 0));
