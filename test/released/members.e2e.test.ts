import { fileURLToPath } from 'node:url';
import { LastSeen } from '@synod/core/consensus';
import { expect, test } from 'vitest';
import { textOf } from '../docs/blocks.js';
import { byTier } from '../support/tier.js';
import { ReleasedBuild } from './released-build.js';
import { FIRST_AND_LAST_RELEASE, RELEASES } from './releases.js';

const { publicMembersOf } = (await import(new URL('./public-members.js', import.meta.url).href)) as {
  publicMembersOf(root: string): readonly string[];
};

/**
 * Members of protocol and storage internals that release 0.5 already lacked, and the internal `swap`, which broke transports that have a
 * member of that name. This list may only shrink.
 */
const REMOVED: Readonly<Record<string, readonly string[]>> = {
  '524464f': ['ClientSession.hasQueued', 'Phase2.skip', 'Proposals.skip', 'Proposer.flush'],
  '8803312': ['LearnerState.unused', 'Phase2.skip', 'Proposals.skip', 'Proposer.start', 'Room.takeAll'],
  '3ac3ade5': ['AnsweredAlone.stops', 'Learner.answeredAlone', 'LearnerState.unused', 'LogClock.goOnFrom'],
  d4863737: ['Replica.goTo', 'Replica.inHead', 'Replica.isGivenUp'],
  '529466f9': ['Transport.swap'],
};

/** These warned about unknown call options, which are now refused. No manual has shown them. */
const OPTION_WARNINGS = [
  'CallDoor.checkOptions',
  'ClientPort.checkOptions',
  'NodePort.checkOptions',
  'TypoDetector.checkAll',
  'TypoDetector.checkCall',
];

const current = new Set(publicMembersOf(fileURLToPath(new URL('../../', import.meta.url))));

/** Returns true for the constant of a message kind that the manual does not list, which may be renamed. */
const isInternalKind = (name = ''): boolean => /^(Fast)?Kind\./.test(name) && !textOf('docs/extend/plugins.md').includes(`| \`${name}\` |`);

test.each(byTier(FIRST_AND_LAST_RELEASE, RELEASES))('every export of %s still has its members', (commit) => {
  const released = publicMembersOf(fileURLToPath(ReleasedBuild.of(commit).url('.')));
  expect(released).toContain('core Node.status');
  const missing = released.filter((line) => !current.has(line)).map((line) => line.split(' ')[1]);
  expect([...new Set(missing)].filter((name = '') => !isInternalKind(name) && !OPTION_WARNINGS.includes(name)).sort()).toEqual(
    REMOVED[commit] ?? [],
  );
});

test('a renamed member works under its former name', () => {
  const lastSeen = new LastSeen(['a', 'b'], 0);
  lastSeen.heard('b', 10);
  expect([...lastSeen.since(5)]).toEqual(['b']);
});
