import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { decodeClusterIdHeader } from '../../../../packages/core/src/cluster/identity/cluster-id-header.js';
import { ClusterIdentity } from '../../../../packages/core/src/cluster/identity/cluster-identity.js';
import type { BootstrapSet } from '../../../../packages/core/src/cluster/identity/founding-nodes.js';
import { byTier } from '../../../support/tier.js';

interface Frame {
  readonly from: string;
  readonly to: string;
  readonly introduction: Uint8Array;
}

/** Nodes that introduce themselves in any order, over a network that delays, duplicates and loses frames. */
class Handshakes {
  readonly nodes = new Map<string, ClusterIdentity>();
  readonly generations = new Map<string, string>();
  /** The voters as each node sees them, if the nodes disagree. */
  readonly seenBy = new Map<string, readonly string[]>();
  readonly #frames: Frame[] = [];
  /** Every cluster id that a node has adopted. */
  readonly adopted = new Set<string>();

  constructor(readonly voters: readonly string[]) {
    for (const node of voters) this.begin(node);
  }

  /** `generation` identifies the data of the node, and changes when they are lost. */
  begin(node: string, generation = `${node}-data`, founding?: BootstrapSet): void {
    const members = { voters: () => this.seenBy.get(node) ?? this.voters };
    const identity = new ClusterIdentity({ node, generation, cluster: 'synod' }, members, founding);
    identity.onChange = () => {
      if (identity.text !== undefined) this.adopted.add(identity.text);
    };
    this.nodes.set(node, identity);
    this.generations.set(node, generation);
    identity.tryBootstrap();
  }

  send(from: string, to: string): void {
    if (from !== to) this.#frames.push({ from, to, introduction: this.#introduction(from, to) });
  }

  /** Delivers a frame, which stays available for duplicate delivery. */
  deliver(which: number): void {
    const frame = this.#frames[which % Math.max(1, this.#frames.length)];
    if (frame !== undefined) this.nodes.get(frame.to)?.checkHeader(frame.from, frame.introduction);
  }

  #introduction(from: string, to: string): Uint8Array {
    const identity = this.nodes.get(from) as ClusterIdentity;
    return identity.headerIn(identity.headerMessageFor(to)) as Uint8Array;
  }

  /** The links whose frames still carry more than the cluster id. */
  get unsettledLinks(): readonly string[] {
    const pairs = this.voters.flatMap((from) => this.voters.flatMap((to) => (from === to ? [] : [{ from, to }])));
    return pairs
      .filter(({ from, to }) => decodeClusterIdHeader(this.#introduction(from, to)).more !== undefined)
      .map(({ from, to }) => `${from} to ${to}`);
  }

  /** Exchanges frames between all nodes without loss. */
  settle(): void {
    for (let round = 0; round < 5; round++)
      for (const from of this.nodes.keys())
        for (const to of this.nodes.keys()) if (from !== to) this.nodes.get(to)?.checkHeader(from, this.#introduction(from, to));
  }
}

const step = fc.oneof(
  { weight: 5, arbitrary: fc.record({ kind: fc.constant('send' as const), from: fc.nat(4), to: fc.nat(4) }) },
  { weight: 5, arbitrary: fc.record({ kind: fc.constant('deliver' as const), which: fc.nat(200) }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('restart' as const), node: fc.nat(4), kept: fc.boolean() }) },
);
type Step = typeof step extends fc.Arbitrary<infer Value> ? Value : never;

const follow = (handshakes: Handshakes, steps: readonly Step[]): void => {
  const named = (i: number): string => handshakes.voters[i % handshakes.voters.length] as string;
  for (const each of steps) {
    if (each.kind === 'send') handshakes.send(named(each.from), named(each.to));
    else if (each.kind === 'deliver') handshakes.deliver(each.which);
    else {
      const node = named(each.node);
      // Its bootstrap set may not have been durable.
      handshakes.begin(node, handshakes.generations.get(node), each.kept ? handshakes.nodes.get(node)?.bootstrapSet : undefined);
    }
  }
};

test('nodes agree on one cluster id, in any message order and across restarts', async () => {
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 5 }), fc.array(step, { maxLength: 200 }), (size, steps) => {
      const handshakes = new Handshakes(['a', 'b', 'c', 'd', 'e'].slice(0, size));
      follow(handshakes, steps);
      handshakes.settle();
      expect([...handshakes.nodes.values()].map(({ text }) => text)).toEqual(handshakes.voters.map(() => 'a-data'));
      expect([...handshakes.adopted]).toEqual(['a-data']);
      expect(handshakes.unsettledLinks).toEqual([]);
    }),
    { numRuns: byTier(500, 2000) },
  );
});

test('nodes agree on the cluster id even if one of them loses its data during the handshake', async () => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 60 }), fc.nat(2), fc.array(step, { maxLength: 60 }), (before, node, after) => {
      const handshakes = new Handshakes(['a', 'b', 'c']);
      follow(handshakes, before);
      handshakes.begin(handshakes.voters[node] as string, '0-later');
      follow(handshakes, after);
      handshakes.settle();
      const identities = new Set([...handshakes.nodes.values()].map(({ text }) => text));
      expect(identities.size).toBe(1);
      expect([...identities][0]).toBeDefined();
      expect(handshakes.unsettledLinks).toEqual([]);
    }),
    { numRuns: byTier(500, 2000) },
  );
});

test('nodes agree on the cluster id even during a membership change that only some of them know of', async () => {
  await fc.assert(
    fc.property(fc.array(fc.tuple(step, fc.nat(20)), { maxLength: 150 }), (steps) => {
      const handshakes = new Handshakes(['a', 'b', 'c', 'd']);
      for (const node of handshakes.voters) handshakes.seenBy.set(node, ['a', 'b', 'c']);
      for (const [each, changes] of steps) {
        follow(handshakes, [each]);
        if (changes < 4) handshakes.seenBy.set(handshakes.voters[changes] as string, ['b', 'c', 'd']);
      }
      for (const node of handshakes.voters) handshakes.seenBy.set(node, ['b', 'c', 'd']);
      handshakes.settle();
      expect(new Set([...handshakes.nodes.values()].map(({ text }) => text)).size).toBe(1);
      expect(handshakes.unsettledLinks).toEqual([]);
    }),
    { numRuns: byTier(500, 2000) },
  );
});
