import { randomHex } from '@synod/core';
import { digestText, extendDigest } from '@synod/core/consensus';
import type { ActorId } from '../actor-id.js';
import type { Environment } from './environment.js';
import { CALLER_ID_CHARACTERS, type PacketHeader, type PacketItem } from './packets.js';

interface Peer {
  /** The status from the peer's last packet. */
  header: PacketHeader | undefined;
  lastPacketAt: number;
  /** The time of the last packet or heartbeat that a check has seen. */
  lastSeenAt: number;
  /** The number of ticks since then. Unlike elapsed time, this does not grow while this node is itself stalled. */
  silentTicks: number;
  isDown: boolean;
}

const PING_AFTER_TICKS = 2;
const DOWN_AFTER_TICKS = 6;
/** The interval at which a peer is pinged while it is down or not serving. */
const RARE_PING_TICKS = 5;
/** Max time for which a node that begins to serve with pending messages or timers waits for its peers to do the same. */
const PEER_WAIT_MS = 1000;

const hasSameNodes = (a: readonly string[], b: readonly string[]): boolean => a.length === b.length && a.every((node) => b.includes(node));

/**
 * Tracks which nodes run actors, and assigns each actor to one of them by rendezvous hashing. Members rely on the node's failure detector.
 * Client nodes receive no heartbeats, so they ping. Nodes may disagree, which costs reruns but not safety.
 */
export class HostDirectory {
  /** Identifies this process in call ids and in the records of reruns. It is random, because a counter would repeat after a restore. */
  readonly processId: string;
  /** This node's `PacketHeader.incarnation`. */
  incarnation: string;
  /** True while this node accepts work: it is a host, it has reached the log, and it is not stopping. */
  isServing = false;
  /** The live hosts, sorted. A node that has not answered yet is included, so that its actors do not start elsewhere. */
  hosts: readonly string[] = [];
  #digests: readonly number[] = [];
  readonly #peers = new Map<string, Peer>();
  #members: readonly string[] = [];
  /** The hosts according to the last serving peer. A client node learns of new members this way. */
  #reportedHosts: readonly string[] = [];
  #waitsForPeersUntil = Number.NEGATIVE_INFINITY;
  #ticks = 0;

  /** `onChange` is called when the hosts have changed, or the incarnation of one. */
  constructor(
    private readonly environment: Environment,
    private readonly send: (node: string, item: PacketItem) => void,
    private readonly onChange: () => void,
  ) {
    this.processId = this.incarnation = randomHex(environment.random, CALLER_ID_CHARACTERS / 2);
  }

  /** True while peers may be about to serve. Nodes that start together would otherwise each own every actor for a moment. */
  get isWaitingForPeers(): boolean {
    if (this.environment.scheduler.now() >= this.#waitsForPeersUntil) return false;
    return [...this.#peers.values()].some(({ header, isDown }) => !isDown && header?.isServing === false);
  }

  /** Returns the live host that ranks highest for an actor, apart from the `skipped` ones. */
  ownerOf(actor: ActorId, skipped?: readonly string[]): string | undefined {
    const digest = digestText(actor);
    let owner: string | undefined;
    let highest = -1;
    for (let i = 0; i < this.hosts.length; i++) {
      const rank = extendDigest(extendDigest(this.#digests[i] as number, digest), digest);
      if (rank <= highest || skipped?.includes(this.hosts[i] as string)) continue;
      owner = this.hosts[i];
      highest = rank;
    }
    return owner;
  }

  incarnationOf(node: string): string | undefined {
    return node === this.environment.self ? this.incarnation : this.#peers.get(node)?.header?.incarnation;
  }

  isDown(node: string): boolean {
    return node !== this.environment.self && (this.#peers.get(node)?.isDown ?? true);
  }

  setServing(isServing: boolean): void {
    this.isServing = isServing;
    const { scheduler, replica } = this.environment;
    const { inboxes, timers } = replica.tables.queues;
    if (isServing && inboxes.size + timers.size > 0) this.#waitsForPeersUntil = scheduler.now() + PEER_WAIT_MS;
    this.#updateHosts();
    for (const peer of this.#peers.keys()) this.send(peer, { kind: 'pong' });
  }

  setMembers(members: readonly string[]): void {
    this.#members = members;
    this.#updatePeers();
    this.#updateHosts();
  }

  onPacketHeader(node: string, header: PacketHeader): void {
    if (header.isServing && !hasSameNodes(header.hosts, this.#reportedHosts)) {
      this.#reportedHosts = header.hosts;
      this.#updatePeers();
    }
    const peer = this.#peers.get(node);
    if (peer === undefined) return;
    const isNew = peer.header?.incarnation !== header.incarnation;
    peer.header = header;
    peer.lastPacketAt = this.environment.scheduler.now();
    peer.silentTicks = 0;
    this.#updateHosts(isNew);
  }

  tick(): void {
    const isRare = ++this.#ticks % RARE_PING_TICKS === 0;
    for (const peer of this.#peers.values()) peer.silentTicks++;
    this.#updateHosts();
    for (const [node, { header, silentTicks, isDown }] of this.#peers)
      if (isDown || header?.isServing === false ? isRare : header === undefined || silentTicks >= PING_AFTER_TICKS)
        this.send(node, { kind: 'ping' });
  }

  #updatePeers(): void {
    const nodes = new Set([...this.#members, ...this.#reportedHosts]);
    nodes.delete(this.environment.self);
    for (const node of this.#peers.keys()) if (!nodes.delete(node)) this.#peers.delete(node);
    for (const node of nodes) {
      const never = Number.NEGATIVE_INFINITY;
      this.#peers.set(node, { header: undefined, lastPacketAt: never, lastSeenAt: never, silentTicks: 0, isDown: false });
      this.send(node, { kind: 'ping' });
    }
  }

  #updateHosts(hasChanged = false): void {
    const { environment } = this;
    const hosts = this.isServing ? [environment.self] : [];
    for (const [node, peer] of this.#peers) {
      // Heartbeats count only once the peer has answered, because its program may not have these actors at all.
      const seenAt = Math.max(peer.lastPacketAt, (peer.header && environment.lastHeartbeat?.(node)?.at) ?? Number.NEGATIVE_INFINITY);
      if (seenAt > peer.lastSeenAt) [peer.lastSeenAt, peer.silentTicks] = [seenAt, 0];
      peer.isDown = peer.silentTicks >= DOWN_AFTER_TICKS || (environment.lostAt?.(node) ?? seenAt) > seenAt;
      if (!peer.isDown && peer.header?.isServing !== false) hosts.push(node);
    }
    if (!hasChanged && hasSameNodes(hosts, this.hosts)) return;
    this.hosts = hosts.sort();
    this.#digests = hosts.map(digestText);
    this.onChange();
  }
}
