import type { NodeView } from '../history/node-view-builder.js';
import type { SavedRecording } from './format.js';
import { isAbout, isClusterLevelLine, type MentionedEntities } from './relevant-lines.js';
import { viewsOf } from './view-deltas.js';

type Lines = SavedRecording['lines'];

/**
 * Transcript lines within this many ms of the end of a recording are always shown with its invariant violation, since they happened at the
 * same moment.
 */
const VIOLATION_WINDOW_MS = 0.002;

/**
 * Returns a transcript line for each vote that a node lost in a crash because it was not durable yet. Covers only the slots or keys that
 * the invariant violation mentions.
 */
const lossesIn = ({ views }: SavedRecording, { cells: named }: MentionedEntities): Lines => {
  const last = new Map<string, NodeView>();
  return viewsOf(views).flatMap(({ at, view }) => {
    const { node, state, cells } = view;
    const before = last.get(node);
    last.set(node, view);
    if (before === undefined || before.state === 'down' || state !== 'down') return [];
    const lost = before.cells.filter(
      (cell) => named.has(cell.at) && cell.vote !== undefined && !cells.some((kept) => kept.at === cell.at && kept.vote !== undefined),
    );
    return lost.map((cell) => ({
      at,
      text: `${at.toFixed(3)}  ${node}  ✗ its vote in ${/^\d+$/.test(cell.at) ? `slot ${cell.at}` : `"${cell.at}"`} was not on its disk`,
    }));
  });
};

/** Returns all transcript lines of a recording. If there is a violation, adds the lost votes and a final line that names it. */
export const allLinesOf = (saved: SavedRecording, named: MentionedEntities): Lines => {
  const { to, violation } = saved;
  if (violation === undefined) return saved.lines;
  const [invariant] = violation.split(':');
  const lines = [...saved.lines, ...lossesIn(saved, named)].sort((a, b) => a.at - b.at);
  return [...lines, { at: to, text: `${to.toFixed(3)}  ✗ ${invariant}` }];
};

/**
 * Returns the transcript lines to show by default: those that explain the recording's invariant violation. For a recording of real nodes
 * without a violation, returns the lines about leadership and nodes.
 */
export const storyOf = (saved: SavedRecording, named: MentionedEntities): Lines =>
  saved.begun !== undefined && saved.violation === undefined
    ? saved.lines.filter(({ text }) => isClusterLevelLine(text))
    : allLinesOf(saved, named).filter(({ at, text }) => at >= saved.to - VIOLATION_WINDOW_MS || isAbout(named, text));
