import {
  autoJoin,
  backupCopy,
  colocated,
  group,
  initialMembers,
  MemoryStorage,
  memoryStorage,
  multiPaxos,
  type Part,
  register,
  restoreNode,
  synod,
  topology,
} from '@synod/core';
import { epaxos } from '@synod/epaxos';
import { fastSynod } from '@synod/fast-paxos';
import { whyNotReady } from '@synod/operator';
import { speculativePaxos } from '@synod/speculative-paxos';
import type { ContainerModule } from 'inversify';
import { from, lastValueFrom, NEVER, type Observable, throwError, toArray } from 'rxjs';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { LOST_GROUPS_KEY } from '../../../../packages/core/src/cluster/identity/stored-identity.js';
import { findingsOf } from '../../../../packages/operator/src/diagnosis/diagnosis.js';
import { viewOf } from '../../../../packages/operator/src/view/cluster-view.js';
import type { StatusResult } from '../../../../packages/operator/src/view/status-result.js';
import { fastPaxos } from '../../../simulator/src/fixed-limit-fast-paxos.js';
import { counter } from '../../../support/counters.js';
import { type StartOptions, VirtualCluster } from '../../../support/virtual-cluster.js';
import { FakeWorker } from '../../threads/fake-worker.js';

const [EAST, WEST] = [[...'abc'], [...'def']];
const ALL = [...EAST, ...WEST];
const counterOn = (name: string, nodes: readonly string[]) => group(name, multiPaxos(), counter, initialMembers(nodes));
const east = counterOn('east', EAST);
const west = counterOn('west', WEST);
const UNAVAILABLE = { code: 'UNAVAILABLE' };

/** Notes the roles that have written a checkpoint. */
class WatchedStorage extends MemoryStorage {
  readonly checkpointed = new Set<string>();

  override checkpoint(role: string, covers: number, state: Iterable<Uint8Array>): Observable<never> {
    this.checkpointed.add(role);
    return super.checkpoint(role, covers, state);
  }
}

/** Two sites. The nodes that `initial` does not list start with `placeOfAdded`. */
class Sites extends VirtualCluster {
  name = 'synod';
  init: boolean | undefined = true;
  placeOfAdded: StartOptions = { join: EAST };
  partsOf = (): readonly Part[] => this.groups;

  constructor(
    public groups: readonly Part[] = [east, west],
    initial = colocated(ALL),
  ) {
    super({ topology: initial, mayFail: true });
  }

  /** Lets the workers of each node end, so that it releases its storage. */
  override crash(...ids: readonly string[]): this {
    return this.stop(...ids).run(1);
  }

  launch(ids: readonly string[], ms = 4000): this {
    for (const id of ids) {
      if (!this.storages.has(id)) this.storages.set(id, new WatchedStorage());
      const { name, init } = this;
      const place = this.topology.nodes.includes(id) ? {} : this.placeOfAdded;
      this.restart(id, { name, ...place, init, parts: this.partsOf() });
    }
    return this.run(ms);
  }

  /** Stops the nodes, and takes their volumes away. Returns a function that starts some of them on these volumes again. */
  unmount(ids: readonly string[]): (returned?: readonly string[]) => this {
    const volumes = new Map(this.storages);
    for (const id of ids) this.wipe(id);
    return (returned = ids) => {
      for (const id of returned) this.crash(id).storages.set(id, volumes.get(id)!);
      return this.launch(returned);
    };
  }

  add(at: string, target = west): unknown {
    return this.outcome(this.node(at).of(target).submit$({ add: 3 }));
  }

  admitted(name = 'west'): string[] {
    return this.running.filter((id) => this.node(id).status().groups[name]?.admitted === true);
  }

  get recorded(): string[] {
    return ALL.filter((id) => (this.storages.get(id) as Partial<WatchedStorage>)?.checkpointed?.has(LOST_GROUPS_KEY));
  }

  get findings() {
    const answers = this.running.map((id) => {
      const members = { list: this.node(id).members.list(), leaving: [] };
      const status = { ...this.node(id).status(), members, lately: {}, warnings: [], events: [] };
      return { place: { text: id }, status } as unknown as StatusResult;
    });
    return findingsOf(viewOf(answers)).filter(({ weight }) => weight !== 'note');
  }

  expectLost(nodes = WEST): void {
    expect(this.failures).toEqual([]);
    expect(this.admitted()).toEqual([]);
    expect(this.findings.filter(({ groups }) => groups?.includes('west'))).toMatchObject([
      { code: 'GROUP_DATA_LOST', groups: ['west'], nodes },
    ]);
  }
}

