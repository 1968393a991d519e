import { colocated, Group, type Part } from '@synod/core';
import { plugin, type RoleActor } from '@synod/core/multi-paxos';
import { allFaults, rough, simulate } from '@synod/core/simulation';
import { expect, test } from 'vitest';
import { Audit, auditedAcceptor } from '../../examples/dependency-injection/dist/audited-acceptor.js';
import { lagReports } from '../../examples/fast-paxos-plugin/dist/lag-reports.js';
import { fastListOn } from '../simulator/src/subjects/fast-lists.js';
import { listOn } from '../simulator/src/subjects/lists.js';
import { injectedRoles } from '../simulator/src/subjects/log-kits.js';
import { constantPart } from '../support/part.js';
import { seeds } from '../support/tier.js';

const topology = colocated(['a', 'b', 'c']);

const SUBJECTS = [
  ['Multi-Paxos', listOn],
  ['Fast Paxos', fastListOn],
] as const;

const actor: RoleActor = (mailbox$, context, builtIn) => builtIn(mailbox$, context);
const delegating = plugin({ name: 'delegating/1', roles: { proposer: actor, leader: actor, acceptor: actor, learner: actor } });

// So the campaigns of each protocol and product also cover injected roles and plug-ins.
test.each(SUBJECTS)('injected roles and a plug-in that only delegate leave a history of %s unchanged', (_, subjectOn) => {
  const hashWith = (seed: number, ...parts: Part[]): string => {
    const subject = subjectOn(topology);
    const group: typeof subject.group = (life) => new Group('list', [...subject.group(life).parts, ...parts]);
    return simulate({ ...subject, group, seed, duration: 2000, faults: allFaults, network: rough }).hash;
  };
  for (const seed of seeds(1, 10)) expect(hashWith(seed, injectedRoles, delegating)).toBe(hashWith(seed));
});

test.each(SUBJECTS)("the examples' plug-ins hold every invariant of %s under all faults, and report promises", (_, subjectOn) => {
  let maxBallots = 0;
  for (const seed of seeds(1, 20)) {
    const [subject, audit] = [subjectOn(topology), new Audit()];
    const { verdict, coverage } = simulate({
      ...subject,
      group: (life) => new Group('list', [...subject.group(life).parts, lagReports, auditedAcceptor]),
      besides: () => [constantPart(Audit, audit)],
      ...{ seed, duration: 4000, faults: allFaults, network: rough },
    });
    expect(verdict).toEqual({ verdict: 'passed' });
    const ballots = new Set(audit.promises.map(({ ballot }) => ballot)).size;
    expect(ballots).toBeGreaterThan(coverage['leader change'] as number);
    maxBallots = Math.max(maxBallots, ballots);
  }
  expect(maxBallots).toBeGreaterThan(1);
});
