import { isMessageEvent, type TracedEvent } from '../actor/tracer.js';
import { formatEvent, type TranscriptLine } from './format-event.js';
import type { Phrasebook } from './message-templates.js';

/** Options of a `Transcript`. */
export interface TranscriptOptions {
  /** The protocol's templates for its messages and events. */
  readonly phrasebook?: Phrasebook;
  /** Selects the events to show. Default: the `story` filter. */
  readonly shows?: (event: TracedEvent) => boolean;
}

/**
 * Creates the default event filter, aimed at a reader of the Paxos papers. It keeps messages between nodes, what each node learns and does,
 * and events that happen to nodes. It omits messages within a node, disk writes, message deliveries and routine events.
 */
export const story =
  ({ routine: { messages = [], events = [] } = {} }: Phrasebook = {}) =>
  (event: TracedEvent): boolean => {
    // Skip internal groups, whose traffic consists of constant node heartbeats.
    if (event.group?.startsWith('@')) return false;
    if (!isMessageEvent(event)) return event.event !== 'disk' && !events.includes(event.event);
    const { to, message } = event as { readonly to?: { readonly node: string }; readonly message?: { readonly kind: string } };
    if (event.event !== 'drop' && (event.event !== 'send' || to?.node === event.node)) return false;
    return message === undefined || !messages.includes(message.kind);
  };

/**
 * Renders a trace as a human-readable transcript, line by line:
 *
 *       12.350  a → b, c    accept 3.a slots 17-18 (commit 16)
 *       12.712  b           acceptor votes at 3.a for slots 17-18
 *       13.020  b → a       ▣ accepted 3.a slots 17-18
 *       14.500  b           CRASH (power cut)
 *
 * Times are in ms. `▣`: waited for the disk. `→`: sent. `←`: arrived. `✗`: lost, with the reason. Identical messages sent at the same
 * moment, whether to several nodes or several times, share one line.
 */
export class Transcript {
  readonly #phrasebook: Phrasebook;
  readonly #isShown: (event: TracedEvent) => boolean;
  #last: TranscriptLine | undefined;
  /** The recipients to list in the line that is being held back, in which identical messages to several nodes are merged. */
  #recipients: string[] = [];
  #repeats = 0;

  /** `write` is called with each line, without the line break. */
  constructor(
    private readonly write: (line: string) => void,
    { phrasebook = {}, shows = story(phrasebook) }: TranscriptOptions = {},
  ) {
    this.#phrasebook = phrasebook;
    this.#isShown = shows;
  }

  /** Adds an event. Its line may be held back until a different event arrives, so that repeats can be merged. */
  readonly tell = (event: TracedEvent): void => {
    if (!this.#isShown(event)) return;
    const line = formatEvent(event, this.#phrasebook);
    if (this.#last === undefined || !canMerge(line, this.#last)) {
      this.end();
      this.#last = line;
      this.#recipients = [line.right];
      this.#repeats = 1;
    } else if (this.#recipients.at(-1) === line.right && this.#recipients.length === 1) {
      this.#repeats++;
    } else if (!this.#recipients.includes(line.right) && this.#repeats === 1) {
      this.#recipients.push(line.right);
    } else {
      this.end();
      this.tell(event);
    }
  };

  /** Writes the line that was held back to merge repeated events, if there is one. */
  end(): void {
    const last = this.#last;
    if (last === undefined) return;
    this.#last = undefined;
    const { at, left, arrow, what } = last;
    const who = arrow === '' ? left : `${left} ${arrow} ${this.#recipients.join(', ')}`;
    const times = this.#repeats > 1 ? ` (${this.#repeats} times)` : '';
    this.write(`${at.toFixed(3).padStart(TIME_COLUMN_WIDTH)}  ${who.padEnd(NODE_COLUMN_WIDTH)}  ${what}${times}`);
  }
}

const TIME_COLUMN_WIDTH = 10;
const NODE_COLUMN_WIDTH = 10;

const canMerge = (a: TranscriptLine, b: TranscriptLine): boolean =>
  a.at === b.at && a.left === b.left && a.arrow === b.arrow && a.what === b.what;

export const transcriptOf = (events: Iterable<TracedEvent>, options?: TranscriptOptions): readonly string[] => {
  const lines: string[] = [];
  const transcript = new Transcript((line) => lines.push(line), options);
  for (const event of events) transcript.tell(event);
  transcript.end();
  return lines;
};
