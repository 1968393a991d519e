import { colocated } from '@synod/core';
import { phrase } from '@synod/core/internal';
import type { ProtocolAdapter, Reading } from '@synod/core/internal/simulation';
import type { Flight } from '@synod/core/simulation';
import { type Fields, type Phrasebook, type TracedEvent, Transcript } from '@synod/core/tracing';
import { BatchDescriptions } from './batch-descriptions.js';
import { withContents } from './describe-slot-contents.js';
import { withEras } from './formatted-ballots.js';
import { type ChangeView, MembershipViewBuilder, type MembersView } from './membership-view-builder.js';
import { type MembershipStatus, type NodeView, NodeViewBuilder } from './node-view-builder.js';
import { FRAME_LIMIT_REASON } from './text-patterns.js';

export interface FlightView {
  readonly id: number;
  readonly from: string;
  readonly to: string;
  readonly leaves: number;
  readonly arrives: number;
  /** Descriptions of the frame's messages, most important first. */
  readonly messages: readonly string[];
  /** The kind of the first message in this network frame, such as `prepare`. Absent if the frame comes from a saved recording. */
  readonly kind?: string;
  /** True if the frame has only periodic messages, such as heartbeats. */
  readonly isRoutine: boolean;
}

/** Display updates that the page has not received yet. */
export interface DisplayUpdates {
  readonly nodes: readonly { readonly at: number; readonly view: NodeView }[];
  readonly flights: readonly FlightView[];
  /** The network frames that were lost: each one's `FlightView` id, and when and why it was lost. */
  readonly lost: readonly { readonly id: number; readonly at: number; readonly why: string }[];
  readonly lines: readonly { readonly at: number; readonly text: string }[];
  readonly members: readonly { readonly at: number; readonly view: MembersView }[];
}

/** The fields of a `send` or `drop` trace event that give the message and its destination. */
interface Sent {
  readonly message?: object;
  readonly to: { readonly node: string };
}

/** Min flight time in ms, so that every frame is visible. */
const MIN_FLIGHT_MS = 1;

const emptyUpdates = (): { -readonly [Part in keyof DisplayUpdates]: DisplayUpdates[Part][number][] } => ({
  nodes: [],
  flights: [],
  lost: [],
  lines: [],
  members: [],
});

/** Converts the trace of a simulation into display updates: node states, frames in flight and transcript lines. */
export class TraceReader {
  readonly #reading: Reading;
  readonly #viewBuilders: Map<string, NodeViewBuilder>;
  readonly #members: MembershipViewBuilder;
  readonly #transcript: Transcript;
  /**
   * The id of the displayed frame that carries a message, by message and then by receiver. It is used to mark that frame as lost when the
   * message is dropped.
   */
  readonly #flights = new WeakMap<object, Map<string, number>>();
  readonly #batches = new BatchDescriptions();
  /**
   * The values that the user proposed, as typed, keyed by the internal name that stands for each in the protocol's message descriptions.
   */
  readonly #texts = new Map<string, string>();
  /** The times at which paused nodes will resume. They are tracked here because the trace has no event for the end of a pause. */
  readonly #resumes = new Map<string, number>();
  #nextFlightId = 0;
  #updates = emptyUpdates();

  constructor(
    nodes: readonly string[],
    private readonly stage: Reading & Partial<Pick<ProtocolAdapter, 'among' | 'idle' | 'leads'>>,
  ) {
    const reading = stage.among?.(nodes) ?? stage;
    this.#reading = { ...reading, phrasebook: withContents(reading) };
    const { phrasebook, cellsIn } = this.#reading;
    this.#viewBuilders = new Map(nodes.map((node) => [node, new NodeViewBuilder(node, cellsIn, stage)]));
    this.#members = new MembershipViewBuilder(colocated(nodes));
    this.#transcript = new Transcript((text) => this.#recordLine(text), { phrasebook });
  }

  /** The names of the members, as decided in the log. */
  get members(): readonly string[] {
    return this.#members.view.eras.at(-1) ?? [];
  }

  /** True if the membership has changed since the start. */
  get haveMembersChanged(): boolean {
    return this.#members.view.eras.length > 1;
  }

  /** True if the node has lost its disk, and so its vote. */
  isWiped(node: string): boolean {
    return this.#viewBuilders.get(node)?.view.isWiped ?? false;
  }

  /** Starts tracking the displayed state of a node that is not a cluster member yet, by default as one that is joining. */
  addNode(node: string, standing: MembershipStatus = 'joins'): void {
    this.#viewBuilders.set(node, new NodeViewBuilder(node, this.#reading.cellsIn, { ...this.stage, standing }));
  }

  /** Removes a node from the display. */
  removeNode(at: number, node: string): void {
    this.updateView({ at, node, event: 'membership', standing: 'gone' } as TracedEvent);
  }

