import type { Flight, ProtocolAdapter, Reading } from '@synod/core/simulation';
import type { TracedEvent } from '@synod/core/tracing';
import type { NodeView, Standing } from '../history/picture.js';
import { type DisplayUpdates, TraceReader } from '../history/trace-reader.js';
import { changesOf } from './changes.js';
import { faultEventIn, unfinishedFaults } from './faults.js';
import { type FaultEvent, KIND, type SavedFlight, type SavedRecording, VERSION } from './format.js';
import { namedIn } from './named.js';

/** Duration in ms of a chunk, the unit in which the history is retained or evicted. */
const CHUNK_MS = 100;

/** Max total number of views, flights and lines retained. That is a few seconds of a busy history, which a browser opens instantly. */
const MAX_RETAINED_ITEMS = 40_000;

interface Chunk {
  readonly from: number;
  readonly news: DisplayUpdates;
  readonly troubles: readonly FaultEvent[];
}

const sizeOf = ({ news: { nodes, flights, lines } }: Chunk): number => nodes.length + flights.length + lines.length;

/** Records a running history for saving to a file. Of a long history only the end is retained. */
export class Recorder {
  readonly #reader: TraceReader;
  #pieces: Chunk[] = [];
  #size = 0;
  #begins = 0;
  #troubles: FaultEvent[] = [];
  /** The state at the start of the first retained chunk. */
  readonly #before = {
    views: new Map<string, NodeView>(),
    members: [] as DisplayUpdates['members'],
    troubles: [] as readonly FaultEvent[],
  };

  constructor(
    private readonly about: Pick<SavedRecording, 'protocol' | 'nodes' | 'roles' | 'seed'>,
    /** The membership state of the nodes that are not members, yet or ever. */
    standings: ReadonlyMap<string, Standing>,
    reading: Reading & Partial<Pick<ProtocolAdapter, 'idle'>>,
    private readonly most = MAX_RETAINED_ITEMS,
  ) {
    const members = about.nodes.filter((node) => !standings.has(node));
    this.#reader = new TraceReader(members, reading);
    for (const [node, standing] of standings) this.#reader.join(node, standing);
  }

  /** Processes a trace event. Assign it to `Trace.sink`. */
  readonly tell = (event: TracedEvent): void => {
    if (event.at >= this.#begins + CHUNK_MS) this.#cut(event.at);
    this.#reader.tell(event);
    const trouble = faultEventIn(event);
    if (trouble !== undefined) this.#troubles.push(trouble);
  };

  /** Applies an event to a node's view without adding it to the transcript. */
  see(event: TracedEvent): void {
    this.#reader.see(event);
  }

  /** Adds a transcript line that does not come from an event. */
  say(at: number, text: string): void {
    this.#reader.say(at, text);
  }

  /** Processes a departing frame. Assign it to `Trace.flights`. */
  readonly depart = (flight: Flight): void => {
    // Frames to a broker are skipped, because the diagram does not show brokers.
    if (this.about.nodes.includes(flight.to)) this.#reader.depart(flight);
  };

  /** Ends the recording at time `to`, and returns it in the file format. */
  end(to: number, violation?: string): SavedRecording {
    this.#cut(to);
    const from = this.#pieces[0]?.from ?? 0;
    const before = [...this.#before.views.values()].map((view) => ({ at: from, view }));
    const nodes = [...before, ...this.#pieces.flatMap(({ news }) => news.nodes)];
    const told = violation === undefined ? undefined : this.#reader.readable(violation);
    const keeps = this.#cellsThatMatter(told ?? '');
    return {
      kind: KIND,
      version: VERSION,
      ...this.about,
      ...(told !== undefined && { violation: told }),
      ...{ from, to },
      views: this.about.nodes
        .flatMap((node) =>
          changesOf(
            nodes.filter(({ view }) => view.node === node),
            keeps,
          ),
        )
        .sort((a, b) => a.at - b.at),
      flights: this.#flights(),
      lines: this.#pieces.flatMap(({ news }) => news.lines.map(({ at, text }) => ({ at, text: this.#reader.readable(text) }))),
      members: [...this.#before.members.map(({ view }) => ({ at: from, view })), ...this.#pieces.flatMap(({ news }) => news.members)],
      troubles: [
        ...this.#before.troubles.map((trouble) => ({ ...trouble, at: from })),
        ...this.#pieces.flatMap(({ troubles }) => troubles),
      ],
    };
  }

  #flights(): readonly SavedFlight[] {
    const lost = new Map(this.#pieces.flatMap(({ news }) => news.lost.map(({ id, ...how }) => [id, how] as const)));
    return this.#pieces.flatMap(({ news }) =>
      news.flights.map(({ id, kind: _kind, messages, ...flight }) => {
        const how = lost.get(id);
        return { ...flight, messages: messages.map((message) => this.#reader.readable(message)), ...(how !== undefined && { lost: how }) };
      }),
    );
  }

  /**
   * Selects the cells to save, since a long log has thousands: the cells that change during the recording, the last few before it, and the
   * ones that the violation mentions.
   */
  #cellsThatMatter(told: string): (cell: string) => boolean {
    const { cells } = namedIn(told, this.about.nodes);
    const kept = new Set(cells);
    const seen = new Map([...this.#before.views].map(([node, view]) => [node, new Set(view.cells)]));
    for (const view of this.#before.views.values()) for (const { at } of view.cells.slice(-EARLIER_CELLS)) kept.add(at);
    for (const { news } of this.#pieces)
      for (const { view } of news.nodes)
        for (const cell of view.cells.slice(-CHECKED_CELLS)) if (seen.get(view.node)?.has(cell) !== true) kept.add(cell.at);
    return (cell) => kept.has(cell);
  }

  #cut(now: number): void {
    const piece = { from: this.#begins, news: this.#reader.take(now), troubles: this.#troubles };
    this.#pieces.push(piece);
    this.#size += sizeOf(piece);
    this.#troubles = [];
    this.#begins = now;
    while (this.#size > this.most && this.#pieces.length > 1) this.#forget(this.#pieces.shift() as Chunk);
  }

  #forget(piece: Chunk): void {
    this.#size -= sizeOf(piece);
    for (const { view } of piece.news.nodes) this.#before.views.set(view.node, view);
    if (piece.news.members.length > 0) this.#before.members = piece.news.members.slice(-1);
    this.#before.troubles = unfinishedFaults([...this.#before.troubles, ...piece.troubles]);
  }
}

/** Number of cells per node that are kept from before the retained period. */
const EARLIER_CELLS = 4;
/** Number of a node's newest cells that are checked for changes. Older ones do not change. */
const CHECKED_CELLS = 64;
