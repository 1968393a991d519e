import { withoutDigest } from '../store/deferred-hashing.js';
import type { Backend } from './backend-interface.js';
import type { PeerServerExchange } from './peers/peer-server-exchange.js';
import type { Session } from './session.js';
import type { ClientAddress, ServerSettings } from './settings.js';

export interface AddressSources {
  readonly backend: Backend;
  readonly settings: ServerSettings;
  readonly cluster: PeerServerExchange | undefined;
  readonly port: number;
}

/**
 * The master name that this node reports in SENTINEL MASTERS, where redis-py looks it up. All other SENTINEL subcommands accept any name.
 */
export const MASTER_NAME = 'synod';

/** Returns this node's announced address, or else the local address of the connection. */
export const ownAddress = ({ localAddress }: Session, { settings, port }: AddressSources): Omit<ClientAddress, 'id'> => ({
  host: settings.announce?.host ?? localAddress.slice(0, localAddress.lastIndexOf(':')).replace(/^::ffff:/, ''),
  port: settings.announce?.port ?? port,
});

/** Returns the other nodes that serve Redis clients. An address that a node has announced overrides the configured one. */
export const otherNodes = ({ settings, backend, cluster }: AddressSources): readonly (ClientAddress & { readonly isUp: boolean })[] => {
  const { node, peers } = backend.status();
  const members = withoutDigest(() => backend.members.list());
  const configured = new Map(settings.others?.map((address) => [address.id, address]));
  const nodes = cluster === undefined ? [...configured.keys()] : members.map((member) => member.node);
  return nodes.flatMap((id) => {
    const address = cluster?.peers.addressOf(id) ?? configured.get(id);
    const isUp = members.find((member) => member.node === id)?.answers ?? peers[id] === 'connected';
    return address === undefined || id === node ? [] : { ...address, isUp };
  });
};
