import type { WaitingView } from '../history/held-messages.js';
import type { Recorded } from '../history/recording.js';
import type { Named } from './labels.js';
import { onTheWay, type Point } from './places.js';
import { plain } from './plain.js';
import { short } from './short.js';
import { spread } from './spread.js';

/** What is lost at once is seen after this part of the way, and not on its node. */
const LEFT = 0.12;
/** A message is never nearer to a node than this part of the way: there is room for its name. */
const APART = 0.1;
/** Of a message, beside its mark. */
const MOST_LETTERS = 32;

/** A message in few letters: of a log, its slot is in the transcript. */
const nameOf = (words: string): string =>
  short(
    plain(words)
      .replace(/,? (?:from |for |in )?slots? \d+(?:-\d+)?(?: =)?/, '')
      .replace(/ \([^)]*\)/, ''),
    MOST_LETTERS,
  );

/** How much of its way a message has done, or had done when it was lost. */
const partOf = ({ leaves, arrives, lost }: Recorded, time: number): number => {
  const part = (Math.min(time, lost?.at ?? time) - leaves) / Math.max(arrives - leaves, 0.001);
  return Math.min(1, Math.max(lost !== undefined && time >= lost.at ? LEFT : 0, part));
};

/** Where a message stands if nothing may move: on the middle of its way, or apart from others on the same way. */
const standing = (flight: Recorded, flights: readonly Recorded[]): number => {
  const same = flights.filter(({ from, to }) => from === flight.from && to === flight.to);
  return (same.indexOf(flight) + 1) / (same.length + 1);
};

/** Between the middles of two messages on the same way, in units of the picture: so both are seen. */
const BETWEEN = 26;

/** What a message does, by which it has its form. */
export type Form = 'asks' | 'promises' | 'proposes' | 'votes' | 'refuses' | 'tells';

const FORMS: readonly (readonly [words: RegExp, form: Form])[] = [
  [/^(?:prepare|may I|do you|what have you)\b/, 'asks'],
  [/^(?:promise|I hear|what I)\b/, 'promises'],
  [/^(?:accept|propose|pre-accept)\b/, 'proposes'],
  [/^(?:accepted|voted|pre-accepted)\b/, 'votes'],
  [/^nack\b/, 'refuses'],
];

const formOf = (words: string): Form => FORMS.find(([pattern]) => pattern.test(words))?.[1] ?? 'tells';

/** A message that is drawn. */
export interface Mark extends Named {
  readonly looks: 'mark' | 'mark lost' | 'mark routine' | 'mark waiting';
  readonly form: Form;
  /** Where it goes, in degrees: 0 is to the right, 90 down. */
  readonly angle: number;
  /** The ends of its way, where nothing may move: an arrow shows all of it. */
  readonly way?: readonly [from: Point, to: Point];
  /** All that is to be told of it. */
  readonly title: string;
  /** If it waits for somebody to let it arrive. */
  readonly waits?: WaitingView;
}

interface Marking {
  readonly flights: readonly Recorded[];
  readonly waiting: readonly WaitingView[];
  readonly time: number;
  /** Nothing may move. */
  readonly isStill: boolean;
  readonly place: (node: string) => Point;
}

/** Where each message is. */
export const marksAt = ({ flights, waiting, time, isStill, place }: Marking): readonly Mark[] => {
  const ways = new Map<string, Recorded[]>();
  for (const flight of flights) {
    const way = `${flight.from} ${flight.to}`;
    ways.set(way, [...(ways.get(way) ?? []), flight]);
  }
  const flying = [...ways.values()].flatMap((same) => {
    const { from, to } = same[0] as Recorded;
    const on = (part: number): Point => onTheWay(place(from), place(to), part);
    const [begin, end] = [on(0), on(1)];
    const parts = same.map((flight) => APART + (1 - 2 * APART) * (isStill ? standing(flight, flights) : partOf(flight, time)));
    const apart = spread(parts, BETWEEN / Math.hypot(end.x - begin.x, end.y - begin.y), APART);
    return same.map((flight, i) => ({
      ...markOf(flight, on(apart[i] as number), angleOf(begin, end), time),
      ...(isStill && !flight.isRoutine && { way: [begin, end] as const }),
    }));
  });
  return [...flying, ...waiting.map((view) => waitingMark(view, waiting, place))];
};

const angleOf = (from: Point, to: Point): number => Math.round((Math.atan2(to.y - from.y, to.x - from.x) * 180) / Math.PI);

/** Worked out once for each flight, and not in each frame. */
const kinds = new WeakMap<Recorded, Pick<Mark, 'text' | 'form'>>();

const kindOf = (flight: Recorded): Pick<Mark, 'text' | 'form'> => {
  const words = flight.messages[0] as string;
  const kind = kinds.get(flight) ?? { text: flight.isRoutine ? '' : nameOf(words), form: formOf(plain(words)) };
  kinds.set(flight, kind);
  return kind;
};

const markOf = (flight: Recorded, at: Point, angle: number, time: number): Mark => {
  const { id, lost, isRoutine, messages } = flight;
  const isLost = lost !== undefined && time >= lost.at;
  return {
    id: String(id),
    at,
    angle,
    ...kindOf(flight),
    looks: isLost ? 'mark lost' : isRoutine ? 'mark routine' : 'mark',
    title: isLost ? `${messages.join('; ')} (${lost.why})` : messages.join('; '),
  };
};

const waitingMark = (view: WaitingView, waiting: readonly WaitingView[], place: Marking['place']): Mark => {
  const same = waiting.filter(({ from, to }) => from === view.from && to === view.to);
  const part = APART + (0.5 * same.indexOf(view)) / same.length;
  return {
    id: `${view.from} ${view.to} ${view.what}`,
    at: onTheWay(place(view.from), place(view.to), part),
    angle: angleOf(place(view.from), place(view.to)),
    text: nameOf(view.text),
    form: formOf(view.text),
    looks: 'mark waiting',
    title: `${view.text}: waits`,
    waits: view,
  };
};