/** Returns a cluster whose group west has counted to 3. */
const serving = (cluster = new Sites()): Sites => {
  expect(cluster.launch(ALL).add('d')).toBe(3);
  return cluster;
};

describe('a group whose members all start empty', () => {
  test.each([false, true])('does not serve until their volumes return, with init: %j', (init) => {
    const cluster = serving();
    cluster.init = init;
    const mount = cluster.unmount(WEST);
    cluster.launch(WEST).expectLost();
    expect(cluster.findings[0]?.advice).toMatch(/^Bring the data back.* restore .* rename the group/);
    expect([cluster.add('d'), cluster.add('a'), cluster.add('d', east)]).toMatchObject([UNAVAILABLE, UNAVAILABLE, 3]);
    expect(whyNotReady(cluster.node('d').status())).toContain('lost data');
    expect(mount().add('d')).toBe(6);
    expect(cluster.findings).toEqual([]);
  });

  test('does not form after further restarts, even in a development setup, or after a start without the group', () => {
    const cluster = serving();
    cluster.unmount(WEST);
    cluster.launch(WEST).launch(WEST).expectLost();
    cluster.groups = [east];
    cluster.launch(WEST).groups = [east, west];
    cluster.init = undefined;
    cluster.launch(ALL).expectLost();
  });

  test.each(['d', 'de', 'def'])('does not form if the nodes %s are emptied a second time', (again) => {
    const cluster = serving();
    const mount = cluster.unmount(WEST);
    cluster.launch(WEST).unmount([...again]);
    cluster.launch([...again]).expectLost();
    cluster.launch(WEST).expectLost();
    expect(mount().add('d')).toBe(6);
  });

  test('does not form if its members are emptied one by one', () => {
    const cluster = serving();
    for (const id of WEST) cluster.wipe(id).launch([id]);
    cluster.launch(WEST).expectLost();
  });

  test('is reported while one member is still down', () => {
    const cluster = serving();
    cluster.unmount(WEST);
    cluster.launch(['d', 'e']).expectLost(['d', 'e']);
  });

  test('serves once a majority of the volumes is back, and the third member can be replaced', () => {
    const cluster = serving();
    const mount = cluster.unmount(WEST);
    cluster.launch(WEST);
    expect(mount(['d']).node('d').status().groups.west).toMatchObject({ noVote: undefined });
    expect(cluster.findings[0]).toMatchObject({ code: 'NO_LEADER', text: expect.stringContaining('e and f may not vote') });
    expect(mount(['e']).add('d')).toBe(6);
    expect(cluster.outcome(cluster.node('d').members.change$({ replace: ['f'] }))).not.toBeInstanceOf(Error);
    expect(cluster.crash('d').launch(['e', 'f']).add('f')).toBe(9);
    expect(cluster.launch(['d']).findings).toEqual([]);
  });

  test('gives no leader the right to use ballots, which it may have used with its lost data', () => {
    const cluster = serving();
    cluster.unmount(WEST);
    const checkpointed = (id: string) => [...(cluster.storages.get(id) as WatchedStorage).checkpointed];
    expect(checkpointed('a')).toContain('east/leader');
    cluster.launch(WEST);
    expect(WEST.flatMap(checkpointed)).not.toContain('west/leader');
  });

  test('gives no such right to an emptied leader without a vote, which does not ask its cluster at startup', () => {
    const roles = topology(Object.fromEntries(ALL.map((id) => [id, id === 'c' ? ['proposer', 'leader', 'learner'] : ['*']])));
    const placed = counterOn('west', ['c', ...WEST]);
    const cluster = new Sites([placed], roles).launch(ALL);
    const hasRounds = () => (cluster.storages.get('c') as WatchedStorage).checkpointed.has('west/leader');
    expect([cluster.add('c', placed), hasRounds()]).toEqual([3, true]);
    const mount = cluster.unmount(['c', ...WEST]);
    cluster.launch(WEST).launch(['c']).expectLost();
    expect(hasRounds()).toBe(false);
    expect([mount(WEST).add('d', placed), hasRounds()]).toEqual([6, false]);
  });

  test('starts empty in a development setup', () => {
    const cluster = serving();
    cluster.init = undefined;
    cluster.unmount(WEST);
    expect([cluster.launch(WEST).add('d'), cluster.recorded]).toEqual([3, []]);
  });

  test('forms under a new name', () => {
    const cluster = serving();
    cluster.unmount(WEST);
    const renamed = counterOn('west-2', WEST);
    vi.stubEnv('SYNOD_RETIRED_GROUPS', 'west');
    onTestFinished(() => void vi.unstubAllEnvs());
    cluster.launch(WEST).groups = [east, renamed];
    expect([cluster.launch(ALL).add('d', renamed), cluster.findings]).toEqual([3, []]);
  });

  test('serves after a restore, in which the empty nodes record nothing', async () => {
    const cluster = serving(new Sites([west]));
    const bytes = await cluster.settle(lastValueFrom(from(cluster.node('d').backup()).pipe(toArray())));
    cluster.unmount(ALL);
    const storage = new WatchedStorage();
    cluster.name = 'restored';
    const options = { self: 'd', name: cluster.name, cluster: cluster.topology };
    await restoreNode(options, [backupCopy('backup', () => bytes)], memoryStorage(storage), west);
    cluster.storages.set('d', storage);
    cluster.init = false;
    expect([cluster.launch(ALL, 6000).add('e'), cluster.recorded]).toEqual([6, []]);
  });

  test('does not form in worker threads', () => {
    const cluster = new Sites();
    cluster.partsOf = () => [east, west, new FakeWorker({ east, west }).part];
    const mount = serving(cluster).unmount(WEST);
    cluster.launch(WEST).expectLost();
    cluster.launch(WEST).expectLost();
    expect(mount().add('d')).toBe(6);
  });

  test('does not form with a witness, or with automatic joining', () => {
    const everything = ['proposer', 'leader', 'acceptor', 'learner'];
    const roles = topology(Object.fromEntries(ALL.map((id) => [id, id === 'f' ? ['acceptor'] : everything])));
    const cluster = serving(new Sites([east, west, autoJoin()], roles));
    const mount = cluster.unmount(WEST);
    cluster.launch(WEST).launch(WEST).expectLost();
    expect(mount().add('d')).toBe(6);
  });

  test('does not form if it has a single member', () => {
    const single = counterOn('west', ['d']);
    const cluster = new Sites([east, single]).launch(ALL);
    expect(cluster.add('d', single)).toBe(3);
    cluster.wipe('d').launch(['d']).launch(['d']).expectLost(['d']);
  });

  test.each<[string, (placement: ContainerModule) => Part]>([
    ['Fast Paxos', (placement) => group('west', fastPaxos(), counter, placement)],
    ['EPaxos', (placement) => group('west', epaxos(counter, undefined, { confirm: false }), placement)],
    ['Speculative Paxos', (placement) => group('west', speculativePaxos(counter, { confirm: false }), placement)],
    ['a register', (placement) => group('west', register(), placement)],
    ['a synod', (placement) => group('west', synod(), placement)],
    ['a fast synod', (placement) => group('west', fastSynod(), placement)],
  ])('does not form with %s', (_, groupOn) => {
    const cluster = new Sites([groupOn(initialMembers(WEST))]).launch(ALL, 1000);
    expect(cluster.admitted()).toEqual(WEST);
    const mount = cluster.unmount(WEST);
    cluster.launch(WEST, 1000).launch(WEST).expectLost();
    expect(mount().admitted()).toEqual(WEST);
  });
});

