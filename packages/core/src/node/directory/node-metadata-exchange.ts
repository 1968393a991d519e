import type { ActorContext } from '../../actor/actor.js';
import type { ActorSystem } from '../../actor/actor-system.js';
import type { Address } from '../../actor/address.js';
import type { Effects } from '../../actor/effect.js';
import { type Role, react } from '../../actor/role-to-actor.js';
import {
  type MetadataMessage,
  type MetadataRequest,
  type MetadataResponse,
  NODE_METADATA,
  type RefreshMetadata,
} from './node-metadata-messages.js';

/** The last metadata string (the `remark` option) received from each node. */
export type MetadataByNode = ReadonlyMap<string, string>;

const NONE: MetadataByNode = new Map();

/** Exchanges node metadata: serves this node's `remark` string to other nodes, and caches their latest replies. */
class NodeMetadataExchange implements Role<MetadataMessage> {
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MetadataMessage>,
    private readonly ownRemark: string,
  ) {}

  start(): void {}

  refreshMetadata({ nodes }: RefreshMetadata): void {
    for (const node of nodes) this.effects.send(this.context.address(NODE_METADATA, node), { kind: 'metadataRequest' });
  }

  metadataRequest(_: MetadataRequest, from: Address): void {
    this.effects.send(from, { kind: 'metadataResponse', text: this.ownRemark });
  }

  metadataResponse({ text }: MetadataResponse, { node }: Address): void {
    this.context.gauges.heard = new Map([...metadataIn(this.context.gauges), [node, text]]);
  }
}

const metadataIn = (gauges: Readonly<Record<string, unknown>>): MetadataByNode => (gauges.heard as MetadataByNode | undefined) ?? NONE;

/**
 * Adds the actor that exchanges metadata strings with other nodes. `ownRemark` is the string that this node publishes (its `remark`
 * option).
 */
export const addNodeMetadata = (system: ActorSystem, address: Address, ownRemark: string): void => {
  const actor = react<MetadataMessage>((context, effects) => new NodeMetadataExchange(context, effects, ownRemark));
  system.add(address, actor as Parameters<ActorSystem['add']>[1]);
};

/**
 * Returns the metadata string (the `remark` option) last received from each node, and asks `nodes` for theirs again. The replies show in
 * later calls.
 */
export const pollNodeMetadata = (system: ActorSystem, address: Address, nodes: readonly string[]): MetadataByNode => {
  const message: RefreshMetadata = { kind: 'refreshMetadata', nodes: nodes.filter((node) => node !== address.node) };
  system.deliver({ from: address, to: address, message });
  return metadataIn(system.gauges(address));
};
