import type { Scenario } from '../history/scenario.js';
import { REMOVABLE_RULES } from './rules.js';

/** Simulated time in ms at which the user starts to act. By then the nodes have found each other. */
export const CHALLENGE_START_MS = 500;

/**
 * Returns the challenge scenario: single-decree Paxos in which the user delivers messages by hand, optionally with the rule `without`
 * removed.
 */
export const challengeOf = (without: string | undefined, acts: Scenario['acts'] = []): Scenario => ({
  protocol: 'synod',
  nodes: 3,
  seed: 1,
  byHand: true,
  ...(without !== undefined && { without }),
  acts,
});

const PREFIX = 'break';

/** Returns the URL fragment (the part after `#`) of a challenge scenario. */
export const linkToChallenge = (without: string | undefined): string => (without === undefined ? PREFIX : `${PREFIX}-${without}`);

/** Returns the challenge scenario for a URL fragment, or undefined if the fragment is of another kind. */
export const challengeIn = (link: string): Scenario | undefined => {
  if (link === PREFIX) return challengeOf(undefined);
  const missing = REMOVABLE_RULES.find(({ name }) => link === linkToChallenge(name));
  return missing && challengeOf(missing.name);
};