describe.each<[string, StartOptions]>([
  ['join', { join: EAST }],
  ['joins', { joins: true }],
])('added nodes with "%s"', (_, place) => {
  const joined = (groups: readonly Part[]): Sites => {
    const cluster = new Sites(groups, colocated(EAST));
    cluster.placeOfAdded = place;
    return cluster.launch(ALL);
  };

  test('record nothing while they are new, and do not form their group again once they are emptied', () => {
    const everywhere = group('everywhere', multiPaxos(), counter);
    const cluster = joined([everywhere]);
    for (const id of WEST) expect(cluster.outcome(cluster.node('a').members.change$({ add: [id] }))).not.toBeInstanceOf(Error);
    expect(cluster.outcome(cluster.node('a').members.change$({ roles: { f: ['proposer', 'learner'] } }))).not.toBeInstanceOf(Error);
    cluster.groups = [everywhere, west];
    expect(serving(cluster).recorded).toEqual([]);
    const mount = cluster.unmount(WEST);
    cluster.launch(WEST).expectLost();
    cluster.launch(WEST).expectLost();
    expect(mount().add('d')).toBe(6);
  });

  test('do not form their group again, although they belong to no other', () => {
    const cluster = joined([east, west]);
    expect(serving(cluster).recorded).toEqual([]);
    cluster.unmount(WEST);
    cluster.launch(WEST).launch(WEST).expectLost();
  });

  test('do not form their only group again after a long outage, and a restart of the other nodes', () => {
    const cluster = serving(joined([east, west]));
    cluster.unmount(WEST);
    cluster.run(600_000).launch(EAST);
    cluster.launch(WEST).launch(WEST).expectLost();
  });

  test('wait for a member while they are empty', () => {
    const cluster = joined([east, west]);
    serving(cluster).crash(...EAST);
    if (place.joins) cluster.init = false;
    cluster.unmount(WEST);
    expect(cluster.launch(WEST).running).toEqual([]);
    expect(cluster.node('d').status().foundingWait?.reason).toContain('no running member has answered');
  });
});

