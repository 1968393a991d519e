import type { Scene } from '../history/scene.js';
import { MISSING_RULES } from './rules.js';

/** Simulated time in ms at which the user starts to act. By then the nodes have found each other. */
export const BEGINS = 500;

/**
 * Returns the laboratory scene: single-decree Paxos in which the user delivers messages by hand, optionally with the rule `without`
 * removed.
 */
export const laboratoryOf = (without: string | undefined, acts: Scene['acts'] = []): Scene => ({
  protocol: 'synod',
  nodes: 3,
  seed: 1,
  byHand: true,
  ...(without !== undefined && { without }),
  acts,
});

const PREFIX = 'break';

/** Returns the URL fragment (the part after `#`) of a laboratory scene. */
export const linkToLaboratory = (without: string | undefined): string => (without === undefined ? PREFIX : `${PREFIX}-${without}`);

/** Returns the laboratory scene for a URL fragment, or undefined if the fragment is of another kind. */
export const laboratoryIn = (link: string): Scene | undefined => {
  if (link === PREFIX) return laboratoryOf(undefined);
  const missing = MISSING_RULES.find(({ name }) => link === linkToLaboratory(name));
  return missing && laboratoryOf(missing.name);
};
