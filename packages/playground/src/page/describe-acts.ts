import type { Act } from '../history/scenario.js';
import type { Choice } from './chosen-value-tracker.js';
import { formatList } from './format-list.js';

export const describeAct = (act: Act): string => {
  switch (act.do) {
    case 'propose':
      return `a client proposes ${act.text} at ${act.node}`;
    case 'deliver':
      // The receiver may be down, and a replay with other rules may lack the message.
      return `deliver “${act.what}” from ${act.from} to ${act.to}`;
    case 'kill':
      return `node ${act.node} crashes`;
    case 'start':
      return `node ${act.node} restarts`;
    case 'wipe':
      return `node ${act.node} loses its disk`;
    case 'pause':
      return `node ${act.node} is suspended for ${act.ms} ms`;
    case 'cut':
      return `the link from ${act.from} to ${act.to} is cut`;
    case 'mend':
      return `the link from ${act.from} to ${act.to} is restored`;
    case 'slow':
      return `the link from ${act.from} to ${act.to} is ${act.ms > 0 ? 'slow' : 'back to normal speed'}`;
    case 'lose':
      return `the link from ${act.from} to ${act.to} ${act.perMille > 0 ? 'loses' : 'no longer loses'} messages`;
    case 'add':
      return 'an operator asks to add a node';
    case 'remove':
      return `an operator asks to remove node ${act.node}`;
    case 'replace':
      return `a new machine replaces node ${act.node}`;
  }
};

/** Describes the latest user action. The same action on both directions of a link is described as one. */
export const describeLastAct = (acts: readonly Act[]): string | undefined => {
  const last = acts.at(-1);
  if (last === undefined) return undefined;
  const before = acts.at(-2);
  const isBoth = before?.at === last.at && before.do === last.do && 'from' in before && 'from' in last && before.from === last.to;
  return isBoth ? describeAct(before).replace(/from (\w+) to/, 'between $1 and') : describeAct(last);
};

/** Names the last user action up to time `at`, as "in step N (…)", to say when an event happened. */
export const describeStep = (acts: readonly Act[], at: number): string => {
  const before = acts.filter((act) => act.at <= at);
  const last = before.at(-1);
  return last === undefined ? 'before the first step' : `in step ${before.length} (${describeAct(last)})`;
};

/** Describes the chosen values, each with the acceptors whose votes chose it and the step at which they did. */
export const describeChoices = (acts: readonly Act[], choices: readonly Choice[]): string =>
  choices
    .map(({ text, at, by }) => `${text}${by === undefined ? '' : ` by ${formatList(by.nodes)}`} ${describeStep(acts, at)}`)
    .join(', and ');
