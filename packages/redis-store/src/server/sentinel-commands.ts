import { Failure, Status } from '../store/reply.js';
import { containerOf, type LocalCommand, type LocalHandler } from './local-command.js';
import { MapReply, NULL_ARRAY, type ServerReply } from './resp-encoder.js';
import { MASTER_NAME, otherNodes, ownAddress } from './sentinel-addresses.js';
import type { ServerState } from './server-state.js';
import type { Session } from './session.js';
import type { ClientAddress } from './settings.js';

/** Redis Sentinel's flags for an instance that clients must avoid. */
const DOWN = 's_down,disconnected';

const describeInstance = (
  name: string,
  { host, port }: Omit<ClientAddress, 'id'>,
  flags: string,
  extraFields: Readonly<Record<string, string>> = {},
): MapReply => new MapReply(Object.entries({ name, ip: host, port: String(port), runid: name, flags, ...extraFields }));

const others = (serverState: ServerState, kind: string, extraFields?: Readonly<Record<string, string>>): ServerReply =>
  otherNodes(serverState).map((address) => describeInstance(address.id, address, address.isUp ? kind : `${kind},${DOWN}`, extraFields));

const master = (name: string, session: Session, serverState: ServerState, flags = 'master'): MapReply => {
  const count = String(otherNodes(serverState).length);
  return describeInstance(name, ownAddress(session, serverState), flags, {
    'num-slaves': count,
    'num-other-sentinels': count,
    quorum: '1',
  });
};

const masters = (session: Session, serverState: ServerState, flags?: string): ServerReply =>
  [MASTER_NAME, serverState.backend.group].map((name) => master(name, session, serverState, flags));

const replicas: LocalHandler = (_args, _session, serverState) =>
  others(serverState, 'slave', { 'master-link-status': 'ok', 'slave-priority': '100' });

/**
 * Builds a handler for a SENTINEL subcommand that names this node as the master. It calls `answer` if the node is fit to serve clients, and
 * `refuse` with the reason if not.
 */
const masterHandler =
  (answer: LocalHandler, refuse: (reason: string, session: Session, serverState: ServerState) => ServerReply): LocalHandler =>
  (args, session, serverState) => {
    if (args[0] !== undefined) serverState.failover.setMasterName(session, args[0]);
    const reason = serverState.availability.whyNotServing;
    if (reason !== undefined) return refuse(reason, session, serverState);
    serverState.isSentinelMaster = true;
    return answer(args, session, serverState);
  };

/**
 * Redis Sentinel emulation, which lets Sentinel clients fail over between nodes. Every node accepts writes, so each names itself as the
 * master. A node that is not serving names no master, and the client asks the next node.
 */
export const SENTINEL: LocalCommand = containerOf('sentinel')('SENTINEL', 'returns the addresses of the nodes', [
  {
    name: 'GET-MASTER-ADDR-BY-NAME',
    arity: 3,
    run: masterHandler(
      (_args, session, serverState) => {
        const { host, port } = ownAddress(session, serverState);
        return [host, String(port)];
      },
      () => NULL_ARRAY,
    ),
  },
  {
    name: 'MASTER',
    arity: 3,
    run: masterHandler(
      ([name], session, serverState) => master(name!, session, serverState),
      // Reply with an error if this node is not serving: node-redis asks the next Sentinel only after an error, not when the master is
      // flagged as down.
      (reason) => new Failure(`ERR No such master with that name: ${reason}`),
    ),
  },
  {
    name: 'MASTERS',
    arity: 2,
    run: masterHandler(
      (_args, session, serverState) => masters(session, serverState),
      (_reason, session, serverState) => masters(session, serverState, `master,o_down,${DOWN}`),
    ),
  },
  { name: 'REPLICAS', arity: 3, run: replicas },
  { name: 'SLAVES', arity: 3, run: replicas },
  { name: 'SENTINELS', arity: 3, run: (_args, _session, serverState) => others(serverState, 'sentinel') },
  {
    name: 'CKQUORUM',
    arity: 3,
    run: (_args, _session, { availability: { whyNotServing } }) =>
      whyNotServing === undefined
        ? new Status('OK 1 usable Sentinels. Quorum and failover authorization can be reached')
        : new Failure(`NOQUORUM ${whyNotServing}`),
  },
]);
