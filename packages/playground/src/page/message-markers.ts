import type { HeldMessageView } from '../history/held-messages.js';
import type { RecordedFlight } from '../history/recording.js';
import { labelOf, paxosKindOf, slotValuesIn } from '../history/text-patterns.js';
import { type Point, pointOnPath } from './geometry.js';
import type { LabeledItem } from './label-layout.js';
import { spread } from './spread-positions.js';
import { truncate } from './truncate.js';

/** Min fraction of the path at which a lost message is drawn, so that one that is lost immediately does not sit on its sender. */
const MIN_LOST_FRACTION = 0.12;
/** Min distance of a message from a node, as a fraction of the path. It leaves space for the label. */
const MIN_NODE_GAP_FRACTION = 0.1;
/** Max length of a message's label, in characters. */
const MAX_LABEL_CHARACTERS = 32;

const nameOf = (description: string): string => truncate(labelOf(description), MAX_LABEL_CHARACTERS);

/** Max number of messages of one frame that its label names. */
const MAX_LABELED_MESSAGES = 2;

/** Names a frame's first message, and a further one if that carries another value. The brief form has only the values. */
const frameLabelOf = (messages: readonly string[]): Pick<Mark, 'text' | 'brief'> => {
  const values = messages.map(slotValuesIn);
  const named = messages
    .filter((_, i) => i === 0 || (values[i] !== undefined && values.indexOf(values[i]) === i))
    .slice(0, MAX_LABELED_MESSAGES);
  const brief = named.flatMap((message) => slotValuesIn(message) ?? []).join(', ');
  return { text: named.map(nameOf).join(', '), brief: truncate(brief, MAX_LABEL_CHARACTERS) || undefined };
};

/** Returns the fraction of its path that a message has traveled, or had traveled when it was lost. */
const progressOf = ({ leaves, arrives, lost }: RecordedFlight, time: number): number => {
  const fraction = (Math.min(time, lost?.at ?? time) - leaves) / Math.max(arrives - leaves, 0.001);
  return Math.min(1, Math.max(lost !== undefined && time >= lost.at ? MIN_LOST_FRACTION : 0, fraction));
};

/** Min distance between the centers of two messages on the same path, in SVG units, so that both are visible. */
const MIN_MARK_DISTANCE = 26;

/** The purpose of a message, which determines its shape. */
export type Form = 'asks' | 'promises' | 'proposes' | 'votes' | 'refuses' | 'tells';

/**
 * Maps the message kinds of all protocols to their `Form`, which determines the shape of their marker. Other kinds are drawn as plain
 * arrows.
 */
const FORMS: readonly (readonly [form: Form, kinds: readonly string[]])[] = [
  ['asks', ['prepare', 'probe', 'enrol', 'begin']],
  ['promises', ['promise', 'promised', 'probed', 'enrolled', 'reported']],
  ['proposes', ['accept', 'fastPropose', 'preAccept']],
  ['votes', ['accepted', 'fastAccepted', 'preAccepted']],
  ['refuses', ['nack']],
];

const formOf = (kind = ''): Form => FORMS.find(([, kinds]) => kinds.includes(kind))?.[0] ?? 'tells';

export interface Mark extends LabeledItem {
  readonly looks: 'mark' | 'mark lost' | 'mark routine' | 'mark waiting';
  readonly form: Form;
  /** The direction of travel in degrees: 0 is right, 90 is down. */
  readonly angle: number;
  /** The ends of the message's path. Set in reduced-motion mode, where an arrow shows the whole path. */
  readonly way?: readonly [from: Point, to: Point];
  /** The description of the message that the label names. A frame may carry others too. */
  readonly subject: string;
  /** The full description, shown as a tooltip. */
  readonly title: string;
  /** Set if the message is held until the user delivers it. */
  readonly waits?: HeldMessageView;
}

interface Marking {
  readonly flights: readonly RecordedFlight[];
  readonly waiting: readonly HeldMessageView[];
  readonly time: number;
  /** True to draw messages at fixed positions instead of animating them (reduced-motion mode). */
  readonly isStill: boolean;
  readonly place: (node: string) => Point;
}

/** Returns the marker of each message, positioned for the given time. */
export const marksAt = ({ flights, waiting, time, isStill: isReducedMotion, place }: Marking): readonly Mark[] => {
  const flightsByPath = Map.groupBy(flights, ({ from, to }) => `${from} ${to}`);
  const flying = [...flightsByPath.values()].flatMap((onPath) => {
    const { from, to } = onPath[0] as RecordedFlight;
    const on = (fraction: number): Point => pointOnPath(place(from), place(to), fraction);
    const [begin, end] = [on(0), on(1)];
    // In reduced-motion mode, the messages on a path have fixed, evenly spaced positions.
    const fractions = onPath.map(
      (flight, i) =>
        MIN_NODE_GAP_FRACTION +
        (1 - 2 * MIN_NODE_GAP_FRACTION) * (isReducedMotion ? (i + 1) / (onPath.length + 1) : progressOf(flight, time)),
    );
    const spaced = spread(fractions, MIN_MARK_DISTANCE / Math.hypot(end.x - begin.x, end.y - begin.y), MIN_NODE_GAP_FRACTION);
    return onPath.map((flight, i) => ({
      ...markOf(flight, on(spaced[i] as number), angleOf(begin, end), time),
      ...(isReducedMotion && !flight.isRoutine && { way: [begin, end] as const }),
    }));
  });
  return [...flying, ...waiting.map((view) => waitingMark(view, waiting, place))];
};

const angleOf = (from: Point, to: Point): number => Math.round((Math.atan2(to.y - from.y, to.x - from.x) * 180) / Math.PI);

const ROUTINE = { text: '', form: 'tells' } as const;

/** Caches the marker label and shape of each network frame in flight, so that they are not recomputed at every repaint. */
const kinds = new WeakMap<RecordedFlight, Pick<Mark, 'text' | 'brief' | 'form'>>();

const kindOf = (flight: RecordedFlight): Pick<Mark, 'text' | 'brief' | 'form'> => {
  const description = flight.messages[0] as string;
  const kind =
    kinds.get(flight) ??
    (flight.isRoutine ? ROUTINE : { ...frameLabelOf(flight.messages), form: formOf(flight.kind ?? paxosKindOf(description)) });
  kinds.set(flight, kind);
  return kind;
};

const markOf = (flight: RecordedFlight, at: Point, angle: number, time: number): Mark => {
  const { id, lost, isRoutine, messages } = flight;
  const isLost = lost !== undefined && time >= lost.at;
  return {
    id: String(id),
    at,
    angle,
    ...kindOf(flight),
    looks: isLost ? 'mark lost' : isRoutine ? 'mark routine' : 'mark',
    subject: messages[0] as string,
    title: isLost ? `${messages.join('; ')} (${lost.why})` : messages.join('; '),
  };
};

const waitingMark = (view: HeldMessageView, waiting: readonly HeldMessageView[], place: Marking['place']): Mark => {
  const onPath = waiting.filter(({ from, to }) => from === view.from && to === view.to);
  const fraction = MIN_NODE_GAP_FRACTION + (0.5 * onPath.indexOf(view)) / onPath.length;
  return {
    id: `${view.from} ${view.to} ${view.what}`,
    at: pointOnPath(place(view.from), place(view.to), fraction),
    angle: angleOf(place(view.from), place(view.to)),
    text: nameOf(view.text),
    form: formOf(view.kind),
    looks: 'mark waiting',
    subject: view.text,
    title: `${view.text} (click to deliver)`,
    waits: view,
  };
};
