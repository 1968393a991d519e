import type { Act } from '../history/scene.js';
import type { Choice } from './chosen.js';

/** Returns a human-readable description of a user action. */
export const tellAct = (act: Act): string => {
  switch (act.do) {
    case 'propose':
      return `a client asks ${act.node} for ${act.text}`;
    case 'deliver':
      return `${act.to} gets the “${act.what}” of ${act.from}`;
    case 'kill':
      return `the power of ${act.node} fails`;
    case 'start':
      return `${act.node} starts again`;
    case 'wipe':
      return `${act.node} loses its disk`;
    case 'pause':
      return `${act.node} stands still`;
    case 'cut':
      return `the line from ${act.from} to ${act.to} is cut`;
    case 'mend':
      return `the line from ${act.from} to ${act.to} works again`;
    case 'slow':
      return `the line from ${act.from} to ${act.to} is ${act.ms > 0 ? 'slow' : 'as fast as ever'}`;
    case 'lose':
      return `the line from ${act.from} to ${act.to} loses ${act.perMille > 0 ? 'messages' : 'nothing any more'}`;
    case 'add':
      return 'another machine is to join';
    case 'remove':
      return `${act.node} is to leave`;
    case 'replace':
      return `another machine takes the place of ${act.node}`;
  }
};

/** Describes the latest user action. The same action on both directions of a link is described as one. */
export const tellLast = (acts: readonly Act[]): string | undefined => {
  const last = acts.at(-1);
  if (last === undefined) return undefined;
  const before = acts.at(-2);
  const isBoth = before?.at === last.at && before.do === last.do && 'from' in before && 'from' in last && before.from === last.to;
  return isBoth ? tellAct(before).replace(/from (\w+) to/, 'between $1 and') : tellAct(last);
};

/** Describes the step that led to an event at time `at`. */
export const tellStep = (acts: readonly Act[], at: number): string => {
  const before = acts.filter((act) => act.at <= at);
  const last = before.at(-1);
  return last === undefined ? 'before the first step' : `in step ${before.length} (${tellAct(last)})`;
};

/** Describes the chosen values, and the step at which each was chosen. */
export const tellChoices = (acts: readonly Act[], choices: readonly Choice[]): string =>
  choices.map(({ text, at }) => `${text} ${tellStep(acts, at)}`).join(', and ');
