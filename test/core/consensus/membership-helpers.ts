import { colocated } from '@synod/core';
import { expect } from 'vitest';
import { type Ballot, eraOf } from '../../../packages/core/src/consensus/ballot.js';
import { ScriptedCluster } from './scripted-cluster.js';

/** A cluster of the nodes in `first`, led by the first of them; those in `later` are there to come in. */
export const led = (first: string, later: string): ScriptedCluster => {
  const t = new ScriptedCluster({ topology: colocated([...first]), newcomers: [...later] })
    .deliverAll()
    .elect(first[0] as string, ...first);
  t.runFor(300);
  t.submit(first[0] as string, 'begun');
  return t.runFor(1500);
};

/** The eras of the ballots with which a node did this. */
export const eras = (t: ScriptedCluster, node: string, event: 'stand' | 'lead' | 'promise' | 'vote'): readonly number[] =>
  t.traced.filter((one) => one.node === node && one.event === event).map((one) => eraOf((one as unknown as { ballot: Ballot }).ballot));

export const lastEra = (t: ScriptedCluster, node: string, event: 'stand' | 'lead' | 'promise' | 'vote'): number | undefined =>
  eras(t, node, event).at(-1);

export const leaders = (t: ScriptedCluster, ...nodes: string[]): readonly string[] => nodes.filter((node) => t.leads(node));

/** A command at that node, answered within 5 s, while these nodes hear each other. */
export const serves = (t: ScriptedCluster, at: string, command: string, ...nodes: string[]): readonly string[] => {
  const ticket = t.submit(at, command);
  t.runFor(5000, ...nodes);
  expect(t.outcomeOf(ticket)).toEqual(expect.any(Number));
  return t.applied(at);
};
