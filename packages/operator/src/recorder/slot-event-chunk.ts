import { type ApplyEvent, type Entry, EntryType, type RequestEvent, type Step } from '@synod/core/consensus';
import type { TracedEvent } from '@synod/core/tracing';
import type { AddResult, Line, TraceChunk } from './trace-chunk.js';

/** Capacity of a chunk, in numbers (32 KB). */
const CAPACITY_NUMBERS = 4096;
/** Array elements that the fixed fields of one packed trace event occupy. Each log entry in the event occupies `NUMBERS_PER_ENTRY` more. */
const NUMBERS_PER_HEADER = 10;
const NUMBERS_PER_ENTRY = 5;

const KINDS = [
  ['propose', 'leader'],
  ['vote', 'acceptor'],
  ['choose', 'leader'],
  ['apply', 'learner'],
  ['request', 'proposer'],
  ['fastChoose', 'leader'],
] as const;

interface SlotEvent extends TracedEvent {
  readonly ballot: Step;
  readonly first: number;
  readonly entries: readonly Entry[];
  readonly commit?: number;
}

/** A Fast Paxos event: a fast quorum has chosen a slot. */
interface FastChoose {
  readonly ballot: Step;
  readonly slot: number;
  readonly entry: Entry;
}

/**
 * Compact storage for the trace events about log slots, such as proposals and votes for callers' commands, which are nearly all that a busy
 * node traces. Their fields are known, so they are packed into an array of numbers. For each log entry, only its identifying fields and
 * payload length are stored.
 */
export class SlotEventChunk implements TraceChunk {
  readonly size = 8 * CAPACITY_NUMBERS;
  readonly #numbers = new Float64Array(CAPACITY_NUMBERS);
  /** The group names and node names (of ballots) in this chunk. Packed events refer to them by index. */
  readonly #names: string[] = [];
  #group = 0;
  #owner = 0;
  #used = 0;

  get end(): number {
    return this.#used;
  }

  /**
   * Packs a trace event into this chunk's array of numbers. It uses one pass and few function calls, because a busy node adds thousands of
   * events a second.
   */
  add(number: number, event: TracedEvent): AddResult {
    switch (event.event) {
      case 'propose':
        return this.#addSlotEvent(0, number, event as SlotEvent);
      case 'vote':
        return this.#addSlotEvent(1, number, event as SlotEvent);
      case 'choose':
        return this.#addSlotEvent(2, number, event as SlotEvent);
      case 'apply':
        return this.#addApply(number, event as TracedEvent & ApplyEvent);
      case 'request':
        return this.#addRequest(number, event as TracedEvent & RequestEvent);
      case 'fastChoose':
        return this.#addFastChoose(number, event as TracedEvent & FastChoose);
      default:
        return 'not its kind';
    }
  }

  *read(end: number): Generator<Line> {
    for (let at = 0; at < end;) {
      const length = this.#numbers[at + NUMBERS_PER_HEADER - 1] as number;
      yield { number: this.#numbers[at] as number, json: this.#jsonAt(at) };
      at += NUMBERS_PER_HEADER + length * NUMBERS_PER_ENTRY;
    }
  }

  /**
   * Serializes the event at offset `from`. The JSON is concatenated directly for speed: a file has tens of thousands of events, and the
   * node is also serving.
   */
  #jsonAt(from: number): string {
    const numbers = this.#numbers;
    const [event, role] = KINDS[numbers[from + 2] as number] as (typeof KINDS)[number];
    const prefix = `{"at":${Math.round((numbers[from + 1] as number) * 1000) / 1000},"event":"${event}","group":${JSON.stringify(this.#names[numbers[from + 3] as number])},"role":"${role}"`;
    const [a, b, c, d, e] = [numbers[from + 4], numbers[from + 5] as number, numbers[from + 6], numbers[from + 7], numbers[from + 8]];
    if (event === 'request') return `${prefix},"session":${a},"seq":${b},"payload":{"bytes":${c}}}`;
    const ballot = `{"round":${a},"node":${JSON.stringify(this.#names[b])}${c === 0 ? '' : `,"step":${c}`}}`;
    const entries = this.#entriesAt(from + NUMBERS_PER_HEADER, numbers[from + NUMBERS_PER_HEADER - 1] as number);
    if (event === 'fastChoose') return `${prefix},"ballot":${ballot},"slot":${d},"entry":${entries}}`;
    if (event === 'apply')
      return `${prefix},"slot":${a},"entry":${entries},"repeated":${(b & 1) > 0},"late":${(b & 2) > 0},"refused":${(b & 4) > 0}}`;
    return `${prefix},"ballot":${ballot},"first":${d},"entries":[${entries}]${event === 'propose' ? `,"commit":${e}` : ''}}`;
  }