describe('at their first start, joining nodes', () => {
  const founded = (groups: readonly Part[], init?: false): Sites => {
    const cluster = new Sites(groups, colocated(EAST));
    cluster.init = undefined;
    cluster.launch(EAST, 1000).init = init;
    return cluster;
  };

  test.each<[string, StartOptions, readonly Part[], false?]>([
    ['def', { join: EAST }, []],
    ['def', { joins: true }, []],
    ['def', { join: EAST }, [autoJoin()], false],
    ['ade', { join: EAST }, []],
  ])('are asked for a second start, which forms their new group on %s (%j, case %#)', (members, place, parts, init) => {
    const placed = counterOn('west', [...members]);
    const nodes = WEST.filter((id) => members.includes(id));
    const cluster = founded([east, placed, ...parts], init);
    cluster.placeOfAdded = place;
    const [first, ...others] = cluster.launch(nodes).findings;
    expect(first).toMatchObject({ code: 'SECOND_START_NEEDED', groups: ['west'], nodes });
    expect(others.map(({ code }) => code)).toEqual(place.joins ? ['NO_LEADER', 'NO_VOTE', 'NO_VOTE', 'NO_VOTE'] : []);
    expect([cluster.launch(nodes).add('d', placed), cluster.findings]).toEqual([3, []]);
  });

  test('are not asked for a second start if the cluster knows them with other data', () => {
    const cluster = serving(founded([east, west]).launch(WEST));
    cluster.unmount(WEST);
    expect(cluster.launch(ALL).findings[0]).toMatchObject({ code: 'GROUP_DATA_LOST', step: 'RETURN_DATA' });
  });

  const servingWithJoins = (): Sites => {
    const cluster = founded([east, west]);
    cluster.placeOfAdded = { joins: true };
    expect(cluster.launch(WEST).launch(WEST).add('d')).toBe(3);
    return cluster;
  };
  const WARNS_FIRST = {
    advice: expect.stringMatching(/^If the group has ever served.* do not restart .* Only if .* never served, restart/),
  };

  test('are asked for their previous data if they start without a reply', () => {
    const cluster = servingWithJoins();
    const mount = cluster.unmount(WEST);
    expect(cluster.launch(WEST).findings).toMatchObject([
      WARNS_FIRST,
      { code: 'NO_LEADER', step: 'RETURN_DATA' },
      ...WEST.map((node) => ({ code: 'NO_VOTE', nodes: [node] })),
    ]);
    expect(mount().add('d')).toBe(6);
  });

  test('are not asked for a second start while another member is silent or has data', () => {
    const cluster = servingWithJoins().crash('e', 'f').wipe('d');
    for (const started of ['d', 'e']) {
      const codes = cluster.launch([started]).findings.map(({ code }) => code);
      expect(codes).toContain('NO_LEADER');
      expect(codes).not.toContain('SECOND_START_NEEDED');
    }
    expect(cluster.launch(['f']).add('e')).toBe(6);
    cluster.crash('e').wipe('f').launch(['e', 'f']);
    expect(cluster.findings[0]).toMatchObject({ code: 'NO_LEADER', step: 'RETURN_DATA' });
  });

  test('do not found their group again after the cluster has forgotten them', () => {
    const cluster = founded([east], false);
    cluster.groups = [east, west];
    expect(cluster.launch(WEST).launch(WEST).add('d')).toBe(3);
    const mount = cluster.unmount(WEST);
    expect(cluster.run(600_000).launch(WEST).findings[0]).toMatchObject(WARNS_FIRST);
    expect([cluster.recorded, cluster.admitted(), mount().add('d')]).toEqual([[], [], 6]);
  });

  test('do not found their group again on the reply of a member that has missed them', () => {
    const cluster = founded([east, west], false).crash('a');
    expect(cluster.launch(WEST).launch(WEST).add('d')).toBe(3);
    const mount = cluster.unmount(WEST);
    cluster.network.partition(['a'], ['b', 'c']);
    cluster.launch(['a']).launch(WEST);
    expect([cluster.recorded, cluster.admitted(), mount().add('d')]).toEqual([[], [], 6]);
  });
});

