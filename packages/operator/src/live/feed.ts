import type { ServerResponse } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { errorBodyOf, line, text } from '../http/replies.js';
import { fetchStatusText, type PeerAdminAddress } from './peer-status.js';

/** Min sampling interval in ms. The interval grows to `INTERVAL_PER_PEER_MS` ms per peer, so that in a large cluster each node is polled less often. */
const MIN_SAMPLE_INTERVAL_MS = 1_000;
const INTERVAL_PER_PEER_MS = 250;
/** Polling interval in ms for a node's one-hour history, which gains a sample twice a minute. */
const HISTORY_POLL_INTERVAL_MS = 30_000;
/**
 * Max fraction of its time that a node spends on producing its status. A node with many groups has a large status, and is sampled less
 * often.
 */
const MAX_STATUS_TIME_FRACTION = 0.01;
/** Max concurrent viewers. */
const MAX_VIEWERS = 10;

export interface FeedOptions {
  readonly self: string;
  /** Returns the status of this node, to be sent as JSON. */
  readonly status: () => unknown;
  /** Returns this node's metrics history of the last hour. */
  readonly hour?: () => unknown;
  /** The admin addresses of the other nodes. */
  readonly others: readonly PeerAdminAddress[];
}

/**
 * `GET /live`: streams the status of this node and its peers once a second, as server-sent events. All viewers share one polling loop,
 * which stops when there are none.
 */
export class Feed {
  readonly #viewers = new Set<ServerResponse>();
  /** The latest message about each node, replayed to new viewers. */
  readonly #latest = new Map<string, string>();
  #looking: AbortController | undefined;
  #pause = MIN_SAMPLE_INTERVAL_MS;

  constructor(private readonly options: FeedOptions) {}

  watch(response: ServerResponse): void {
    if (this.#viewers.size >= MAX_VIEWERS)
      return text(response, 503, `the limit of ${MAX_VIEWERS} viewers is reached; connect to another node`);
    response.writeHead(200, { 'content-type': 'text/event-stream', 'cache-control': 'no-store' });
    const { self, others } = this.options;
    response.write(eventOf('nodes', line({ self, others: Object.fromEntries(others.map(({ name, text: at }) => [name, at])) })));
    for (const message of this.#latest.values()) response.write(message);
    this.#viewers.add(response);
    response.once('close', () => {
      this.#viewers.delete(response);
      if (this.#viewers.size === 0) this.#rest();
    });
    if (this.#looking === undefined) this.#look();
  }

  close(): void {
    for (const viewer of this.#viewers) viewer.end();
    this.#rest();
  }

  #rest(): void {
    this.#looking?.abort();
    this.#looking = undefined;
    this.#latest.clear();
  }

  #look(): void {
    const { signal } = (this.#looking = new AbortController());
    // Samples may be far apart. The keep-alive lets viewers distinguish a node with a large status from a suspended one.
    const alive = setInterval(() => this.#send(ALIVE), MIN_SAMPLE_INTERVAL_MS);
    signal.addEventListener('abort', () => clearInterval(alive));
    const { self, hour, others } = this.options;
    void this.#again(signal, () => this.#tellOwn());
    if (hour !== undefined) void this.#again(signal, () => this.#tellHour(self, line(hour())), HISTORY_POLL_INTERVAL_MS);
    for (const place of others) {
      void this.#again(signal, () => this.#tellOf(place, fetchStatusText(place, signal), signal));
      void this.#again(signal, () => this.#tellHourOf(place, signal), HISTORY_POLL_INTERVAL_MS);
    }
  }

  /**
   * Calls `tell` periodically until aborted. If it throws, as when the node cannot produce its status, all viewers are disconnected, and
   * will reconnect.
   */
  async #again(signal: AbortSignal, tell: () => void | Promise<void>, every = 0): Promise<void> {
    try {
      while (!signal.aborted) {
        await tell();
        await sleep(Math.max(this.#pause, every), undefined, { signal }).catch(() => {});
      }
    } catch {
      this.close();
    }
  }

  #tellOwn(): void {
    const begun = performance.now();
    const now = Date.now();
    this.#tell(this.options.self, `"asked":${now},"answered":${now},"status":${line(this.options.status())}`);
    this.#pause = Math.max(
      MIN_SAMPLE_INTERVAL_MS,
      INTERVAL_PER_PEER_MS * this.options.others.length,
      (performance.now() - begun) / MAX_STATUS_TIME_FRACTION,
    );
  }

  async #tellOf({ name }: PeerAdminAddress, answer: Promise<string>, signal: AbortSignal): Promise<void> {
    const asked = Date.now();
    const told = await answer.then(
      // The status is forwarded without parsing. Line breaks are removed because they would end the event.
      (status) => `"asked":${asked},"answered":${Date.now()},"status":${status.replace(/[\r\n]+/g, ' ')}`,
      (error) => `"problem":${line(errorBodyOf(error))}`,
    );
    if (!signal.aborted) this.#tell(name, told);
  }

  /** Fetches and forwards a peer's one-hour history. Failures are ignored: the peer may run an older version or be unreachable. */
  async #tellHourOf(place: PeerAdminAddress, signal: AbortSignal): Promise<void> {
    const told = await fetchStatusText(place, signal, '/hour').catch(() => undefined);
    if (told !== undefined && !signal.aborted) this.#tellHour(place.name, told.replace(/[\r\n]+/g, ' '));
  }

  #tellHour(node: string, told: string): void {
    const message = eventOf('hour', `{"node":${JSON.stringify(node)},"hour":${told}}`);
    this.#latest.set(`hour of ${node}`, message);
    this.#send(message);
  }

  #tell(node: string, what: string): void {
    const message = eventOf('node', `{"node":${JSON.stringify(node)},${what}}`);
    this.#latest.set(node, message);
    this.#send(message);
  }

  #send(message: string): void {
    // A slow viewer misses samples, so that nothing is buffered here.
    for (const viewer of this.#viewers) if (!viewer.writableNeedDrain) viewer.write(message);
  }
}

const eventOf = (event: string, data: string): string => `event: ${event}\ndata: ${data}\n\n`;
const ALIVE = eventOf('alive', '{}');
