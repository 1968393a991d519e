import { autoJoin, group, initialMembers, type MemberChanges, multiPaxos, type Part, partitioned, register, synod } from '@synod/core';
import { epaxos } from '@synod/epaxos';
import { fastSynod } from '@synod/fast-paxos';
import { whyNotReady } from '@synod/operator';
import { speculativePaxos } from '@synod/speculative-paxos';
import type { ContainerModule } from 'inversify';
import { expect, test } from 'vitest';
import { findingsOf } from '../../../../packages/operator/src/diagnosis/diagnosis.js';
import { viewOf } from '../../../../packages/operator/src/view/cluster-view.js';
import type { StatusResult } from '../../../../packages/operator/src/view/status-result.js';
import { fastPaxos } from '../../../simulator/src/fixed-limit-fast-paxos.js';
import { counter, counters } from '../../../support/counters.js';
import { follow } from '../../../support/follow.js';
import { isDeep } from '../../../support/tier.js';
import { VirtualCluster } from '../../../support/virtual-cluster.js';

const INITIAL = ['a', 'b', 'c'];
const jobsOf = (...parts: ContainerModule[]) => group('jobs', multiPaxos(), counter, ...parts);
/** Without this part, a log would start on the current members by itself. */
const ON_FOUNDERS = initialMembers(INITIAL);
const jobs = jobsOf(ON_FOUNDERS);
const lineOf = (nodes: string): string => `initialMembers([${[...nodes].map((node) => `'${node}'`).join(', ')}])`;

/** A cluster that began on a, b and c with the group `counters`. */
class Deployment extends VirtualCluster {
  #groups: readonly Part[];

  constructor(...groups: Part[]) {
    super();
    this.#groups = groups;
    this.launch(...INITIAL);
  }