  /** Displays `change` as the membership change in progress from time `at` on. Pass undefined if none is in progress. */
  setPendingChange(at: number, change: ChangeView | undefined): void {
    if (this.#members.setPendingChange(change)) this.#updates.members.push({ at, view: this.#members.view });
  }

  /**
   * Registers a value that the user proposed: message and event descriptions will show its `text` in place of its internal name, `called`.
   */
  registerValue(called: string, text: string): void {
    this.#texts.set(called, text);
  }

  /** Converts a trace event into updates of the node states and the transcript. Use it as the simulation's `Trace.sink` callback. */
  readonly tell = (traced: TracedEvent): void => {
    const event = traced.reason === FRAME_LIMIT_REASON ? { ...traced, reason: 'this simulation blocks such messages' } : traced;
    this.#endDuePauses(event.at);
    // Record the batch contents before the transcript writes the line for the message just sent.
    this.#batches.onEvent(event, this.#reading.cellsIn);
    if (event.event === 'pause') this.#resumes.set(event.node, event.at + Number((event as { readonly ms?: number }).ms));
    this.#transcript.tell(event);
    this.updateView(event);
    if (this.#members.onEvent(event)) this.#onMembersChanged(event.at);
    if (event.event !== 'drop') return;
    const { message, to, reason } = event as TracedEvent & Sent & { readonly reason?: string };
    const id = message && this.#flights.get(message)?.get(to.node);
    if (id !== undefined) this.#updates.lost.push({ id, at: event.at, why: reason ?? 'lost' });
  };

  /**
   * Adds a network frame that has just been sent to the diagram's frames in flight. Use it as the simulation's `Trace.flights` callback.
   */
  readonly depart = ({ from, to, leaves, arrives: at, messages }: Flight): void => {
    const described = messages.map((event) => messageIn(event, this.#reading.phrasebook));
    const important = described.filter(({ isRoutine }) => !isRoutine);
    const [first] = important.length > 0 ? important : described;
    if (first === undefined) return;
    const id = this.#nextFlightId++;
    for (const { message } of messages as readonly (TracedEvent & Sent)[]) {
      if (message === undefined) continue;
      const ids = this.#flights.get(message) ?? new Map<string, number>();
      this.#flights.set(message, ids.set(to, id));
    }
    // A frame that the network drops immediately is still shown leaving.
    const arrives = at > leaves ? at : leaves + MIN_FLIGHT_MS;
    const texts = (important.length > 0 ? important : described).map(({ text }) => this.toReadableText(text));
    this.#updates.flights.push({ id, from, to, leaves, arrives, messages: texts, kind: first.kind, isRoutine: important.length === 0 });
  };

  /** Applies a trace event to its node's displayed state, without adding a line to the transcript. */
  updateView(event: TracedEvent): void {
    const picture = this.#viewBuilders.get(event.node);
    for (const step of this.#reading.stepsIn?.(event) ?? [event])
      if (picture?.onEvent(step)) this.#updates.nodes.push({ at: event.at, view: picture.view });
  }

  describeMessage(event: TracedEvent): string {
    return this.toReadableText(messageIn(event, this.#reading.phrasebook).text);
  }

  /** Adds a transcript line that does not come from an event. */
  addLine(at: number, text: string): void {
    this.#transcript.end();
    this.#recordLine(`${at.toFixed(3).padStart(10)}  ${text}`);
  }

  /** Returns and clears the updates since the previous call. `now` is the current simulated time. */
  takeUpdates(now: number): DisplayUpdates {
    this.#endDuePauses(now);
    this.#transcript.end();
    const updates = this.#updates;
    this.#updates = emptyUpdates();
    return updates;
  }

  /** Updates the views after the log has decided a membership change. */
  #onMembersChanged(at: number): void {
    const { view } = this.#members;
    this.#updates.members.push({ at, view });
    for (const [node, picture] of this.#viewBuilders) {
      const { standing } = picture.view;
      if (standing === 'gone' || standing === 'asks') continue;
      const now = this.members.includes(node) ? 'member' : standing === 'joins' ? 'joins' : 'leaves';
      this.updateView({ at, node, event: 'membership', standing: now } as TracedEvent);
    }
  }

  #endDuePauses(now: number): void {
    for (const [node, at] of [...this.#resumes].filter(([, at]) => at <= now).sort(([, a], [, b]) => a - b)) {
      this.#resumes.delete(node);
      this.updateView({ at, node, event: 'resume' });
    }
  }

  /** Records a transcript line. Its time is parsed from its start, because the line may be written later than its event. */
  #recordLine(text: string): void {
    this.#updates.lines.push({ at: Number.parseFloat(text), text: this.toReadableText(text.trim()) });
  }

  /** Replaces batch numbers and internal names in a description with the values that users proposed, as far as they are known yet. */
  toReadableText(description: string): string {
    let result = this.#batches.expandBatchNames(withEras(description));
    for (const [called, text] of this.#texts) result = result.replaceAll(called, text);
    return result;
  }
}

/** True if the event belongs to one of the node's internal groups. Their names start with `@`, which programs cannot use. */
const isInternal = ({ group }: TracedEvent): boolean => group?.startsWith('@') ?? false;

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
    isRoutine: isInternal(event) || (routine?.messages?.includes(message.kind) ?? false),
  };
};
