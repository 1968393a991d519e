import { Failure, Status } from '../store/reply.js';
import { containerOf, type LocalCommand, type LocalHandler } from './local-command.js';
import { MapReply, NULL_ARRAY, type ServerReply } from './resp.js';
import type { ServerState } from './server-state.js';
import type { Session } from './session.js';
import type { ClientAddress } from './settings.js';

/** The master name that redis-py looks up in SENTINEL MASTERS. All other subcommands accept any name. */
const MASTER_NAME = 'synod';

/** Redis Sentinel's flags for an instance that clients must avoid. */
const DOWN = 's_down,disconnected';

const described = (
  name: string,
  { host, port }: Omit<ClientAddress, 'id'>,
  flags: string,
  more: Readonly<Record<string, string>> = {},
): MapReply => new MapReply(Object.entries({ name, ip: host, port: String(port), runid: name, flags, ...more }));

/** Returns this node's announced address, or else the local address of the connection. */
const ownAddress = ({ localAddress }: Session, { settings, port }: ServerState): Omit<ClientAddress, 'id'> => ({
  host: settings.announce?.host ?? localAddress.slice(0, localAddress.lastIndexOf(':')).replace(/^::ffff:/, ''),
  port: settings.announce?.port ?? port,
});

/** Returns the other nodes that serve Redis clients. An address that a node has announced overrides the configured one. */
const otherNodes = ({ settings, backend, cluster }: ServerState): readonly (ClientAddress & { readonly isUp: boolean })[] => {
  const { node, peers } = backend.status();
  const members = backend.members.list();
  const configured = new Map(settings.others?.map((place) => [place.id, place]));
  const nodes = cluster === undefined ? [...configured.keys()] : members.map((member) => member.node);
  return nodes.flatMap((id) => {
    const place = cluster?.peers.addressOf(id) ?? configured.get(id);
    const isUp = members.find((member) => member.node === id)?.answers ?? peers[id] === 'connected';
    return place === undefined || id === node ? [] : { ...place, isUp };
  });
};

const others = (door: ServerState, kind: string, more?: Readonly<Record<string, string>>): ServerReply =>
  otherNodes(door).map((place) => described(place.id, place, place.isUp ? kind : `${kind},${DOWN}`, more));

const master = (name: string, session: Session, door: ServerState, flags = 'master'): MapReply => {
  const count = String(otherNodes(door).length);
  return described(name, ownAddress(session, door), flags, { 'num-slaves': count, 'num-other-sentinels': count, quorum: '1' });
};

const masters = (session: Session, door: ServerState, flags?: string): ServerReply =>
  [MASTER_NAME, door.backend.group].map((name) => master(name, session, door, flags));

const replicas: LocalHandler = (_args, _session, door) => others(door, 'slave', { 'master-link-status': 'ok', 'slave-priority': '100' });

/** Builds a subcommand that names this node as the master if it is serving, and calls `refuse` otherwise. */
const naming =
  (answer: LocalHandler, refuse: (reason: string, session: Session, door: ServerState) => ServerReply): LocalHandler =>
  (args, session, door) => {
    const reason = door.availability.whyNotServing;
    if (reason !== undefined) return refuse(reason, session, door);
    door.isSentinelMaster = true;
    return answer(args, session, door);
  };

/**
 * Redis Sentinel emulation, which lets Sentinel clients fail over between nodes. Every node accepts writes, so each names itself as the
 * master. A node that is not serving names no master, and the client asks the next node.
 */
export const SENTINEL: LocalCommand = containerOf('sentinel')('SENTINEL', 'returns the addresses of the nodes', [
  {
    name: 'GET-MASTER-ADDR-BY-NAME',
    arity: 3,
    run: naming(
      (_args, session, door) => {
        const { host, port } = ownAddress(session, door);
        return [host, String(port)];
      },
      () => NULL_ARRAY,
    ),
  },
  {
    name: 'MASTER',
    arity: 3,
    run: naming(
      ([name], session, door) => master(name!, session, door),
      // node-redis asks the next Sentinel only after an error, not after a master that is flagged as down.
      (reason) => new Failure(`ERR No such master with that name: ${reason}`),
    ),
  },
  {
    name: 'MASTERS',
    arity: 2,
    run: naming(
      (_args, session, door) => masters(session, door),
      (_reason, session, door) => masters(session, door, `master,o_down,${DOWN}`),
    ),
  },
  { name: 'REPLICAS', arity: 3, run: replicas },
  { name: 'SLAVES', arity: 3, run: replicas },
  { name: 'SENTINELS', arity: 3, run: (_args, _session, door) => others(door, 'sentinel') },
  {
    name: 'CKQUORUM',
    arity: 3,
    run: (_args, _session, { availability: { whyNotServing } }) =>
      whyNotServing === undefined
        ? new Status('OK 1 usable Sentinels. Quorum and failover authorization can be reached')
        : new Failure(`NOQUORUM ${whyNotServing}`),
  },
]);
