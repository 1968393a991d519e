import type { Message } from '@synod/core/consensus';
import type { TracedEvent } from '@synod/core/tracing';

/**
 * The window in ms in which messages are counted, per kind and link. Simultaneous messages count once, since they may answer held frames.
 */
const SPAN = 100;
/** The number of messages per window that timers and snapshot transfers may cause. */
const BY_ITSELF = 30;
/** The number of further messages that each call may cause. */
const BY_CALL = 2;

/** The number of client calls, and how many of them are pending. */
export interface Calls {
  readonly made: number;
  readonly open: number;
}

interface Counted {
  readonly since: number;
  /** Counts only calls that were answered well before the window, since a distant node still replies to calls that are already answered. */
  readonly answered: number;
  last: number;
  count: number;
}

/**
 * Restless: two nodes must not exchange one kind of message continuously, far more often than clients make calls. Such a message storm may
 * end by itself and corrupts nothing, but it amplifies an overload. Violations are returned as text.
 */
export class MessageStormChecker {
  readonly #links = new Map<string, Counted>();
  /** The number of answered calls at two instants, the first of which is more than a window ago. */
  #before = 0;
  #lastSample = { at: 0, answered: 0 };

  constructor(private readonly calls: () => Calls) {}

  observe({ event, node, at, to, message }: TracedEvent): string | undefined {
    if (event !== 'send') return undefined;
    const { node: other } = to as { readonly node: string };
    const { kind } = message as Message;
    if (other === node) return undefined;
    this.#checkWindow(at);
    const key = `${node} ${other} ${kind}`;
    let sent = this.#links.get(key);
    if (sent === undefined || at - sent.since > SPAN) {
      this.#links.set(key, (sent = { since: at, answered: this.#before, last: at, count: 0 }));
    }
    if (sent.last === at) return undefined;
    sent.last = at;
    if (++sent.count <= BY_ITSELF) return undefined;
    const calls = this.calls().made - sent.answered;
    return sent.count > BY_ITSELF + BY_CALL * calls
      ? `${node} says ${JSON.stringify(kind)} to ${other} at ${sent.count} moments within ${SPAN} ms, in which ${calls} calls were under way`
      : undefined;
  }

  #checkWindow(at: number): void {
    if (at - this.#lastSample.at <= SPAN) return;
    const { made, open } = this.calls();
    this.#before = this.#lastSample.answered;
    this.#lastSample = { at, answered: made - open };
  }
}
