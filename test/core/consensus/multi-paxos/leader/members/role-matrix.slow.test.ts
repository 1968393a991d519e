import { autoJoin, group, initialMembers, type MemberChanges, multiPaxos, synod, topology } from '@synod/core';
import { whyNotReady } from '@synod/operator';
import { expect, test } from 'vitest';
import { fastPaxos } from '../../../../../simulator/src/fixed-limit-fast-paxos.js';
import { counter } from '../../../../../support/counters.js';
import { FIRST_SEED, isDeep } from '../../../../../support/tier.js';
import { VirtualCluster } from '../../../../../support/virtual-cluster.js';

const ROLES = ['proposer', 'leader', 'acceptor', 'learner'] as const;
const FEATURES = ['init', 'autoJoin', 'placed groups', 'Fast Paxos', 'a restart before', 'a restart after'] as const;
const VOTERS = ['a', 'b', 'c'];
const DEADLINE_MS = 15_000;

type Roles = readonly (typeof ROLES)[number][];
type Features = readonly (typeof FEATURES)[number][];
type Origin = 'initial' | 'added';

const nonEmptySubsetsOf = <T>(all: readonly T[]): T[][] =>
  Array.from({ length: 2 ** all.length - 1 }, (_, i) => all.filter((_, bit) => ((i + 1) >> bit) & 1));

/** Three voters and the node x. */
class MatrixCluster extends VirtualCluster {
  readonly #groups;
  #total = 0;

  constructor(
    origin: Origin,
    private readonly roles: Roles,
    private readonly features: Features,
  ) {
    const initial = topology({ a: ROLES, b: ROLES, c: ROLES, ...(origin === 'initial' && { x: roles }) });
    const protocol = features.includes('Fast Paxos') ? fastPaxos : multiPaxos;
    const groups = [group('orders', protocol(), counter)];
    if (features.includes('placed groups'))
      groups.push(
        group('east', protocol(), counter, initialMembers(VOTERS)),
        group('west', protocol(), counter, initialMembers(initial.nodes.slice(1))),
      );
    super({ topology: initial, parts: [...groups, ...(features.includes('autoJoin') ? [autoJoin()] : [])], seed: FIRST_SEED });
    this.#groups = groups;
    for (const id of [...VOTERS, 'x']) this.#launch(id, { init: true });
    this.run(1500);
    if (origin === 'added') this.add();
    this.expectWrites('a');
  }

  async letXLead(): Promise<void> {
    if (this.leader() !== 'x') await this.settle(this.node(this.leader()).transferLeadership({ to: 'x' }));
    this.runUntil(() => this.node('x').status().groups.orders?.leader === 'x', DEADLINE_MS);
  }

  add(): void {
    this.change({ add: ['x'], roles: { x: this.roles } });
  }

  change(changes: MemberChanges): this {
    if (this.features.includes('a restart before') && this.running.includes('x')) this.restart('x');
    const outcome = this.outcome(this.node('a').members.change$(changes, { deadline: DEADLINE_MS }));
    if (outcome instanceof Error) throw outcome;
    if (this.features.includes('a restart after') && changes.remove === undefined) this.restart('x');
    return this;
  }

  /** An emptied node without a vote serves even if it is not replaced, so only the version shows the effect. */
  replaceEmptied(): void {
    const statusOf = (name: string) => this.node('b').status().groups[name]!;
    const names = this.#groups.map(({ name }) => name).filter((name) => statusOf(name).members!.includes('x'));
    const versions = names.map((name) => statusOf(name).membersVersion!);
    expect(names).toContain('orders');
    this.startEmpty().change({ replace: ['x'] });
    this.runUntil(() => names.every((name, i) => statusOf(name).membersVersion! > versions[i]!), DEADLINE_MS, 100);
  }

  startEmpty(): this {
    this.wipe('x').#launch('x', { init: false });
    return this.run(2000);
  }

  expectWrites(id: string): void {
    this.#total += 3;
    for (const each of this.#groups) expect(this.outcome(this.node(id).of(each).submit$({ add: 3 }))).toBe(this.#total);
  }

  #launch(id: string, founding: { readonly init: boolean }): void {
    this.start(id, {
      ...(!this.topology.nodes.includes(id) && { join: ['a'] }),
      ...(this.features.includes('init') && founding),
    });
  }
}

