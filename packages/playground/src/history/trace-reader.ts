import { colocated } from '@synod/core';
import type { Flight, ProtocolAdapter, Reading } from '@synod/core/simulation';
import { type Fields, type Phrasebook, phrase, type TracedEvent, Transcript } from '@synod/core/tracing';
import { withEras } from './ballots.js';
import { Batches } from './batches.js';
import { withContents } from './contents.js';
import { type ChangeView, MembersPicture, type MembersView } from './members.js';
import { NodePicture, type NodeView, type Standing } from './picture.js';

/** A frame in flight, as displayed. */
export interface FlightView {
  readonly id: number;
  readonly from: string;
  readonly to: string;
  readonly leaves: number;
  readonly arrives: number;
  /** Descriptions of the frame's messages, most important first. */
  readonly messages: readonly string[];
  /** The kind of the first message. Absent in saved recordings. */
  readonly kind?: string;
  /** True if the frame has only periodic messages, such as heartbeats. */
  readonly isRoutine: boolean;
}

/** Display updates that the page has not received yet. */
export interface DisplayUpdates {
  readonly nodes: readonly { readonly at: number; readonly view: NodeView }[];
  readonly flights: readonly FlightView[];
  /** The frames that were lost, by id. */
  readonly lost: readonly { readonly id: number; readonly at: number; readonly why: string }[];
  readonly lines: readonly { readonly at: number; readonly text: string }[];
  readonly members: readonly { readonly at: number; readonly view: MembersView }[];
}

/** The message fields of a `send` or `drop` trace event. */
interface Sent {
  readonly message?: object;
  readonly to: { readonly node: string };
}

/** Min flight time in ms, so that every frame is visible. */
const MIN_FLIGHT_MS = 1;

const nothing = (): { -readonly [Part in keyof DisplayUpdates]: DisplayUpdates[Part][number][] } => ({
  nodes: [],
  flights: [],
  lost: [],
  lines: [],
  members: [],
});

/** Converts the trace of a simulation into display updates: node states, frames in flight and transcript lines. */
export class TraceReader {
  readonly #reading: Reading;
  readonly #pictures: Map<string, NodePicture>;
  readonly #members: MembersPicture;
  readonly #transcript: Transcript;
  /** The flight id by message and receiver, since one message may go to many nodes. */
  readonly #flights = new WeakMap<object, Map<string, number>>();
  readonly #batches = new Batches();
  /** Display strings, keyed by the phrasebook's name for them. */
  readonly #texts = new Map<string, string>();
  /** The times at which paused nodes resume. The trace has no event for that. */
  #resumes: { readonly at: number; readonly node: string }[] = [];
  #next = 0;
  #news = nothing();

  constructor(
    nodes: readonly string[],
    private readonly stage: Reading & Partial<Pick<ProtocolAdapter, 'among' | 'idle' | 'leads'>>,
  ) {
    const reading = stage.among?.(nodes) ?? stage;
    this.#reading = { ...reading, phrasebook: withContents(reading) };
    const { phrasebook, cellsIn } = this.#reading;
    this.#pictures = new Map(nodes.map((node) => [node, new NodePicture(node, cellsIn, stage)]));
    this.#members = new MembersPicture(colocated(nodes));
    this.#transcript = new Transcript((text) => this.#line(text), { phrasebook });
  }

  /** The names of the members, as decided in the log. */
  get members(): readonly string[] {
    return this.#members.view.eras.at(-1) ?? [];
  }

  /** True if the membership has changed since the start. */
  get haveChanged(): boolean {
    return this.#members.view.eras.length > 1;
  }

  /** True if the node has lost its disk, and so its vote. */
  isWiped(node: string): boolean {
    return this.#pictures.get(node)?.view.isWiped ?? false;
  }

  /** Adds a node that is not a member yet. */
  join(node: string, standing: Standing = 'joins'): void {
    this.#pictures.set(node, new NodePicture(node, this.#reading.cellsIn, { ...this.stage, standing }));
  }

  /** Removes a node from the display. */
  leave(at: number, node: string): void {
    this.see({ at, node, event: 'membership', standing: 'gone' } as TracedEvent);
  }