  /** Starts nodes with the latest program. */
  launch(...ids: string[]): this {
    const join = [...new Set([...INITIAL, ...this.running])];
    for (const id of ids) this.start(id, { ...(!INITIAL.includes(id) && { join }), parts: [counters, ...this.#groups] });
    return this.run(3000);
  }

  /** Restarts the running nodes one by one with `groups`, and expects each to become ready. */
  deploy(...groups: Part[]): this {
    this.#groups = groups;
    for (const id of this.running) expect(whyNotReady(this.stop(id).launch(id).node(id).status()), id).toBeUndefined();
    return this.run(2000);
  }

  /** Returns 'done', the error, or the last reason for waiting. */
  change(changes: MemberChanges, at = this.running[0]!): unknown {
    const change = follow(this.node(at).members.change$(changes));
    for (let left = 40; left > 0 && !change.completed && change.error === undefined; left--) this.run(250);
    return change.error ?? (change.completed ? 'done' : change.value?.waitsFor);
  }

  move(old: string, successor: string): this {
    expect(this.launch(successor).change({ add: [successor] })).toBe('done');
    expect(this.change({ remove: [old] })).toBe('done');
    return this.wipe(old);
  }

  expectAdvice(nodes: string, removed: string, name = 'jobs'): void {
    for (const id of this.running)
      expect(this.node(id).status().groups[name], id).toMatchObject({
        obstacle: expect.stringContaining(lineOf(nodes)),
        obstacleDiagnosis: { code: 'AWAITING_REMOVED_NODES', nodes: [...removed], isUnformed: true },
      });
  }

  diagnosis(id: string): unknown {
    return this.node(id).status().groups.jobs?.obstacleDiagnosis;
  }

  why(): string[] {
    const answers = this.running.map((id) => {
      const { members } = this.node(id);
      const status = { ...this.node(id).status(), members: { list: members.list(), leaving: [] }, lately: {}, warnings: [], events: [] };
      return { place: { text: id }, status } as unknown as StatusResult;
    });
    return findingsOf(viewOf(answers)).map(({ text, advice }) => `${text} ${advice}`);
  }

  increment(at: string, target = jobs): unknown {
    return this.outcome(this.node(at).of(target).submit$({ add: 3 }));
  }
}

const UNPROVEN = { code: 'AWAITING_REMOVED_NODES', nodes: ['c'], isUnformed: false };

test('the log, the calls and synod why print the line that repairs a group that waits for a removed node', () => {
  const cluster = new Deployment().move('c', 'd').deploy(jobs).run(32_000);
  const line = lineOf('abd');
  expect(cluster.log).toContainEqual(expect.stringMatching(/^group jobs has been unavailable .* never formed, and waits for c.*'d'\]\)/));
  expect(cluster.log.join()).not.toContain('has not advertised');
  expect(cluster.why()).toEqual([expect.stringContaining(line)]);
  expect(cluster.node('a').members.list()).toHaveLength(3);
  for (const id of ['a', 'd']) expect(cluster.increment(id)).toMatchObject({ code: 'UNAVAILABLE', message: expect.stringContaining(line) });

  const repaired = jobsOf(initialMembers(['a', 'b', 'd']));
  expect(cluster.deploy(repaired).increment('d', repaired)).toBe(3);
  expect(cluster.why().join()).not.toContain('jobs');
});

const KINDS: Record<string, (...parts: ContainerModule[]) => Part> = {
  'Fast Paxos': (...parts) => group('jobs', fastPaxos(), counter, ...parts),
  EPaxos: (...parts) => group('jobs', epaxos(counter, undefined, { confirm: false }), ...parts),
  'Speculative Paxos': (...parts) => group('jobs', speculativePaxos(counter, { confirm: false }), ...parts),
  register: (...parts) => group('jobs', register(), ...parts),
  synod: (...parts) => group('jobs', synod(), ...parts),
  'fast synod': (...parts) => group('jobs', fastSynod(), ...parts),
};

const kinds = Object.entries(KINDS).filter(([name]) => isDeep || ['Fast Paxos', 'EPaxos', 'register'].includes(name));

test.each(kinds)('an unformed %s group blocks no change, and the printed line repairs it', (_, kind) => {
  const cluster = new Deployment().move('c', 'd').deploy(kind(ON_FOUNDERS));
  cluster.expectAdvice('abd', 'c');
  expect(cluster.why()).toEqual([expect.stringContaining(lineOf('abd'))]);
  expect(
    cluster
      .wipe('b')
      .launch('b')
      .change({ replace: ['b'] }),
  ).toBe('done');
  cluster.move('b', 'e').run(3000).expectAdvice('ade', 'bc');
  cluster.deploy(kind(initialMembers(['a', 'd', 'e'])));
  for (const id of cluster.running)
    expect(cluster.node(id).status().groups.jobs).toMatchObject({ admitted: true, verdict: { writes: true } });
});

test('synod why reports all shards in one finding', () => {
  const shards = partitioned('jobs', 5, multiPaxos(), counter, ON_FOUNDERS);
  const cluster = new Deployment().move('c', 'd').deploy(shards);
  for (const { name } of shards.groups) cluster.expectAdvice('abd', 'c', name);
  expect(cluster.why()).toEqual([expect.stringContaining(lineOf('abd'))]);
  expect(cluster.change({ remove: ['d'] })).toBe('done');
});

test.each([
  ['some initial nodes are', ['cd'], 'abd'],
  ['no initial node is', ['cd', 'be', 'af'], 'def'],
])('clients receive the line, and can change the members, if %s left', (_, moves, nodes) => {
  const cluster = new Deployment();
  for (const [old, successor] of moves) cluster.move(old!, successor!);
  cluster.deploy(jobs).expectAdvice(nodes, INITIAL.filter((id) => !nodes.includes(id)).join(''));
  cluster.start('web', { join: ['d'], isClient: true, parts: [jobs] });
  cluster.start('admin', { join: ['d'], isClient: true, parts: [counters, jobs] });
  cluster.run(5000);
  for (const id of ['web', 'admin']) expect(String(cluster.increment(id)), id).toContain(lineOf(nodes));
  expect(cluster.change({ remove: ['d'] }, 'admin')).toBe('done');
});

test('the line omits an added node with restricted roles', () => {
  const cluster = new Deployment().move('c', 'd').launch('e');
  expect(cluster.change({ add: ['e'], roles: { e: ['learner', 'proposer'] } })).toBe('done');
  cluster.deploy(jobs).expectAdvice('abd', 'c');
});

test('a dead node can be removed although a new group waits for it', () => {
  const cluster = new Deployment();
  cluster.wipe('c').stop('a', 'b');
  cluster.startAll(['a', 'b'], { parts: [jobs, counters] });
  expect(cluster.change({ remove: ['c'] })).toBe('done');
  cluster.run(2000).expectAdvice('ab', 'c');
});

test('a group is not reported as unformed if the removed node has run it, and so may have formed it', () => {
  const cluster = new Deployment().stop('a', 'c').startAll(['a', 'c'], { parts: [counters, jobs] });
  cluster
    .wipe('c')
    .stop('a', 'b')
    .startAll(['a', 'b'], { parts: [counters, jobs] });
  cluster.change({ remove: ['c'] });
  for (const id of ['a', 'b']) expect(cluster.diagnosis(id), id).toEqual(UNPROVEN);
  expect(cluster.why().join()).toContain('It may hold data (it has run on c)');
});

test('while a member is down, nothing is proven, and a change completes only in the other groups', () => {
  const cluster = new Deployment().move('c', 'd').deploy(jobs).stop('b').run(5000);
  expect(cluster.diagnosis('a')).toEqual(UNPROVEN);
  expect(cluster.why().join()).toMatch(/may hold data \(no response from b\)\. Only if it is new/);
  expect(cluster.launch('e').change({ add: ['e'] })).toContain('no response from b');
  expect(cluster.node('a').status().groups.counters?.members).toContain('e');
  expect(cluster.change({ remove: ['b'] })).toBe('done');
});

test('a removal waits for a group whose members are all down, although its callers have not seen it formed', () => {
  const placed = jobsOf(initialMembers(['c']));
  const cluster = new Deployment(placed);
  expect(cluster.increment('a', placed)).toBe(3);
  cluster.stop('a', 'b', 'c').launch('a', 'b');
  expect(cluster.change({ remove: ['c'] })).not.toBe('done');
  expect(cluster.why().join()).not.toContain('never formed');
  expect(cluster.launch('c').increment('a', placed)).toBe(6);
});

/** Returns a cluster whose group `jobs` has data, and was not in the program while c was replaced. */
const withRetiredData = (): Deployment => {
  const cluster = new Deployment(jobs);
  expect(cluster.increment('a')).toBe(3);
  return cluster.deploy().move('c', 'd');
};

test('a group with data is not reported as unformed by an emptied node', () => {
  const cluster = withRetiredData().deploy(jobs);
  expect(cluster.increment('a')).toBe(6);
  expect(cluster.log.join()).not.toContain('never formed');
  cluster.stop('b').wipe('a').stop('d').wipe('d').launch('b', 'a').stop('b').launch('d');
  for (let left = 20; left > 0; left--)
    for (const id of ['a', 'd']) expect(cluster.run(250).diagnosis(id)).not.toMatchObject({ isUnformed: true });
  cluster.launch('b').run(3000);
  for (const id of cluster.running) expect(cluster.diagnosis(id)).not.toMatchObject({ code: 'AWAITING_REMOVED_NODES' });
});

test('a member that has data of the group, but not the group in its program, prevents the proof', () => {
  const cluster = withRetiredData();
  cluster.wipe('a').start('a', { parts: [counters, jobs] });
  expect(cluster.run(5000).diagnosis('a')).toEqual(UNPROVEN);
  expect(cluster.change({ replace: ['a'] })).toContain('missing from the program of b');
});

test('a node that lost its disk before the repair replaces itself in the repaired group', () => {
  const cluster = new Deployment().move('c', 'd').deploy(jobs, autoJoin());
  expect(whyNotReady(cluster.wipe('a').launch('a').run(3000).node('a').status())).toBeUndefined();
  cluster.deploy(jobsOf(initialMembers(['a', 'b', 'd'])), autoJoin()).run(3000);
  expect(cluster.node('a').status().groups.jobs).toMatchObject({ admitted: true, membersVersion: 1 });
  expect(cluster.why()).toEqual([]);
});

test('nodes restart, and their client reconnects, with settings that name only removed nodes', () => {
  const cluster = new Deployment();
  cluster.start('web', { join: INITIAL, isClient: true, parts: [counters] });
  cluster.move('c', 'd').move('b', 'e').move('a', 'f').stop('d', 'e', 'f');
  cluster.startAll(['d', 'e', 'f'], { join: INITIAL, parts: [counters] }).run(3000);
  expect(cluster.outcome(cluster.node('web').of(counters).submit$({ add: 3 }))).toBe(3);
  expect(cluster.stop('web').why()).toEqual([]);
});
