import type { Message } from '@synod/core/consensus';
import type { TracedEvent } from '@synod/core/tracing';

/** ms in which it is counted how often messages of one kind leave on a link. What leaves together counts once: it may answer what was held. */
const SPAN = 100;
/** So often timers may make somebody say something in that time, and parts of a state follow each other. */
const BY_ITSELF = 30;
/** So often each call may. */
const BY_CALL = 2;

/** Calls of clients: how many there were, and how many of them wait for an answer. */
export interface Calls {
  readonly made: number;
  readonly open: number;
}

interface Counted {
  readonly since: number;
  /** Calls that were answered well before that: whoever is far away still answers those that others have answered since. */
  readonly answered: number;
  last: number;
  count: number;
}

/**
 * Restless: no two nodes say the same kind of thing to each other again and again without a pause, more often than clients have asked for anything.
 * Such a storm may end by itself, and does no harm to what is stored; but under load each makes more of it. Returns what is wrong, in words.
 */
export class Restless {
  readonly #links = new Map<string, Counted>();
  /** How many calls were answered at two moments, of which the first was more than `SPAN` ago. */
  #before = 0;
  #lately = { at: 0, answered: 0 };

  constructor(private readonly calls: () => Calls) {}

  heard({ event, node, at, to, message }: TracedEvent): string | undefined {
    if (event !== 'send') return undefined;
    const { node: other } = to as { readonly node: string };
    const { kind } = message as Message;
    if (other === node) return undefined;
    this.#look(at);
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

  #look(at: number): void {
    if (at - this.#lately.at <= SPAN) return;
    const { made, open } = this.calls();
    this.#before = this.#lately.answered;
    this.#lately = { at, answered: made - open };
  }
}
