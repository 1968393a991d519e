import { LESSONS, type Lesson } from '../lessons/index.js';
import { CHALLENGE_START_MS, challengeIn, linkToChallenge } from '../rule-challenges/challenge-scenario.js';
import { type Bookmark, bookmarkOf, linkTo } from './bookmark.js';

/** What the playground shows when it opens, as selected by its URL: a scenario at a given time, and possibly a lesson. */
export interface InitialState {
  readonly place: Bookmark;
  readonly lesson: Lesson | undefined;
  /** The error message to show if the URL with which the page was opened is invalid. */
  readonly problem: string | undefined;
}

/** The state of a run that survives a reload. */
export interface SavedRun {
  readonly place: Bookmark;
  readonly lesson: string | undefined;
}

export const restoredStateOf = ({ place, lesson: id }: SavedRun): InitialState => {
  const lesson = LESSONS.find((each) => each.id === id);
  // The lesson may have changed if the reload fetched a new version of the page.
  return { place: { ...place, scene: lesson?.scene ?? place.scene }, lesson, problem: undefined };
};

/** Returns the shortest URL fragment (the part after `#`) for which `initialStateOf` returns this moment. */
export const fragmentOf = ({ scene, time }: Bookmark, lesson: Lesson | undefined): string => {
  if (lesson !== undefined) return time === lesson.from ? lesson.id : `${lesson.id}@${time}`;
  const isNewChallenge = scene.byHand && scene.acts.length === 0 && time === CHALLENGE_START_MS;
  return isNewChallenge ? linkToChallenge(scene.without) : linkTo({ scene, time });
};

/** Returns the initial state for a URL fragment. Falls back to the first lesson. */
export const initialStateOf = (link: string): InitialState => {
  const [first] = LESSONS as readonly [Lesson];
  const [, name, moment = '0'] = /^([\w-]+)(?:@(\d{1,5}(?:\.\d+)?))?$/.exec(link) ?? [];
  const named = LESSONS.find(({ id }) => id === name);
  const lesson = named ?? first;
  const lessonState = { place: { scene: lesson.scene, time: Math.max(lesson.from, Number(moment)) }, lesson, problem: undefined };
  const challenge = challengeIn(link);
  if (challenge !== undefined) return { place: { scene: challenge, time: CHALLENGE_START_MS }, lesson: undefined, problem: undefined };
  if (link === '' || named !== undefined) return lessonState;
  try {
    return { place: bookmarkOf(link), lesson: undefined, problem: undefined };
  } catch (error) {
    return { ...lessonState, problem: (error as Error).message };
  }
};
