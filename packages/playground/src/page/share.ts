import type { Scenario } from '../history/scenario.js';
import { CHALLENGE_START_MS } from '../rule-challenges/challenge.js';
import { linkTo } from './link.js';

/** A copy of this page that differs only in its link preview, which shows two values chosen. */
const PAGE = 'broken.html';

/** Returns the URL of the start page, from either copy of this page. */
export const home = (): string => (location.pathname.endsWith(`/${PAGE}`) ? 'index.html' : '#');

/** Returns a URL that replays how the user broke Paxos, from the first step on. */
export const linkToBreak = (scene: Scenario): string => `${PAGE}#${linkTo({ scene, time: CHALLENGE_START_MS })}`;

/** True if the page was opened through a link from `linkToBreak`. */
export const isShared = (): boolean => location.pathname.endsWith(`/${PAGE}`);
