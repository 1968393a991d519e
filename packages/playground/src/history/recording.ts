import type { HeldMessageView } from './held-messages.js';
import type { MembersView } from './membership-view-builder.js';
import type { NodeView } from './node-view-builder.js';
import type { RuleViolation, Update } from './scenario-runner.js';
import type { FlightView } from './trace-reader.js';

/** A recorded network frame (messages sent together from one node to another). `lost` gives when and why it was lost, if it was. */
export interface RecordedFlight extends FlightView {
  readonly lost?: { readonly at: number; readonly why: string };
}

/** What the playground displays at one point in time of a run: the nodes, the messages in flight and the membership. */
export interface Moment {
  readonly nodes: readonly NodeView[];
  /** The network frames to draw: those in flight, and those lost so recently that they are still shown. */
  readonly flights: readonly RecordedFlight[];
  /** The cluster's membership at this moment; undefined if it has never changed. */
  readonly members: MembersView | undefined;
  /** Held messages that the user may deliver, if messages are delivered by hand. */
  readonly waiting: readonly HeldMessageView[];
}

/** Default time in ms for which a lost message stays visible in the diagram. It is tuned to the playground's slow simulated network. */
const LOST_FRAME_VISIBLE_MS = 15;

/** Time in ms from the arrival of a message until the receiving node's card shows the effects of that message. */
const PROCESSING_TIME_MS = 1.5;
/** Max time in ms between message arrivals that playback treats as simultaneous, so that it pauses once for all of them. */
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

/** The recorded timeline of one run of a cluster: its node states and messages, from which any moment can be displayed again. */
export class Recording {
  readonly #nodes = new Map<string, TimedView<NodeView>[]>();
  /** The state changes of all nodes, in the order in which they were recorded. */
  readonly views: TimedView<NodeView>[] = [];
  readonly #flights: RecordedFlight[] = [];
  readonly #members: TimedView<MembersView>[] = [];
  readonly #waiting: TimedView<readonly HeldMessageView[]>[] = [];
  /** The steps in which nodes violated the protocol because the user removed a rule of Paxos, in chronological order. */
  readonly offences: RuleViolation[] = [];
  readonly lines: { readonly at: number; readonly text: string }[] = [];
  #end = 0;
  /** The longest time in ms for which any recorded network frame is drawn. It bounds how far back to search for the frames of a moment. */
  #maxVisibleMs = 0;
  /** The nodes' displayed states, as last returned to the page. The same array is reused while nothing changes, to avoid re-rendering. */
  #shown: readonly NodeView[] = [];
  violation: string | undefined;

  /** Creates an empty recording of `nodes`. `lostVisibleMs` is how long a lost network frame stays visible in the diagram. */
  constructor(
    nodes: readonly string[],
    private readonly lostVisibleMs = LOST_FRAME_VISIBLE_MS,
  ) {
    for (const node of nodes) this.#nodes.set(node, []);
  }

  /** The time in ms, since the run started, up to which the run has been recorded. */
  get end(): number {
    return this.#end;
  }

  add({ now, nodes, flights, lost, lines, members, violation, waiting = [], offences = [] }: Update): void {
    for (const update of nodes) this.#viewsOf(update.view.node).push(update);
    this.views.push(...nodes);
    this.#members.push(...members);
    this.#waiting.push(...waiting);
    this.offences.push(...offences);
    for (const flight of flights) {
      this.#flights.push(flight);
      this.#maxVisibleMs = Math.max(this.#maxVisibleMs, flight.arrives - flight.leaves);
    }
    for (const { id, at, why } of lost) {
      const flight = this.#flights[id];
      if (flight === undefined) continue;
      this.#flights[id] = { ...flight, lost: { at, why } };
      this.#maxVisibleMs = Math.max(this.#maxVisibleMs, at + this.lostVisibleMs - flight.leaves);
    }
    this.lines.push(...lines);
    this.#end = now;
    this.violation = violation;
  }

  at(time: number): Moment {
    const nodes = this.#nodesAt(time);
    const present = new Set(nodes.map(({ node }) => node));
    return {
      nodes,
      flights: this.#flightsAt(time).filter(({ from, to }) => present.has(from) && present.has(to)),
      members: this.#members[countUntil(this.#members, time, timeOf) - 1]?.view,
      waiting: this.#waiting[countUntil(this.#waiting, time, timeOf) - 1]?.view ?? [],
    };
  }

