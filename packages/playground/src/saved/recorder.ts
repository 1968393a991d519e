import type { Flight, ProtocolAdapter, Reading } from '@synod/core/simulation';
import type { TracedEvent } from '@synod/core/tracing';
import type { NodeView, Standing } from '../history/picture.js';
import { type News, TraceReader } from '../history/trace-reader.js';
import { changesOf } from './changes.js';
import { KIND, type SavedFlight, type SavedRecording, type Trouble, VERSION } from './format.js';
import { namedIn } from './named.js';
import { lasting, troubleIn } from './troubles.js';

/** Duration in ms of a chunk, the unit in which the history is retained or evicted. */
const PIECE = 100;

/** Max total number of views, flights and lines retained. That is a few seconds of a busy history, which a browser opens instantly. */
const MOST = 40_000;

interface Piece {
  readonly from: number;
  readonly news: News;
  readonly troubles: readonly Trouble[];
}

const sizeOf = ({ news: { nodes, flights, lines } }: Piece): number => nodes.length + flights.length + lines.length;

/** Records a running history for saving to a file. Of a long history only the end is retained. */
export class Recorder {
  readonly #reader: TraceReader;
  #pieces: Piece[] = [];
  #size = 0;
  #begins = 0;
  #troubles: Trouble[] = [];
  /** The state at the start of the first retained chunk. */
  readonly #before = { views: new Map<string, NodeView>(), members: [] as News['members'], troubles: [] as readonly Trouble[] };

  constructor(
    private readonly about: Pick<SavedRecording, 'protocol' | 'nodes' | 'roles' | 'seed'>,
    /** The membership state of the nodes that are not members, yet or ever. */
    standings: ReadonlyMap<string, Standing>,
    reading: Reading & Partial<Pick<ProtocolAdapter, 'idle'>>,
    private readonly most = MOST,
  ) {
    const members = about.nodes.filter((node) => !standings.has(node));
    this.#reader = new TraceReader(members, reading);
    for (const [node, standing] of standings) this.#reader.join(node, standing);
  }

  /** Processes a trace event. Assign it to `Trace.sink`. */
  readonly tell = (event: TracedEvent): void => {
    if (event.at >= this.#begins + PIECE) this.#cut(event.at);
    this.#reader.tell(event);
    const trouble = troubleIn(event);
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
    for (const view of this.#before.views.values()) for (const { at } of view.cells.slice(-LAST)) kept.add(at);
    for (const { news } of this.#pieces)
      for (const { view } of news.nodes)
        for (const cell of view.cells.slice(-WINDOW)) if (seen.get(view.node)?.has(cell) !== true) kept.add(cell.at);
    return (cell) => kept.has(cell);
  }

  #cut(now: number): void {
    const piece = { from: this.#begins, news: this.#reader.take(now), troubles: this.#troubles };
    this.#pieces.push(piece);
    this.#size += sizeOf(piece);
    this.#troubles = [];
    this.#begins = now;
    while (this.#size > this.most && this.#pieces.length > 1) this.#forget(this.#pieces.shift() as Piece);
  }

  #forget(piece: Piece): void {
    this.#size -= sizeOf(piece);
    for (const { view } of piece.news.nodes) this.#before.views.set(view.node, view);
    if (piece.news.members.length > 0) this.#before.members = piece.news.members.slice(-1);
    this.#before.troubles = lasting([...this.#before.troubles, ...piece.troubles]);
  }
}

/** Number of cells per node that are kept from before the retained period. */
const LAST = 4;
/** Number of a node's newest cells that are checked for changes. Older ones do not change. */
const WINDOW = 64;
