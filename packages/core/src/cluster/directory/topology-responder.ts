import type { Actor } from '../../actor/actor.js';
import { react } from '../../actor/react.js';
import { foundersOf, type Gossip, type TopologyRequest, type TopologyResponse } from '../messages/directory.js';
import type { DirectoryContext } from './directory.js';

/** Answers the nodes that wait for a cluster, in place of the `Directory`, which a transport with a fixed set of peers does not run. */
export const topologyResponder = ({ topology, dataReport }: DirectoryContext): Actor =>
  react<Gossip | TopologyRequest | TopologyResponse, TopologyResponse>((_, effects) => ({
    topologyRequest({ round }, from) {
      const data = round === undefined ? undefined : { ...dataReport(from.node, false), round };
      effects.send(from, { kind: 'topologyResponse', founders: foundersOf(topology), places: [], groups: [], data });
    },
    topologyResponse() {},
    gossip() {},
  })) as Actor;
