import type { WaitingView } from './held-messages.js';
import type { MembersView } from './members.js';
import type { NodeView } from './picture.js';
import type { Offence, Update } from './play.js';
import type { FlightView } from './trace-reader.js';

/** A frame in flight, with the time and reason of its loss if it was lost. */
export interface Recorded extends FlightView {
  readonly lost?: { readonly at: number; readonly why: string };
}

/** The displayed state of a history at one point in time. */
export interface Moment {
  readonly nodes: readonly NodeView[];
  /** Frames that are in flight, or were lost a moment ago. */
  readonly flights: readonly Recorded[];
  /** The membership; undefined if it has never changed. */
  readonly members: MembersView | undefined;
  /** Held messages that the user may deliver, if messages are delivered by hand. */
  readonly waiting: readonly WaitingView[];
}

/** Default time in ms for which a lost frame stays visible. It suits the slow simulated network. */
const LOST_FRAME_VISIBLE_MS = 15;

/** Time in ms after a frame's arrival by which the receiving node shows its effects. */
const PROCESSING_TIME_MS = 1.5;
/** Max time in ms between arrivals that count as one group. */
const ARRIVAL_GROUP_MS = 6;

/** Returns the number of elements of `list`, which is sorted by time, that are not later than `time`. */
const countUntil = <T>(list: readonly T[], time: number, timeOf: (each: T) => number): number => {
  let [low, high] = [0, list.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (timeOf(list[middle] as T) <= time) low = middle + 1;
    else high = middle;
  }
  return low;
};

interface TimedView<View> {
  readonly at: number;
  readonly view: View;
}
const timeOf = ({ at }: TimedView<unknown>): number => at;
const leavesAt = ({ leaves }: FlightView): number => leaves;

/** The recorded timeline of a history, from which any moment can be displayed again. */
export class Recording {
  readonly #nodes = new Map<string, TimedView<NodeView>[]>();
  /** The state changes of all nodes, in the order in which they were recorded. */
  readonly views: TimedView<NodeView>[] = [];
  readonly #flights: Recorded[] = [];
  readonly #members: TimedView<MembersView>[] = [];
  readonly #waiting: TimedView<readonly WaitingView[]>[] = [];
  /** The protocol violations of the nodes, in chronological order. */
  readonly offences: Offence[] = [];
  readonly lines: { readonly at: number; readonly text: string }[] = [];
  #end = 0;
  /** The longest time in ms for which any frame is visible. */
  #longest = 0;
  /** The node views returned last. The same array is reused while nothing changes, to avoid re-rendering. */
  #shown: readonly NodeView[] = [];
  violation: string | undefined;

  /** `seenLost` is the time in ms for which a lost frame stays visible. */
  constructor(
    nodes: readonly string[],
    private readonly seenLost = LOST_FRAME_VISIBLE_MS,
  ) {
    for (const node of nodes) this.#nodes.set(node, []);
  }

  /** The time in ms up to which the history is recorded. */
  get end(): number {
    return this.#end;
  }

  add({ now, nodes, flights, lost, lines, members, violation, waiting = [], offences = [] }: Update): void {
    for (const news of nodes) this.#of(news.view.node).push(news);
    this.views.push(...nodes);
    this.#members.push(...members);
    this.#waiting.push(...waiting);
    this.offences.push(...offences);
    for (const flight of flights) {
      this.#flights.push(flight);
      this.#longest = Math.max(this.#longest, flight.arrives - flight.leaves);
    }
    for (const { id, at, why } of lost) {
      const flight = this.#flights[id];
      if (flight === undefined) continue;
      this.#flights[id] = { ...flight, lost: { at, why } };
      this.#longest = Math.max(this.#longest, at + this.seenLost - flight.leaves);
    }
    this.lines.push(...lines);
    this.#end = now;
    this.violation = violation;
  }

  at(time: number): Moment {
    const nodes = this.#nodesAt(time);
    const there = new Set(nodes.map(({ node }) => node));
    return {
      nodes,
      flights: this.#flightsAt(time).filter(({ from, to }) => there.has(from) && there.has(to)),
      members: this.#members[countUntil(this.#members, time, timeOf) - 1]?.view,
      waiting: this.#waiting[countUntil(this.#waiting, time, timeOf) - 1]?.view ?? [],
    };
  }

