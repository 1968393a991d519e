import type { ServerResponse } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { errorBodyOf, line, text } from '../http/http-helpers.js';
import { CliError } from '../view/cli-error.js';
import { fetchStatusText, type PeerAdminAddress } from './fetch-peer-status.js';

/**
 * Min interval in ms at which the live dashboard's feed polls the nodes' status. It grows to `INTERVAL_PER_PEER_MS` times the number of
 * peers, so that in a large cluster each node is polled less often.
 */
const MIN_SAMPLE_INTERVAL_MS = 1_000;
const INTERVAL_PER_PEER_MS = 250;
/** Interval in ms at which the feed fetches each node's metrics of the last hour. A node adds a sample to them twice a minute. */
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
  /** Resolves with the admin addresses of the other current members, as far as they are known. */
  readonly others: () => Promise<readonly PeerAdminAddress[]>;
}

/**
 * `GET /live`: streams the status of this node and its peers once a second, as server-sent events. All viewers share one polling loop,
 * which stops when there are none.
 */
export class StatusFeed {
  readonly #viewers = new Set<ServerResponse>();
  /** The latest message about each node, replayed to new viewers. */
  readonly #latest = new Map<string, string>();
  /** The peers that are being polled, by name. */
  readonly #peers = new Map<string, { readonly at: string; readonly polling: AbortController }>();
  #nodesMessage: string | undefined;
  #polling: AbortController | undefined;
  #intervalMs = MIN_SAMPLE_INTERVAL_MS;
  #lastDurationMs = 0;

  constructor(private readonly options: FeedOptions) {}

