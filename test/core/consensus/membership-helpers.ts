import { colocated } from '@synod/core';
import { expect } from 'vitest';
import { type Ballot, eraOf } from '../../../packages/core/src/consensus/ballot.js';
import { Transcript } from './scripted-cluster.js';

/** A cluster of the nodes in `first`, led by the first of them; those in `later` are there to come in. */
export const led = (first: string, later: string): Transcript => {
  const t = new Transcript({ topology: colocated([...first]), newcomers: [...later] }).flow().elect(first[0] as string, ...first);
  t.live(300);
  t.submit(first[0] as string, 'begun');
  return t.live(1500);
};

/** The eras of the ballots with which a node did this. */
export const eras = (t: Transcript, node: string, event: 'stand' | 'lead' | 'promise' | 'vote'): readonly number[] =>
  t.traced.filter((one) => one.node === node && one.event === event).map((one) => eraOf((one as unknown as { ballot: Ballot }).ballot));

export const lastEra = (t: Transcript, node: string, event: 'stand' | 'lead' | 'promise' | 'vote'): number | undefined =>
  eras(t, node, event).at(-1);

export const leaders = (t: Transcript, ...nodes: string[]): readonly string[] => nodes.filter((node) => t.leads(node));

/** A command at that node, answered within 5 s, while these nodes hear each other. */
export const serves = (t: Transcript, at: string, command: string, ...nodes: string[]): readonly string[] => {
  const ticket = t.submit(at, command);
  t.live(5000, ...nodes);
  expect(t.outcomeOf(ticket)).toEqual(expect.any(Number));
  return t.applied(at);
};