  /** Returns the first time, from `time` on, at which `test` is true of the nodes. */
  first(time: number, test: (nodes: readonly NodeView[]) => boolean): number | undefined {
    const changes = [...this.#nodes.values()].flatMap((views) => views.map(({ at }) => at).filter((at) => at > time));
    return [time, ...changes.sort((a, b) => a - b)].find((at) => test(this.#nodesAt(at)));
  }

  /** Returns the first time after `time` at which the node `from` sends a frame that starts with a message of this kind. */
  departure(time: number, { from, kind }: Pick<FlightView, 'from' | 'kind'>): number | undefined {
    return this.#flights.find((flight) => flight.leaves > time && flight.from === from && flight.kind === kind)?.leaves;
  }

  /** Returns the next time after `time` at which a node changes, or a non-routine message leaves or arrives. */
  after(time: number): number {
    let next = Number.POSITIVE_INFINITY;
    const take = (at: number): void => {
      if (at > time && at < next) next = at;
    };
    for (const views of this.#nodes.values()) take(views[countUntil(views, time, timeOf)]?.at ?? next);
    for (let i = this.#oldest(time); i < this.#flights.length; i++) {
      const { isRoutine, leaves, arrives } = this.#flights[i] as Recorded;
      if (leaves >= next) break;
      if (isRoutine) continue;
      take(leaves);
      take(arrives);
    }
    return next;
  }

  /** Returns the first time after `time`, and not after `until`, at which a group of messages that traveled together has arrived. */
  arrival(time: number, until: number): number | undefined {
    const arrivals: number[] = [];
    for (let i = this.#oldest(time - PROCESSING_TIME_MS); i < this.#flights.length; i++) {
      const { isRoutine, leaves, arrives, lost } = this.#flights[i] as Recorded;
      if (leaves > until + ARRIVAL_GROUP_MS) break;
      if (!isRoutine && lost === undefined) arrivals.push(arrives + PROCESSING_TIME_MS);
    }
    return arrivals
      .filter((at) => at > time && at <= until && !arrivals.some((other) => other > at && other <= at + ARRIVAL_GROUP_MS))
      .sort((a, b) => a - b)[0];
  }

  /** Returns the last time before `time` at which a node changed, or a non-routine message left or arrived; 0 if there is none. */
  before(time: number): number {
    let last = 0;
    const take = (at: number | undefined): void => {
      if (at !== undefined && at < time && at > last) last = at;
    };
    for (const views of this.#nodes.values()) take(views.findLast(({ at }) => at < time)?.at);
    for (let i = countUntil(this.#flights, time, leavesAt) - 1; i >= 0; i--) {
      const { isRoutine, leaves, arrives } = this.#flights[i] as Recorded;
      if (leaves + this.#longest < last) break;
      if (isRoutine) continue;
      take(leaves);
      take(arrives);
    }
    return last;
  }

  #of(node: string): TimedView<NodeView>[] {
    const views = this.#nodes.get(node) ?? [];
    this.#nodes.set(node, views);
    return views;
  }

  #nodesAt(time: number): readonly NodeView[] {
    const views = [...this.#nodes.values()]
      .flatMap((views) => views[countUntil(views, time, timeOf) - 1]?.view ?? [])
      .filter(({ standing }) => standing !== 'gone');
    const isSame = views.length === this.#shown.length && views.every((view, i) => view === this.#shown[i]);
    if (!isSame) this.#shown = views;
    return this.#shown;
  }

  /** Returns the index of the first frame that may still be visible at `time`. */
  #oldest(time: number): number {
    return countUntil(this.#flights, time - this.#longest - 1, leavesAt);
  }

  #flightsAt(time: number): readonly Recorded[] {
    return this.#flights.slice(this.#oldest(time), countUntil(this.#flights, time, leavesAt)).filter(({ arrives, lost }) => {
      return time < (lost === undefined ? arrives : lost.at + this.seenLost);
    });
  }
}
