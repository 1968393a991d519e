import { colocated } from '@synod/core';
import { expect } from 'vitest';
import { type Ballot, eraOf } from '../../../packages/core/src/consensus/ballot.js';
import { genesis } from '../../../packages/core/src/consensus/membership/configuration-helpers.js';
import type { MembershipUpdate } from '../../../packages/core/src/consensus/multi-paxos/messages.js';
import { ScriptedCluster } from './scripted-cluster.js';

/** Returns a cluster whose members are the letters of `first`, led by the first one. The letters of `later` are nodes that may join. */
export const clusterOf = (first: string, later: string): ScriptedCluster => {
  const t = new ScriptedCluster({ topology: colocated([...first]), newcomers: [...later] })
    .deliverAll()
    .elect(first[0] as string, ...first);
  t.runFor(300);
  t.submit(first[0] as string, 'begun');
  return t.runFor(1500);
};

/** Lets the non-members in `nodes` catch up and report their progress, as if A had been asked to add them. */
export const invite = (t: ScriptedCluster, nodes: string): ScriptedCluster => {
  const invitation: MembershipUpdate = { kind: 'members', membership: genesis(colocated(['A'])) };
  // The second invitation prompts a report of the progress since the first.
  for (let i = 0; i < 2; i++) {
    for (const node of nodes) t.send(`A→${node}`, 'leader', 'learner', invitation);
    t.deliverAll();
  }
  return t;
};

/** Returns the era of the ballot of each such event on a node. */
export const eras = (t: ScriptedCluster, node: string, event: 'stand' | 'lead' | 'promise' | 'vote'): readonly number[] =>
  t.traced.filter((one) => one.node === node && one.event === event).map((one) => eraOf((one as unknown as { ballot: Ballot }).ballot));

export const lastEra = (t: ScriptedCluster, node: string, event: 'stand' | 'lead' | 'promise' | 'vote'): number | undefined =>
  eras(t, node, event).at(-1);

const MAX_STEPS = 5000;

/** Repeats `step` until `isDone`. Throws after too many steps, because no timeout can interrupt a synchronous test. */
export const repeatUntil = (isDone: () => boolean, step: () => unknown): void => {
  for (let steps = 0; !isDone(); steps++) {
    if (steps === MAX_STEPS) throw new Error(`${isDone} is still false after ${steps} steps`);
    step();
  }
};

export const leaders = (t: ScriptedCluster, ...nodes: string[]): readonly string[] => nodes.filter((node) => t.leads(node));

/** Expects a command to complete within 5 s while only these nodes (default: all) communicate. Returns the commands applied at `at`. */
export const expectServes = (t: ScriptedCluster, at: string, command: string, ...nodes: string[]): readonly string[] => {
  const ticket = t.submit(at, command);
  t.runFor(5000, ...nodes);
  expect(t.outcomeOf(ticket)).toEqual(expect.any(Number));
  return t.applied(at);
};