  addViewer(response: ServerResponse): void {
    if (this.#viewers.size >= MAX_VIEWERS)
      return text(response, 503, `the limit of ${MAX_VIEWERS} viewers is reached; connect to another node`);
    response.writeHead(200, { 'content-type': 'text/event-stream', 'cache-control': 'no-store' });
    if (this.#nodesMessage !== undefined) response.write(this.#nodesMessage);
    for (const message of this.#latest.values()) response.write(message);
    this.#viewers.add(response);
    response.once('close', () => {
      this.#viewers.delete(response);
      if (this.#viewers.size === 0) this.#stopPolling();
    });
    if (this.#polling === undefined) this.#startPolling();
  }

  close(): void {
    for (const viewer of this.#viewers) viewer.end();
    this.#stopPolling();
  }

  #stopPolling(): void {
    this.#polling?.abort();
    this.#polling = undefined;
    for (const name of this.#peers.keys()) this.#removePeer(name);
    this.#nodesMessage = undefined;
    this.#latest.clear();
  }

  #startPolling(): void {
    const { signal } = (this.#polling = new AbortController());
    // Samples may be far apart. The keep-alive lets viewers distinguish a node with a large status from a suspended one.
    const keepAliveTimer = setInterval(() => this.#send(ALIVE), MIN_SAMPLE_INTERVAL_MS);
    signal.addEventListener('abort', () => clearInterval(keepAliveTimer));
    const { self, hour } = this.options;
    void this.#pollPeriodically(signal, () => this.#publishOwnStatus());
    if (hour !== undefined) void this.#pollPeriodically(signal, () => this.#publishHistory(self, line(hour())), HISTORY_POLL_INTERVAL_MS);
    void this.#pollPeriodically(signal, () => this.#followMembers(signal));
  }

  /** Starts and stops polling peers as the members and their addresses change, and announces each change. */
  async #followMembers(signal: AbortSignal): Promise<void> {
    const peers = await this.options.others();
    if (signal.aborted) return;
    for (const [name, { at }] of this.#peers) if (!peers.some((peer) => peer.name === name && peer.text === at)) this.#removePeer(name);
    for (const peer of peers) if (!this.#peers.has(peer.name)) this.#addPeer(peer);
    const others = Object.fromEntries(peers.map(({ name, text: at }) => [name, at]));
    const message = eventOf('nodes', line({ self: this.options.self, others }));
    if (message === this.#nodesMessage) return;
    this.#nodesMessage = message;
    // This message is not repeated, so it is also sent over a connection that is backed up.
    for (const viewer of this.#viewers) viewer.write(message);
  }

  #addPeer(peer: PeerAdminAddress): void {
    const polling = new AbortController();
    const { signal } = polling;
    this.#peers.set(peer.name, { at: peer.text, polling });
    void this.#pollPeriodically(signal, () => this.#publishPeerStatus(peer, fetchStatusText(peer, signal), signal));
    void this.#pollPeriodically(signal, () => this.#publishPeerHistory(peer, signal), HISTORY_POLL_INTERVAL_MS);
  }

  #removePeer(name: string): void {
    this.#peers.get(name)?.polling.abort();
    this.#peers.delete(name);
    this.#latest.delete(name);
    this.#latest.delete(`hour of ${name}`);
  }

  /**
   * Calls `poll` periodically until aborted. If it throws, as when the node cannot produce its status, all viewers are disconnected, and
   * will reconnect.
   */
  async #pollPeriodically(signal: AbortSignal, poll: () => void | Promise<void>, minIntervalMs = 0): Promise<void> {
    try {
      while (!signal.aborted) {
        await poll();
        await sleep(Math.max(this.#intervalMs, minIntervalMs), undefined, { signal }).catch(() => {});
      }
    } catch {
      this.close();
    }
  }

  #publishOwnStatus(): void {
    const startedAt = performance.now();
    const now = Date.now();
    this.#publishStatus(this.options.self, now, now, `"status":${line(this.options.status())}`);
    const durationMs = performance.now() - startedAt;
    // A single slow sample, as while the node starts, says nothing about the size of its status.
    const costMs = Math.min(durationMs, this.#lastDurationMs);
    this.#lastDurationMs = durationMs;
    this.#intervalMs = Math.max(MIN_SAMPLE_INTERVAL_MS, INTERVAL_PER_PEER_MS * this.#peers.size, costMs / MAX_STATUS_TIME_FRACTION);
  }

  async #publishPeerStatus({ name }: PeerAdminAddress, answer: Promise<string>, signal: AbortSignal): Promise<void> {
    const requestedAt = Date.now();
    const json = await answer.then(
      // The status is forwarded without parsing. Line breaks are removed because they would end the event.
      (status) => `"status":${status.replace(/[\r\n]+/g, ' ')}`,
      (error) => `"problem":${line({ ...errorBodyOf(error), ...(error instanceof CliError && { portState: error.portState }) })}`,
    );
    if (!signal.aborted) this.#publishStatus(name, requestedAt, Date.now(), json);
  }

  /** Fetches and forwards a peer's one-hour history. Failures are ignored: the peer may be unreachable. */
  async #publishPeerHistory(peer: PeerAdminAddress, signal: AbortSignal): Promise<void> {
    const json = await fetchStatusText(peer, signal, '/hour').catch(() => undefined);
    if (json !== undefined && !signal.aborted) this.#publishHistory(peer.name, json.replace(/[\r\n]+/g, ' '));
  }

  #publishHistory(node: string, json: string): void {
    const message = eventOf('hour', `{"node":${JSON.stringify(node)},"hour":${json}}`);
    this.#latest.set(`hour of ${node}`, message);
    this.#send(message);
  }

  #publishStatus(node: string, asked: number, answered: number, result: string): void {
    const message = eventOf('node', `{"node":${JSON.stringify(node)},"asked":${asked},"answered":${answered},${result}}`);
    this.#latest.set(node, message);
    this.#send(message);
  }

  #send(message: string): void {
    // Skip any browser whose connection is backed up: it misses this message, and the node buffers nothing for it.
    for (const viewer of this.#viewers) if (!viewer.writableNeedDrain) viewer.write(message);
  }
}

const eventOf = (event: string, data: string): string => `event: ${event}\ndata: ${data}\n\n`;
const ALIVE = eventOf('alive', '{}');
