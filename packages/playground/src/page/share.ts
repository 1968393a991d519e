import type { Scenario } from '../history/scenario.js';
import { CHALLENGE_START_MS } from '../rule-challenges/challenge-scenario.js';
import { linkTo } from './bookmark.js';

/**
 * The page that shared links open after a user has broken Paxos. It is a copy of the playground whose link preview shows two values chosen.
 */
const PAGE = 'broken.html';

/** Returns the URL of the playground's start page, also when the current page is its copy for shared links, `broken.html`. */
export const home = (): string => (location.pathname.endsWith(`/${PAGE}`) ? 'index.html' : '#');

/** Returns a shareable URL that replays, from the first step on, how the user got two values chosen after removing a rule of Paxos. */
export const linkToBreak = (scene: Scenario): string => `${PAGE}#${linkTo({ scene, time: CHALLENGE_START_MS })}`;

/** True if the page was opened through a shared URL (see `linkToBreak`) that replays how a user got two values chosen. */
export const isShared = (): boolean => location.pathname.endsWith(`/${PAGE}`);