  #entriesAt(from: number, length: number): string {
    const numbers = this.#numbers;
    let text = '';
    for (let at = from; at < from + length * NUMBERS_PER_ENTRY; at += NUMBERS_PER_ENTRY)
      text += `${at === from ? '' : ','}{"type":${EntryType.Batch},"time":${numbers[at]},"session":${numbers[at + 1]},"seq":${numbers[at + 2]},"floor":${numbers[at + 3]},"payload":{"bytes":${numbers[at + 4]}}}`;
    return text;
  }

  #addSlotEvent(kind: number, number: number, { at: time, group = '', ballot, first, entries, commit = 0 }: SlotEvent): AddResult {
    if (first === undefined) return 'not its kind';
    const { length } = entries;
    const needed = NUMBERS_PER_HEADER + length * NUMBERS_PER_ENTRY;
    if (this.#used + needed > CAPACITY_NUMBERS) return needed > CAPACITY_NUMBERS ? 'not its kind' : 'no room';
    const { round, node, step = 0 } = ballot;
    const numbers = this.#numbers;
    let at = this.#used;
    numbers[at++] = number;
    numbers[at++] = time;
    numbers[at++] = kind;
    numbers[at++] = this.#group = this.#intern(group, this.#group);
    numbers[at++] = round;
    numbers[at++] = this.#owner = this.#intern(node, this.#owner);
    numbers[at++] = step;
    numbers[at++] = first;
    numbers[at++] = commit;
    numbers[at++] = length;
    for (let i = 0; i < length; i++) {
      const { type, time, session, seq, floor, payload } = entries[i] as Entry;
      if (type !== EntryType.Batch) return 'not its kind';
      numbers[at++] = time;
      numbers[at++] = session;
      numbers[at++] = seq;
      numbers[at++] = floor;
      numbers[at++] = payload.length;
    }
    this.#used = at;
    return 'added';
  }

  #addFastChoose(number: number, { slot, entry, ...event }: TracedEvent & FastChoose): AddResult {
    return this.#addSlotEvent(5, number, { ...event, first: slot, entries: [entry] });
  }

  #addApply(number: number, { at: when, group = '', slot, entry, repeated, late, refused }: TracedEvent & ApplyEvent): AddResult {
    if (entry?.type !== EntryType.Batch) return 'not its kind';
    if (this.#used + NUMBERS_PER_HEADER + NUMBERS_PER_ENTRY > CAPACITY_NUMBERS) return 'no room';
    const { time, session, seq, floor, payload } = entry;
    const numbers = this.#numbers;
    let at = this.#used;
    numbers[at++] = number;
    numbers[at++] = when;
    numbers[at++] = 3;
    numbers[at++] = this.#group = this.#intern(group, this.#group);
    numbers[at++] = slot;
    numbers[at++] = (repeated ? 1 : 0) + (late ? 2 : 0) + (refused ? 4 : 0);
    at += 3;
    numbers[at++] = 1;
    numbers[at++] = time;
    numbers[at++] = session;
    numbers[at++] = seq;
    numbers[at++] = floor;
    numbers[at++] = payload.length;
    this.#used = at;
    return 'added';
  }

  #addRequest(number: number, { at: when, group = '', session, seq, payload }: TracedEvent & RequestEvent): AddResult {
    if (!(session > 0)) return 'not its kind';
    if (this.#used + NUMBERS_PER_HEADER > CAPACITY_NUMBERS) return 'no room';
    const numbers = this.#numbers;
    let at = this.#used;
    numbers[at++] = number;
    numbers[at++] = when;
    numbers[at++] = 4;
    numbers[at++] = this.#group = this.#intern(group, this.#group);
    numbers[at++] = session;
    numbers[at++] = seq;
    numbers[at++] = payload.length;
    at += 2;
    numbers[at++] = 0;
    this.#used = at;
    return 'added';
  }

  /**
   * Returns the index of a name in this chunk's name table, adding it if necessary. `last` is the previous result, which is tried first
   * because it nearly always matches.
   */
  #intern(name: string, last: number): number {
    if (this.#names[last] === name) return last;
    const index = this.#names.indexOf(name);
    return index >= 0 ? index : this.#names.push(name) - 1;
  }
}