  /** Sets the pending membership change, or undefined for none. */
  waits(at: number, change: ChangeView | undefined): void {
    if (this.#members.waits(change)) this.#news.members.push({ at, view: this.#members.view });
  }

  /** Displays the phrasebook's name `called` as `text` from now on. */
  name(called: string, text: string): void {
    this.#texts.set(called, text);
  }

  /** Processes a trace event. Assign it to `Trace.sink`. */
  readonly tell = (event: TracedEvent): void => {
    this.#resume(event.at);
    // Record the batch contents before the transcript writes the line for the message just sent.
    this.#batches.tell(event, this.#reading.cellsIn);
    if (event.event === 'pause') this.#resumes.push({ at: event.at + Number((event as { readonly ms?: number }).ms), node: event.node });
    this.#transcript.tell(event);
    this.see(event);
    if (this.#members.tell(event)) this.#changed(event.at);
    if (event.event !== 'drop') return;
    const { message, to, reason } = event as TracedEvent & Sent & { readonly reason?: string };
    const id = message && this.#flights.get(message)?.get(to.node);
    if (id !== undefined) this.#news.lost.push({ id, at: event.at, why: reason ?? 'lost' });
  };

  /** Processes a departing frame. Assign it to `Trace.flights`. */
  readonly depart = ({ from, to, leaves, arrives: at, messages }: Flight): void => {
    const told = messages.map((event) => messageIn(event, this.#reading.phrasebook));
    const important = told.filter(({ isRoutine }) => !isRoutine);
    const [first] = important.length > 0 ? important : told;
    if (first === undefined) return;
    const id = this.#next++;
    for (const { message } of messages as readonly (TracedEvent & Sent)[]) {
      if (message === undefined) continue;
      const ids = this.#flights.get(message) ?? new Map<string, number>();
      this.#flights.set(message, ids.set(to, id));
    }
    // A frame that the network drops immediately is still shown leaving.
    const arrives = at > leaves ? at : leaves + MIN_FLIGHT_MS;
    const words = (important.length > 0 ? important : told).map(({ text }) => this.readable(text));
    this.#news.flights.push({ id, from, to, leaves, arrives, messages: words, kind: first.kind, isRoutine: important.length === 0 });
  };

  /** Applies an event to a node's view without adding it to the transcript. */
  see(event: TracedEvent): void {
    const picture = this.#pictures.get(event.node);
    for (const step of this.#reading.stepsIn?.(event) ?? [event])
      if (picture?.tell(step)) this.#news.nodes.push({ at: event.at, view: picture.view });
  }

  /** Returns a human-readable description of a sent message. */
  tellMessage(event: TracedEvent): string {
    return this.readable(messageIn(event, this.#reading.phrasebook).text);
  }

  /** Adds a transcript line that does not come from an event. */
  say(at: number, text: string): void {
    this.#transcript.end();
    this.#line(`${at.toFixed(3).padStart(10)}  ${text}`);
  }

  /** Returns and clears the updates since the previous call. `now` is the current simulated time. */
  take(now: number): DisplayUpdates {
    this.#resume(now);
    this.#transcript.end();
    const news = this.#news;
    this.#news = nothing();
    return news;
  }

  /** Updates the views after the log has decided a membership change. */
  #changed(at: number): void {
    const { view } = this.#members;
    this.#news.members.push({ at, view });
    for (const [node, picture] of this.#pictures) {
      const { standing } = picture.view;
      if (standing === 'gone' || standing === 'asks') continue;
      const now = this.members.includes(node) ? 'member' : standing === 'joins' ? 'joins' : 'leaves';
      this.see({ at, node, event: 'membership', standing: now } as TracedEvent);
    }
  }

  #resume(now: number): void {
    const due = this.#resumes.filter(({ at }) => at <= now).sort((a, b) => a.at - b.at);
    if (due.length === 0) return;
    this.#resumes = this.#resumes.filter(({ at }) => at > now);
    for (const { at, node } of due) this.see({ at, node, event: 'resume' });
  }

  /** Records a transcript line. Its time is parsed from its start, because the line may be written later than its event. */
  #line(text: string): void {
    this.#news.lines.push({ at: Number.parseFloat(text), text: this.readable(text.trim()) });
  }

  /** Replaces batch numbers and internal names in a description with the values that users proposed, as far as they are known yet. */
  readable(words: string): string {
    let told = this.#batches.readable(withEras(words));
    for (const [called, text] of this.#texts) told = told.replaceAll(called, text);
    return told;
  }
}

/** True if the event belongs to one of the node's internal groups. Their names start with `@`, which programs cannot use. */
const isOfNode = ({ group }: TracedEvent): boolean => group?.startsWith('@') ?? false;

interface DescribedMessage {
  readonly kind: string;
  readonly text: string;
  readonly isRoutine: boolean;
}

const messageIn = (event: TracedEvent, { messages, routine }: Phrasebook): DescribedMessage => {
  const { message } = event as unknown as { readonly message: Fields & { readonly kind: string } };
  return {
    kind: message.kind,
    text: phrase(messages, message.kind, message),
    isRoutine: isOfNode(event) || (routine?.messages?.includes(message.kind) ?? false),
  };
};