const PROCEDURES: Record<string, (cluster: MatrixCluster) => unknown> = {
  'replaced with its disk': (cluster) => cluster.change({ replace: ['x'] }),
  'replaced without its disk': (cluster) => cluster.replaceEmptied(),
  removed: (cluster) => cluster.change({ remove: ['x'] }).crash('x'),
  'removed and added again': (cluster) => {
    cluster.crash('x').change({ remove: ['x'] });
    cluster.startEmpty().add();
  },
};

const CELLS = (['initial', 'added'] as const).flatMap((origin) =>
  Object.keys(PROCEDURES).flatMap((procedure) => nonEmptySubsetsOf(ROLES).map((roles) => [origin, roles, procedure] as const)),
);

const expectCompletion = async (origin: Origin, roles: Roles, procedure: string, features: Features): Promise<void> => {
  const cluster = new MatrixCluster(origin, roles, features);
  if (roles.includes('leader')) await cluster.letXLead();
  PROCEDURES[procedure]!(cluster);
  const stays = procedure !== 'removed';
  if (stays) cluster.runUntil(() => whyNotReady(cluster.node('x').status()) === undefined, DEADLINE_MS, 100);
  cluster.expectWrites(stays && roles.includes('proposer') ? 'x' : 'a');
  const members = cluster.node('a').members.list();
  expect(members.find(({ node }) => node === 'x')?.roles.toSorted()).toEqual(stays ? roles.toSorted() : undefined);
};

test.each(CELLS)('an %s node with the roles %j is %s', (origin, roles, procedure) => expectCompletion(origin, roles, procedure, []));

/** CI runs one cell in 661 of the larger table. The stride is coprime to both of its dimensions. */
const CELLS_WITH_FEATURES = CELLS.flatMap((cell) => nonEmptySubsetsOf(FEATURES).map((features) => [...cell, features] as const)).filter(
  (_, i) => isDeep || (i + FIRST_SEED) % 661 === 0,
);

test.each(CELLS_WITH_FEATURES)('an %s node with the roles %j is %s, with %j', expectCompletion);

test.each(
  nonEmptySubsetsOf(ROLES)
    .filter((roles) => !roles.includes('acceptor'))
    .map((roles) => [roles]),
)('an initial node with the roles %j restarts after its replacement', (roles) =>
  expectCompletion('initial', roles, 'replaced without its disk', ['a restart after']),
);

test.each<[Origin, Roles]>([
  ['initial', ['leader']],
  ['initial', ['leader', 'proposer']],
  ['initial', ['leader', 'acceptor']],
  ['added', ['leader']],
])('an %s leader with the roles %j hands over after an interrupted request for its removal', async (origin, roles) => {
  const cluster = new MatrixCluster(origin, roles, []);
  await cluster.letXLead();
  const status = () => cluster.node('b').status().groups.orders!;
  const request = cluster
    .node('a')
    .members.change$({ remove: ['x'] })
    .subscribe();
  cluster.runUntil(() => !status().members!.includes('x'), DEADLINE_MS, 1);
  request.unsubscribe();
  cluster.restart('a');
  cluster.runUntil(() => VOTERS.includes(status().leader ?? ''), DEADLINE_MS, 100);
  cluster.crash('x').expectWrites('b');
});

test('an emptied initial proposer without a vote decides a single value after its replacement', () => {
  const winner = group('winner', synod<string>());
  const voter = ['acceptor', 'learner'];
  const initial = topology({ a: voter, b: voter, c: voter, l: ['leader', 'proposer', 'learner'], x: ['proposer', 'learner'] });
  const cluster = new VirtualCluster({ topology: initial, parts: [group('orders', multiPaxos(), counter), winner], seed: FIRST_SEED });
  for (const id of initial.nodes) cluster.start(id);
  cluster.run(1500).wipe('x').start('x');
  expect(cluster.run(2000).outcome(cluster.node('l').members.change$({ replace: ['x'] }))).not.toBeInstanceOf(Error);
  expect(cluster.crash('l').outcome(cluster.node('x').of(winner).propose$('tea'))).toBe('tea');
});
