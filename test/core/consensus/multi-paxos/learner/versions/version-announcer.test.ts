import { silentLogger } from '@synod/core';
import { describe, expect, test, vi } from 'vitest';
import { VersionAnnouncer } from '../../../../../../packages/core/src/consensus/multi-paxos/learner/versions/version-announcer.js';
import { changingTo, settledAt } from '../../../fixtures.js';
import { feed, startLearner } from '../learner-bench.js';
import { replicaOf } from '../log-fixtures.js';

test('a learner announces a new version only while the migration succeeds on its current state', () => {
  let now = 0;
  let isOdd = false;
  const sent: unknown[] = [];
  const reasons: string[] = [];
  const catchingUp = { behind: 0 };
  const version = new VersionAnnouncer(
    { now: () => now, logger: silentLogger, address: () => 'leader' } as never,
    {
      startTimer: () => {},
      send: (_to: unknown, message: unknown) => sent.push(message),
      notify: ({ reason }: { reason: string }) => reasons.push(reason),
    } as never,
    { mayLead: ['a'] } as never,
    {
      next: 5,
      version: 1,
      newestVersion: 2,
      waitsForOperator: true,
      isSmall: true,
      tryNewestVersion: () => {
        if (isOdd) throw new Error('an order without a customer');
      },
    } as never,
    catchingUp,
  );
  version.announce();
  // The learner may not yet know all chosen slots.
  expect(sent).toEqual([]);
  now = 2_000;
  catchingUp.behind = 1;
  version.announce();
  expect(sent).toEqual([]);
  catchingUp.behind = 0;
  version.announce();
  expect(sent).toEqual([{ kind: 'synod:versionSupported', version: 2, waits: true, trialMs: 0 }]);
  // A command of the old version creates data that the migration does not expect.
  isOdd = true;
  now = 12_000;
  version.announce();
  expect(sent).toHaveLength(1);
  expect(reasons).toEqual([expect.stringMatching(/fails on a copy of the state: Error\.$/)]);
  isOdd = false;
  now = 22_000;
  version.announce();
  expect(sent).toHaveLength(2);
});

describe('a learner whose program has a newer version', () => {
  const LEADERS = ['leader@a', 'leader@b', 'leader@c'];
  const upgraded = (isValue = false) => {
    const replica = replicaOf();
    vi.spyOn(replica, 'newestVersion', 'get').mockReturnValue(2);
    vi.spyOn(replica, 'isValue', 'get').mockReturnValue(isValue);
    return replica;
  };

  test('announces it from the start, less often after 10 s, until it is active', () => {
    const replica = upgraded();
    const t = startLearner({ replica });
    expect(t.take('synod:versionSupported')).toMatchObject(LEADERS.map((to) => ({ to, version: 2 })));
    for (let i = 0; i < 20; i++) expect(t.fire('version').receiversOf('synod:versionSupported')).toEqual(LEADERS);
    expect([t.now, t.timers.version]).toEqual([10_000, 5000]);
    vi.spyOn(replica, 'version', 'get').mockReturnValue(2);
    expect([t.fire('version').take('synod:versionSupported'), t.timers.version]).toEqual([[], undefined]);
  });

  test('of a value announces it as soon as the local log turns out to be empty', () => {
    expect(startLearner({ replica: upgraded(true) }).receiversOf('synod:versionSupported')).toEqual(LEADERS);
  });

  test('of a value does not try the migration on its own initial state if there is a local log', () => {
    const replica = upgraded(true);
    const trial = vi.spyOn(replica, 'tryNewestVersion');
    const t = startLearner({ replica, logEnd: 4 });
    t.now = 60_000;
    expect([t.fire('version').take('synod:versionSupported'), trial.mock.calls]).toEqual([[], []]);
    expect(feed(t, 0, 2).fire('version').receiversOf('synod:versionSupported')).toEqual(LEADERS);
  });

  test('of a value waits 2 s for the rest of a local log before it tries the migration', () => {
    const t = feed(startLearner({ replica: upgraded(true), logEnd: 4 }), 0, 2);
    expect(Array.from({ length: 4 }, () => t.fire('version').take('synod:versionSupported').length)).toEqual([0, 0, 0, LEADERS.length]);
  });

  test('announces nothing while it is dormant, and resumes when a leader needs it', () => {
    const t = startLearner({ replica: upgraded() }).receive({ kind: 'members', membership: settledAt(0, changingTo(['b', 'c'])) });
    expect(t.clear().fire('version').take('synod:versionSupported')).toEqual([]);
    expect(t.receive({ kind: 'synod:reconfigurationSnapshotRequest', below: 4 }, 'leader@b').receiversOf('synod:versionSupported')).toEqual(
      ['leader@b', 'leader@c'],
    );
  });
});
