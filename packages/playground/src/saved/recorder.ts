import type { ProtocolAdapter, Reading } from '@synod/core/internal/simulation';
import type { Flight } from '@synod/core/simulation';
import type { TracedEvent } from '@synod/core/tracing';
import type { MembershipStatus, NodeView } from '../history/node-view-builder.js';
import { type DisplayUpdates, TraceReader } from '../history/trace-reader.js';
import { type FaultEvent, KIND, type SavedFlight, type SavedRecording, VERSION } from './format.js';
import { faultEventIn, unfinishedFaults } from './recorded-faults.js';
import { namedIn } from './relevant-lines.js';
import { changesOf } from './view-deltas.js';

/** Length in ms of a chunk of the recording. When the recording grows too large, its oldest chunks are dropped whole. */
const CHUNK_MS = 100;

/**
 * Max total number of node states, network frames and transcript lines in a recording. That is a few seconds of a busy run, which a browser
 * opens instantly.
 */
const MAX_RETAINED_ITEMS = 40_000;

interface Chunk {
  readonly from: number;
  readonly news: DisplayUpdates;
  readonly troubles: readonly FaultEvent[];
}

const sizeOf = ({ news: { nodes, flights, lines } }: Chunk): number => nodes.length + flights.length + lines.length;

/** Records a cluster's run for saving to a file that the playground can replay. If the run is long, only its end is retained. */
export class Recorder {
  readonly #reader: TraceReader;
  #chunks: Chunk[] = [];
  #size = 0;
  #chunkStart = 0;
  #faultEvents: FaultEvent[] = [];
  /**
   * The node views, membership and faults at the start of the retained part of the recording. They stand in for the older events that were
   * evicted.
   */
  readonly #before = {
    views: new Map<string, NodeView>(),
    members: [] as DisplayUpdates['members'],
    troubles: [] as readonly FaultEvent[],
  };

  constructor(
    private readonly metadata: Pick<SavedRecording, 'protocol' | 'nodes' | 'roles' | 'seed'>,
    /** The membership status of each node that is not an initial member: one that joins later, or only sends requests. */
    standings: ReadonlyMap<string, MembershipStatus>,
    reading: Reading & Partial<Pick<ProtocolAdapter, 'idle'>>,
    private readonly maxItems = MAX_RETAINED_ITEMS,
  ) {
    const members = metadata.nodes.filter((node) => !standings.has(node));
    this.#reader = new TraceReader(members, reading);
    for (const [node, standing] of standings) this.#reader.addNode(node, standing);
  }

  /** Adds a trace event to the recording. Use it as the simulation's `Trace.sink` callback. */
  readonly tell = (event: TracedEvent): void => {
    if (event.at >= this.#chunkStart + CHUNK_MS) this.#closeChunk(event.at);
    this.#reader.tell(event);
    const fault = faultEventIn(event);
    if (fault !== undefined) this.#faultEvents.push(fault);
  };

  /** Applies a trace event to its node's recorded state, without adding a line to the transcript. */
  applyToView(event: TracedEvent): void {
    this.#reader.updateView(event);
  }

  /** Adds `text` to the recording's transcript at time `at`, for a remark that no trace event produces. */
  addLine(at: number, text: string): void {
    this.#reader.addLine(at, text);
  }

  /** Adds a network frame that has just been sent to the recording. Use it as the simulation's `Trace.flights` callback. */
  readonly depart = (flight: Flight): void => {
    // Frames to a broker are skipped, because the diagram does not show brokers.
    if (this.metadata.nodes.includes(flight.to)) this.#reader.depart(flight);
  };

  /**
   * Ends the recording at time `to`, and returns the data to save. `violation` is the message of the invariant violation, if there was one.
   */
  end(to: number, violation?: string): SavedRecording {
    this.#closeChunk(to);
    const from = this.#chunks[0]?.from ?? 0;
    const before = [...this.#before.views.values()].map((view) => ({ at: from, view }));
    const nodes = [...before, ...this.#chunks.flatMap(({ news }) => news.nodes)];
    const violationText = violation === undefined ? undefined : this.#reader.toReadableText(violation);
    const includesCell = this.#cellFilter(violationText ?? '');
    return {
      kind: KIND,
      version: VERSION,
      ...this.metadata,
      ...(violationText !== undefined && { violation: violationText }),
      ...{ from, to },
      views: this.metadata.nodes
        .flatMap((node) =>
          changesOf(
            nodes.filter(({ view }) => view.node === node),
            includesCell,
          ),
        )
        .sort((a, b) => a.at - b.at),
      flights: this.#flights(),
      lines: this.#chunks.flatMap(({ news }) => news.lines.map(({ at, text }) => ({ at, text: this.#reader.toReadableText(text) }))),
      members: [...this.#before.members.map(({ view }) => ({ at: from, view })), ...this.#chunks.flatMap(({ news }) => news.members)],
      troubles: [...this.#before.troubles.map((fault) => ({ ...fault, at: from })), ...this.#chunks.flatMap(({ troubles }) => troubles)],
    };
  }

  #flights(): readonly SavedFlight[] {
    const lost = new Map(this.#chunks.flatMap(({ news }) => news.lost.map(({ id, ...loss }) => [id, loss] as const)));
    return this.#chunks.flatMap(({ news }) =>
      news.flights.map(({ id, kind: _kind, messages, ...flight }) => {
        const loss = lost.get(id);
        return {
          ...flight,
          messages: messages.map((message) => this.#reader.toReadableText(message)),
          ...(loss !== undefined && { lost: loss }),
        };
      }),
    );
  }

  /**
   * Returns a filter for the slots or keys to save, since a long log has thousands: those that change during the recording, the last few
   * before it, and those that the invariant violation mentions.
   */
  #cellFilter(violationText: string): (cell: string) => boolean {
    const { cells } = namedIn(violationText, this.metadata.nodes);
    const selected = new Set(cells);
    const seen = new Map([...this.#before.views].map(([node, view]) => [node, new Set(view.cells)]));
    for (const view of this.#before.views.values()) for (const { at } of view.cells.slice(-EARLIER_CELLS)) selected.add(at);
    for (const { news } of this.#chunks)
      for (const { view } of news.nodes)
        for (const cell of view.cells.slice(-CHECKED_CELLS)) if (seen.get(view.node)?.has(cell) !== true) selected.add(cell.at);
    return (cell) => selected.has(cell);
  }

  #closeChunk(now: number): void {
    const chunk = { from: this.#chunkStart, news: this.#reader.takeUpdates(now), troubles: this.#faultEvents };
    this.#chunks.push(chunk);
    this.#size += sizeOf(chunk);
    this.#faultEvents = [];
    this.#chunkStart = now;
    while (this.#size > this.maxItems && this.#chunks.length > 1) this.#evict(this.#chunks.shift() as Chunk);
  }

  #evict(chunk: Chunk): void {
    this.#size -= sizeOf(chunk);
    for (const { view } of chunk.news.nodes) this.#before.views.set(view.node, view);
    if (chunk.news.members.length > 0) this.#before.members = chunk.news.members.slice(-1);
    this.#before.troubles = unfinishedFaults([...this.#before.troubles, ...chunk.troubles]);
  }
}

/** Number of slots or keys per node that are saved as context although they last changed before the saved period starts. */
const EARLIER_CELLS = 4;
/**
 * When a recording is saved, only this many of each node's newest slots or keys are checked for changes, since older ones do not change.
 */
const CHECKED_CELLS = 64;
