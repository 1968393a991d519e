import { topology } from '@synod/core';
import { majoritiesIn, sharedBy } from '../page/majorities.js';
import { COLOURS, Values } from '../page/values.js';
import type { Shown } from '../viewer/shown.js';
import { choicesIn } from './choices.js';
import { faultsAt } from './faults.js';
import type { SavedRecording } from './format.js';
import { type Named, namedIn } from './named.js';
import { recordingOf } from './read.js';
import { linksOf, votesIn, withNamed } from './shown.js';
import { allLinesOf, storyOf } from './story.js';

/**
 * Returns colors for the values of the cells that the violation mentions, or of all cells if it mentions none. Returns undefined if there
 * are more values than colors, as in a log with thousands.
 */
const valuesIn = ({ views }: SavedRecording, { cells: named }: Named): Values | undefined => {
  const texts = new Set<string>();
  for (const { cells = [] } of views)
    for (const { at, vote, chosen } of cells)
      if (named.size === 0 || named.has(at)) for (const text of [vote?.text, chosen]) if (text !== undefined) texts.add(text);
  return texts.size > COLOURS ? undefined : new Values([...texts]);
};

const proofOf =
  ({ cells }: Named): NonNullable<Shown['proofIn']> =>
  (nodes) => {
    const [cell, ...others] = cells;
    const members = nodes.filter(({ standing }) => standing !== 'asks');
    const majorities = cell === undefined || others.length > 0 ? [] : majoritiesIn(members, choicesIn(members, cell), true);
    return { majorities, shared: sharedBy(majorities) };
  };

/** Prepares a saved recording for the viewer: the violation's nodes and cells are highlighted, and its lines are shown first. */
export const shownOf = (saved: SavedRecording): Shown => {
  const about = namedIn(saved.violation ?? '', saved.nodes);
  const votes = votesIn(saved.views, about);
  return {
    recording: recordingOf(saved),
    ...{ from: saved.from, begun: saved.begun, about },
    cluster: topology(saved.roles),
    lines: allLinesOf(saved, about),
    story: storyOf(saved, about),
    besides: saved.violation === undefined ? 'not only leadership changes' : 'not only those related to the violation',
    linksAt: (time) => linksOf(faultsAt(saved.troubles, time)),
    drawn: (nodes, time) => withNamed(nodes, time, about, votes),
    proofIn: proofOf(about),
    values: valuesIn(saved, about),
  };
};
