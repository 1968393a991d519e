import { Status } from '../store/reply.js';
import type { Door } from './door.js';
import { containerOf, type DoorCommand } from './door-command.js';
import { type DoorReply, MapReply, NO_ARRAY } from './resp.js';
import type { Session } from './session.js';
import type { Place } from './settings.js';

/** As Redis's Sentinel says that nobody should go there. */
const AWAY = 's_down,disconnected';

const described = (name: string, { host, port }: Place, flags: string, more: Readonly<Record<string, string>> = {}): MapReply =>
  new MapReply(Object.entries({ name, ip: host, port: String(port), runid: name, flags, ...more }));

/** Where the client has found this node. */
const here = ({ localAddress }: Session): Place => {
  const colon = localAddress.lastIndexOf(':');
  return { id: '', host: localAddress.slice(0, colon).replace(/^::ffff:/, ''), port: Number(localAddress.slice(colon + 1)) };
};

const others = ({ settings, backend }: Door, kind: string, more?: Readonly<Record<string, string>>): DoorReply => {
  const { peers } = backend.status();
  return (settings.others ?? []).map((place) =>
    described(place.id, place, peers[place.id] === 'connected' ? kind : `${kind},${AWAY}`, more),
  );
};

const master = (name: string, session: Session, { settings }: Door): MapReply => {
  const count = String(settings.others?.length ?? 0);
  return described(name, here(session), 'master', { 'num-slaves': count, 'num-other-sentinels': count, quorum: '1' });
};

/** Others may have a majority without this node. */
const isCutOff = ({ backend }: Door): boolean => {
  const { leader, obstacle } = backend.status().groups[backend.group] ?? {};
  return leader === undefined && obstacle !== undefined;
};

const replicas = (_args: readonly string[], _session: Session, door: Door): DoorReply =>
  others(door, 'slave', { 'master-link-status': 'ok', 'slave-priority': '100' });

/**
 * What clients ask a Sentinel that are to go on when a node dies. Every node takes writes, so each names itself, whatever the master is called: whoever
 * gets an answer has found a node that lives. One that is cut off names none, so that the client asks the next.
 */
export const SENTINEL: DoorCommand = containerOf('sentinel')('SENTINEL', 'tells clients where the nodes are', [
  {
    name: 'GET-MASTER-ADDR-BY-NAME',
    arity: 3,
    run: (_args, session, door) => {
      if (isCutOff(door)) return NO_ARRAY;
      const { host, port } = here(session);
      return [host, String(port)];
    },
  },
  { name: 'MASTER', arity: 3, run: ([name], session, door) => master(name!, session, door) },
  { name: 'MASTERS', arity: 2, run: (_args, session, door) => [master(door.backend.group, session, door)] },
  { name: 'REPLICAS', arity: 3, run: replicas },
  { name: 'SLAVES', arity: 3, run: replicas },
  { name: 'SENTINELS', arity: 3, run: (_args, _session, door) => others(door, 'sentinel') },
  { name: 'CKQUORUM', arity: 3, run: () => new Status('OK 1 usable Sentinels. Quorum and failover authorization can be reached') },
]);