  /** Returns the earliest time, from `time` on, at which the nodes' displayed states satisfy `test`; undefined if none is recorded. */
  firstTimeWhen(time: number, test: (nodes: readonly NodeView[]) => boolean): number | undefined {
    const changes = [...this.#nodes.values()].flatMap((views) => views.map(({ at }) => at).filter((at) => at > time));
    return [time, ...changes.sort((a, b) => a - b)].find((at) => test(this.#nodesAt(at)));
  }

  /** Returns the first time after `time` at which the node `from` sends a frame that starts with a message of this kind. */
  nextDeparture(time: number, { from, kind }: Pick<FlightView, 'from' | 'kind'>): number | undefined {
    return this.#flights.find((flight) => flight.leaves > time && flight.from === from && flight.kind === kind)?.leaves;
  }

  /** Returns the next time after `time` at which a node changes, or a non-routine message leaves or arrives. */
  nextChangeAfter(time: number): number {
    let next = Number.POSITIVE_INFINITY;
    const consider = (at: number): void => {
      if (at > time && at < next) next = at;
    };
    for (const views of this.#nodes.values()) consider(views[countUntil(views, time, timeOf)]?.at ?? next);
    for (let i = this.#firstVisibleIndex(time); i < this.#flights.length; i++) {
      const { isRoutine, leaves, arrives } = this.#flights[i] as RecordedFlight;
      if (leaves >= next) break;
      if (isRoutine) continue;
      consider(leaves);
      consider(arrives);
    }
    return next;
  }

  /**
   * Returns the first time in (`time`, `until`] at which a burst of messages has fully arrived, or undefined. Periodic messages, such as
   * heartbeats, do not count. Playback pauses there to show the burst's effects.
   */
  nextArrival(time: number, until: number): number | undefined {
    const arrivals: number[] = [];
    for (let i = this.#firstVisibleIndex(time - PROCESSING_TIME_MS); i < this.#flights.length; i++) {
      const { isRoutine, leaves, arrives, lost } = this.#flights[i] as RecordedFlight;
      if (leaves > until + ARRIVAL_GROUP_MS) break;
      if (!isRoutine && lost === undefined) arrivals.push(arrives + PROCESSING_TIME_MS);
    }
    return arrivals
      .filter((at) => at > time && at <= until && !arrivals.some((other) => other > at && other <= at + ARRIVAL_GROUP_MS))
      .sort((a, b) => a - b)[0];
  }

  /** Returns the last time before `time` at which a node changed, or a non-routine message left or arrived; 0 if there is none. */
  lastChangeBefore(time: number): number {
    let last = 0;
    const consider = (at: number | undefined): void => {
      if (at !== undefined && at < time && at > last) last = at;
    };
    for (const views of this.#nodes.values()) consider(views.findLast(({ at }) => at < time)?.at);
    for (let i = countUntil(this.#flights, time, leavesAt) - 1; i >= 0; i--) {
      const { isRoutine, leaves, arrives } = this.#flights[i] as RecordedFlight;
      if (leaves + this.#maxVisibleMs < last) break;
      if (isRoutine) continue;
      consider(leaves);
      consider(arrives);
    }
    return last;
  }

  #viewsOf(node: string): TimedView<NodeView>[] {
    return this.#nodes.getOrInsert(node, []);
  }

  #nodesAt(time: number): readonly NodeView[] {
    const views = [...this.#nodes.values()]
      .flatMap((views) => views[countUntil(views, time, timeOf) - 1]?.view ?? [])
      .filter(({ standing }) => standing !== 'gone');
    const isSame = views.length === this.#shown.length && views.every((view, i) => view === this.#shown[i]);
    if (!isSame) this.#shown = views;
    return this.#shown;
  }

  /** Returns the index in `#flights` of the first network frame that the diagram may still draw at `time`. */
  #firstVisibleIndex(time: number): number {
    return countUntil(this.#flights, time - this.#maxVisibleMs - 1, leavesAt);
  }

  #flightsAt(time: number): readonly RecordedFlight[] {
    return this.#flights.slice(this.#firstVisibleIndex(time), countUntil(this.#flights, time, leavesAt)).filter(({ arrives, lost }) => {
      return time < (lost === undefined ? arrives : lost.at + this.lostVisibleMs);
    });
  }
}
