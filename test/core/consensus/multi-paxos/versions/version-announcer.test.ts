import { silentLogger } from '@synod/core';
import { expect, test } from 'vitest';
import { VersionAnnouncer } from '../../../../../packages/core/src/consensus/multi-paxos/versions/version-announcer.js';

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
  expect(sent).toEqual([{ kind: 'canExecute', version: 2, waits: true }]);
  // A command of the old version creates data that the migration does not expect.
  isOdd = true;
  now = 12_000;
  version.announce();
  expect(sent).toHaveLength(1);
  expect(reasons).toEqual([expect.stringContaining('an order without a customer')]);
  isOdd = false;
  now = 22_000;
  version.announce();
  expect(sent).toHaveLength(2);
});
