import { topology } from '@synod/core';
import { majoritiesIn, sharedBy } from '../page/majorities.js';
import { COLOURS, ValueColors } from '../page/value-colors.js';
import type { PreparedRecording } from '../viewer/prepared-recording.js';
import { choicesIn } from './chosen-values.js';
import { linksOf, votesIn, withNamed } from './diagram-state.js';
import type { SavedRecording } from './format.js';
import { recordingOf } from './parse-recording.js';
import { faultsAt } from './recorded-faults.js';
import { type MentionedEntities, namedIn } from './relevant-lines.js';
import { allLinesOf, storyOf } from './violation-lines.js';

/**
 * Assigns colors to the values of the slots or keys that the invariant violation mentions, or of all if it mentions none. Returns undefined
 * if there are more values than colors, as in a long log.
 */
const valuesIn = ({ views }: SavedRecording, { cells: named }: MentionedEntities): ValueColors | undefined => {
  const texts = new Set<string>();
  for (const { cells = [] } of views)
    for (const { at, vote, chosen } of cells)
      if (named.size === 0 || named.has(at)) for (const text of [vote?.text, chosen]) if (text !== undefined) texts.add(text);
  return texts.size > COLOURS ? undefined : new ValueColors([...texts]);
};

const proofOf =
  ({ cells }: MentionedEntities): NonNullable<PreparedRecording['proofIn']> =>
  (nodes) => {
    const [cell, ...others] = cells;
    const members = nodes.filter(({ standing }) => standing !== 'asks');
    const majorities = cell === undefined || others.length > 0 ? [] : majoritiesIn(members, choicesIn(members, cell), true);
    return { majorities, shared: sharedBy(majorities) };
  };

/**
 * Prepares a saved recording for the viewer. The nodes and slots that its invariant violation mentions are highlighted, and the transcript
 * initially shows the lines about them.
 */
export const shownOf = (saved: SavedRecording): PreparedRecording => {
  const about = namedIn(saved.violation ?? '', saved.nodes);
  const votes = votesIn(saved.views, about);
  return {
    recording: recordingOf(saved),
    ...{ from: saved.from, begun: saved.begun, about },
    cluster: topology(saved.roles),
    protocol: saved.protocol,
    lines: allLinesOf(saved, about),
    story: storyOf(saved, about),
    besides: saved.violation === undefined ? 'not only those about nodes and leaders' : 'not only those related to the violation',
    linksAt: (time) => linksOf(faultsAt(saved.troubles, time)),
    drawn: (nodes, time) => withNamed(nodes, time, about, votes),
    proofIn: proofOf(about),
    values: valuesIn(saved, about),
  };
};
