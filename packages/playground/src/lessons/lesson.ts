import type { CellView } from '../history/cell-view.js';
import type { NodeView } from '../history/node-view-builder.js';
import type { Recording } from '../history/recording.js';
import type { Scenario } from '../history/scenario.js';
import { repliesAt } from '../page/client-requests.js';

/** A deep partial of `Whole`, used as a pattern. An explicit `undefined` requires the field to be absent. */
type Part<Whole> = { readonly [Key in keyof Whole]?: (Whole[Key] extends object | undefined ? Part<Whole[Key]> : Whole[Key]) | undefined };

/** A pattern that a node's view must match. Each listed cell must be present; other cells are ignored. */
export interface NodePattern extends Part<Omit<NodeView, 'cells'>> {
  readonly cells?: readonly (Pick<CellView, 'at'> & Part<CellView>)[];
}

/** One step of a lesson: its text, its question, and the condition under which it appears. */
export interface Caption {
  readonly text: string;
  /** A question to think about before continuing. The next caption answers it. */
  readonly asks?: string;
  /** The possible answers, the right one first; or the node that is the answer, which the user selects in the diagram. */
  readonly answers?: readonly [right: string, ...wrong: string[]] | { readonly node: string };
  /** Patterns by node name. The caption appears at the first moment, from the previous caption on, at which all of them match. */
  readonly when: Readonly<Record<string, NodePattern>>;
  /** An extra condition for showing this caption: since the previous caption, node `from` must have sent a message of this `kind`. */
  readonly sent?: { readonly from: string; readonly kind: string };
  /** An extra condition for showing this caption: since the previous caption, the client of the named node must have received a reply. */
  readonly replied?: string;
}

/** A scripted simulation run that teaches one concept. */
export interface Lesson {
  /** The lesson's identifier. It must not change, because URLs of the lesson contain it. */
  readonly id: string;
  readonly title: string;
  readonly scene: Scenario;
  /** The simulated time in ms at which the lesson starts and its first caption can appear. Everything earlier is setup. */
  readonly from: number;
  readonly captions: readonly Caption[];
  /** The closing text of the lesson, which explains why a value cannot change once it is chosen. */
  readonly safe: string;
  /** Papers to read next, in this order. */
  readonly reads?: readonly { readonly title: string; readonly url: string }[];
}

/** Returns the simulated time at which each of a lesson's captions appears. Omits the captions that the recording has not reached yet. */
export const momentsOf = ({ from, captions }: Pick<Lesson, 'from' | 'captions'>, recording: Recording): readonly number[] => {
  const moments: number[] = [];
  for (const { when, sent, replied } of captions) {
    const before = moments.at(-1) ?? from;
    const sentAt = sent === undefined ? before : recording.nextDeparture(before, sent);
    const repliedAt = replied === undefined ? before : repliesAt(replied, recording).find((at) => at > before);
    if (sentAt === undefined || repliedAt === undefined) break;
    const at = recording.firstTimeWhen(Math.max(sentAt, repliedAt), (nodes) =>
      Object.entries(when).every(([id, pattern]) =>
        matches(
          nodes.find(({ node }) => node === id),
          pattern,
        ),
      ),
    );
    if (at === undefined) break;
    moments.push(at);
  }
  return moments;
};

/**
 * True if the value `found` matches the partial pattern `wanted`, recursively. Each element of an array in the pattern may match at any
 * position.
 */
const matches = (found: unknown, wanted: unknown): boolean => {
  if (Array.isArray(wanted)) return Array.isArray(found) && wanted.every((each) => found.some((other) => matches(other, each)));
  if (typeof wanted !== 'object' || wanted === null) return found === wanted;
  return (
    typeof found === 'object' && found !== null && Object.entries(wanted).every(([key, value]) => matches((found as never)[key], value))
  );
};
