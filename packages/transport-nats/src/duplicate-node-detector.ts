import { randomHex, SynodError, systemRandom } from '@synod/core';
import { noResponseError } from '@synod/core/transport';
import { isForbidden, isNoResponders, isUnanswered, type NatsConnection, type NatsMessage, type NatsSubscription } from './connection.js';
import type { Subjects } from './subjects.js';

/** Max time in ms to wait for another node with this id to answer. If there is no subscriber, the server reports that immediately. */
const REPLY_TIMEOUT_MS = 2_000;

const INCARNATION_PATTERN = /^[0-9a-f]{32}$/;
const EMPTY_PAYLOAD = new Uint8Array(0);
const MAX_PENDING_REPLIES = 64;

/**
 * Duplicate node detection, needed because NATS allows any number of subscribers per subject. A node that holds an id answers requests on a
 * subject next to its own. A starting node subscribes to that subject, then sends a request. Each incarnation has a random id, and among
 * nodes that start at once the lowest wins.
 */
export class DuplicateNodeDetector {
  readonly #connection: NatsConnection;
  readonly #subjects: Subjects;
  readonly #life: string;
  #holds = false;
  /** Reply subjects of pending requests, to be answered if this node gets the id. */
  readonly #waiting: string[] = [];

  constructor(connection: NatsConnection, subjects: Subjects, life: string) {
    this.#connection = connection;
    this.#subjects = subjects;
    this.#life = life;
  }

  /** Starts answering presence requests. Calls `denied` if the server rejects the subscription. */
  answer(denied: (error: Error) => void): NatsSubscription {
    return this.#connection.subscribe(this.#subjects.here, {
      callback: (error: Error | null, message: NatsMessage) => {
        try {
          if (error !== null) denied(error);
          else this.#asked(message);
        } catch {
          // The connection is closing. Throwing here would stop the client's read loop.
        }
      },
    });
  }

  /** True if another node with this id is running, or is starting and has precedence. */
  async taken(): Promise<boolean> {
    const { here } = this.#subjects;
    try {
      const options = { timeout: REPLY_TIMEOUT_MS, noMux: true, reply: `${here}.${this.#life}` };
      await this.#connection.request(here, new TextEncoder().encode(this.#life), options);
      return true;
    } catch (error) {
      if (isForbidden(error)) throw permissionError(error as Error, this.#subjects);
      if (isUnanswered(error)) return false;
      throw error;
    }
  }

  /** Resolves if a node with this name is running. Otherwise rejects with `SynodError` `NOBODY_ANSWERS`, which gives the reason. */
  async find(node: string): Promise<void> {
    const { here } = this.#subjects;
    const question = randomHex(systemRandom(), 16);
    try {
      const options = { timeout: REPLY_TIMEOUT_MS, noMux: true, reply: `${here}.${question}` };
      await this.#connection.request(this.#subjects.hereOf(node), new TextEncoder().encode(question), options);
    } catch (error) {
      throw noResponseError(node, whyUnanswered(error as Error, node));
    }
  }

  /** Claims the id for this node. Answers the requests received since `answer`, and all later ones. */
  hold(): void {
    this.#holds = true;
    for (const reply of this.#waiting.splice(0)) this.#connection.publish(reply, EMPTY_PAYLOAD);
  }

  #asked({ data, reply }: NatsMessage): void {
    const life = new TextDecoder().decode(data);
    if (!INCARNATION_PATTERN.test(life) || life === this.#life || !this.#subjects.isReply(reply, life)) return;
    const isNamesake = reply === `${this.#subjects.here}.${life}`;
    if (this.#holds || (isNamesake && this.#life < life)) this.#connection.publish(reply, EMPTY_PAYLOAD);
    else if (this.#waiting.length < MAX_PENDING_REPLIES) this.#waiting.push(reply);
  }
}

const whyUnanswered = (error: Error, node: string): string => {
  if (isForbidden(error)) return `the NATS server denies this user permission to send the request: ${error.message}`;
  if (isNoResponders(error)) return `no node ${node} of this cluster is connected to the NATS servers`;
  if (isUnanswered(error))
    return 'the node is connected to NATS but does not answer: it is busy, or runs a version without identity probes';
  return error.message;
};

export const permissionError = (error: Error, { own, here }: Subjects): SynodError =>
  new SynodError(
    'NOT_AUTHORIZED',
    `the NATS server denies this user access to ${own} and ${here}: ${error.message}. Allow it to publish and subscribe to ${own.slice(0, own.lastIndexOf('.'))}.>`,
    { cause: error },
  );