test('new nodes with "joins" wait for the founders, and form their group', () => {
  const cluster = new Sites([east, west], colocated(EAST));
  cluster.placeOfAdded = { joins: true };
  expect(cluster.launch(['d']).running).toEqual([]);
  expect(serving(cluster.launch([...EAST, 'e', 'f'])).recorded).toEqual([]);
});

test('added nodes do not form their only group again if they join through an emptied one', () => {
  const cluster = serving(new Sites([east, west], colocated(EAST)).launch(ALL));
  cluster.unmount(WEST);
  cluster.launch(['d']).placeOfAdded = { join: ['d'] };
  cluster.launch(['e', 'f']).launch(WEST).expectLost();
});

describe('the record', () => {
  test('is not written by founders at their first start, even by one that starts late or uses join', () => {
    const roles = topology({ a: ['*'], b: ['*'], c: ['*'], d: ['learner', 'proposer'] });
    const cluster = new Sites([east], roles);
    cluster.init = undefined;
    cluster.launch(['a', 'b']).storages.set('c', new WatchedStorage());
    cluster.start('c', { join: ['a'], init: false, parts: [east] });
    cluster.run(4000).storages.set('d', new WatchedStorage());
    cluster.start('d', { seeds: ['a'], init: false, parts: [east] });
    expect([cluster.run(4000).add('d', east), cluster.admitted('east'), cluster.recorded]).toEqual([3, EAST, []]);
  });

  test('is not written by founders that crash at their first start before any write, although the cluster has its id', () => {
    const cluster = new Sites([east], colocated(EAST));
    cluster.init = undefined;
    const stalled = ['b', 'c'].map((id) => {
      const storage = Object.assign(new WatchedStorage(), { append: () => NEVER });
      cluster.storages.set(id, storage);
      return storage;
    });
    expect(cluster.launch(EAST).node('a').status().identity).toBeDefined();
    for (const storage of stalled) Reflect.deleteProperty(storage, 'append');
    cluster.init = true;
    expect([cluster.launch(['b', 'c']).add('b', east), cluster.recorded]).toEqual([3, []]);
  });

  test('lets a node answer the other acceptors, so that a new group in its program forms', () => {
    const cluster = new Sites([east]).launch(ALL);
    cluster.groups = [east, west];
    cluster.wipe('d').launch(['d']);
    expect([cluster.findings.filter(({ code }) => code === 'GROUP_DATA_LOST'), cluster.recorded]).toEqual([[], ['d']]);
    // A rollout waits for this node.
    expect(whyNotReady(cluster.node('d').status())).toBeUndefined();
    expect([cluster.launch(['e', 'f']).admitted(), cluster.add('d')]).toEqual([WEST, 3]);
  });

  test.each<[string, (storage: WatchedStorage) => object]>([
    ['while it is written', () => ({ checkpoint: () => NEVER })],
    ['because it cannot be written', () => ({ checkpoint: () => throwError(() => new Error('the disk is full')) })],
    ['before any other write', () => ({ append: () => NEVER })],
  ])('protects the group if the nodes stop %s', (_, faultOf) => {
    const cluster = serving();
    cluster.unmount(WEST);
    const storages = WEST.map((id) => {
      const storage = new WatchedStorage();
      cluster.storages.set(id, Object.assign(storage, faultOf(storage)));
      return storage;
    });
    expect(cluster.launch(WEST).admitted()).toEqual([]);
    for (const failure of cluster.failures.splice(0)) expect(failure).toMatchObject({ code: 'STORAGE_FAILED' });
    for (const storage of storages) for (const method of ['append', 'checkpoint']) Reflect.deleteProperty(storage, method);
    cluster.crash(...EAST).init = false;
    // The nodes still count as empty, and ask again.
    expect(cluster.launch(WEST).running).toEqual([]);
    cluster.launch(EAST).launch(WEST).expectLost();
  });
});
