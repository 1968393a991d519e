import type { ActorContext } from '../../actor/actor.js';
import type { Address } from '../../actor/address.js';
import type { Effects } from '../../actor/effect.js';
import { type Role, react } from '../../actor/react.js';
import type { ActorSystem } from '../../actor/system.js';
import { type AskNodes, type AskRemark, REMARKS, type Remark, type RemarksMessage } from './messages.js';

/** The last remark received from each node. */
export type HeardRemarks = ReadonlyMap<string, string>;

const NONE: HeardRemarks = new Map();

/** Exchanges node metadata: serves this node's `remark` string to other nodes, and caches their latest replies. */
class Remarks implements Role<RemarksMessage> {
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<RemarksMessage>,
    private readonly own: string,
  ) {}

  start(): void {}

  askNodes({ nodes }: AskNodes): void {
    for (const node of nodes) this.effects.send(this.context.address(REMARKS, node), { kind: 'askRemark' });
  }

  askRemark(_: AskRemark, from: Address): void {
    this.effects.send(from, { kind: 'remark', text: this.own });
  }

  remark({ text }: Remark, { node }: Address): void {
    this.context.gauges.heard = new Map([...heardOf(this.context.gauges), [node, text]]);
  }
}

const heardOf = (gauges: Readonly<Record<string, unknown>>): HeardRemarks => (gauges.heard as HeardRemarks | undefined) ?? NONE;

/** Adds the metadata role to a node. `own` is the node's remark. */
export const addRemarks = (system: ActorSystem, address: Address, own: string): void => {
  const actor = react<RemarksMessage>((context, effects) => new Remarks(context, effects, own));
  system.add(address, actor as Parameters<ActorSystem['add']>[1]);
};

/** Returns the remarks received so far, and requests them again from `nodes`. */
export const askRemarks = (system: ActorSystem, address: Address, nodes: readonly string[]): HeardRemarks => {
  const message: AskNodes = { kind: 'askNodes', nodes: nodes.filter((node) => node !== address.node) };
  system.deliver({ from: address, to: address, message });
  return heardOf(system.gauges(address));
};
