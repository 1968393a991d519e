import { BEGINS, laboratoryIn } from '../broken/laboratory.js';
import { LESSONS, type Lesson } from '../lessons/index.js';
import { type Place, placeOf } from './link.js';

/** The initial state of the page. */
export interface Beginning {
  readonly place: Place;
  readonly lesson: Lesson | undefined;
  /** The error message if the link is invalid. */
  readonly problem: string | undefined;
}

/** Returns the URL fragment (the part after `#`) for a moment of a lesson. */
export const linkToLesson = ({ id }: Lesson, time: number): string => `${id}@${Number(time.toFixed(3))}`;

/** Returns the initial state for a URL fragment. Falls back to the first lesson. */
export const beginningOf = (link: string): Beginning => {
  const [first] = LESSONS as readonly [Lesson];
  const [, name, moment = '0'] = /^([\w-]+)(?:@(\d{1,5}(?:\.\d+)?))?$/.exec(link) ?? [];
  const named = LESSONS.find(({ id }) => id === name);
  const lesson = named ?? first;
  const ofLesson = { place: { scene: lesson.scene, time: Math.max(lesson.from, Number(moment)) }, lesson, problem: undefined };
  const laboratory = laboratoryIn(link);
  if (laboratory !== undefined) return { place: { scene: laboratory, time: BEGINS }, lesson: undefined, problem: undefined };
  if (link === '' || named !== undefined) return ofLesson;
  try {
    return { place: placeOf(link), lesson: undefined, problem: undefined };
  } catch (error) {
    return { ...ofLesson, problem: (error as Error).message };
  }
};
