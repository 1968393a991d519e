import type { NodeDurations } from '@synod/core';
import type { ClosedGroupStatus, ClosedNodeStatus } from '@synod/core/internal';
import { oneLine } from '@synod/core/internal/text';
import { withCliCommands } from '../operator/rewrite-api-hints.js';
import type { ProtocolName } from '../protocol-name.js';
import { LEADERLESS_FORMAT } from '../store/commands.js';
import type { Reply } from '../store/reply.js';
import type { AvailabilityCheck } from './availability-check.js';
import type { Backend } from './backend-interface.js';
import { REDIS_VERSION } from './limits.js';
import type { Session } from './session.js';
import { KEEP_ALIVE_SECONDS, type ServerSettings } from './settings.js';

/** The members of `ServerState` that INFO reports. */
interface Server {
  readonly backend: Backend;
  readonly settings: ServerSettings;
  readonly availability: AvailabilityCheck;
  readonly sessions: ReadonlySet<Session>;
  readonly port: number;
  readonly startedAt: number;
}

interface Counters {
  /** The reply to DEBUG KEYSPACE for each database; empty if the replica could not be queried. */
  readonly keyspaces: readonly Reply[];
  /** Client and keyspace counters for the `stats` section of INFO, by their Redis field names. */
  readonly traffic: Readonly<Record<string, number>>;
}

/** Formats a size as Redis does, such as `1.50M`. */
const humanSize = (bytes: number): string => {
  const power = Math.min(4, Math.floor(Math.log2(Math.max(1, bytes)) / 10));
  return power === 0 ? `${bytes}B` : `${(bytes / 1024 ** power).toFixed(2)}${'BKMGT'[power]}`;
};

const memoryFields = (status: ClosedNodeStatus, { memory }: Backend): Record<string, unknown> => {
  const { heapUsed, external, rss } = process.memoryUsage();
  const { usedBytes = 0, limitBytes = Number.POSITIVE_INFINITY } = status.memory ?? {};
  // The current usage includes garbage, which must not make a node look full.
  const used = Math.max(usedBytes, Math.min(heapUsed + external, limitBytes));
  const peak = Math.max(used, process.resourceUsage().maxRSS * 1024);
  const sizes = { used_memory: used, used_memory_rss: rss, used_memory_peak: peak, maxmemory: memory?.budgetBytes ?? 0 };
  const fields: Record<string, unknown> = {};
  for (const [name, bytes] of Object.entries(sizes)) Object.assign(fields, { [name]: bytes, [`${name}_human`]: humanSize(bytes) });
  const dataset = memory?.replica()?.dataSize.totalBytes;
  return { ...fields, ...(dataset !== undefined && { used_memory_dataset: dataset }), maxmemory_policy: 'noeviction' };
};

/** Formats the requested sections of INFO as Redis tools expect them. Every serving node accepts writes, so it reports `role:master`. */
export const infoText = (server: Server, { keyspaces, traffic }: Counters, sectionNames: readonly string[]): string => {
  const { backend, settings, sessions } = server;
  const { protocol = 'multi-paxos', group, listeners } = backend;
  const status: ClosedNodeStatus = backend.status();
  const isServing = server.availability.whyNotServing === undefined;
  const groupStatus: ClosedGroupStatus = status.groups[group] ?? { roles: [] };
  const { leader, ballot, fast, lease, chosen, applied, roles, activeProtocol, switchWaitsFor, holdsFastVotes } = groupStatus;
  const obstacle = obstacleToVoting(groupStatus, backend.refusal());
  const uptime = Math.floor((Date.now() - server.startedAt) / 1000);
  const cpu = process.cpuUsage();
  const sections: Record<string, Record<string, unknown>> = {
    Server: {
      redis_version: REDIS_VERSION,
      redis_mode: 'standalone',
      server_name: 'synod-kv',
      process_id: process.pid,
      tcp_port: server.port,
      uptime_in_seconds: uptime,
      uptime_in_days: Math.floor(uptime / 86_400),
    },
    Clients: {
      connected_clients: sessions.size,
      maxclients: settings.maxclients,
      blocked_clients: [...sessions].filter(({ unblock }) => unblock !== undefined).length,
      total_blocking_keys: listeners?.awaited.size ?? 0,
      total_blocking_keys_on_nokey: listeners?.awaited.grouped ?? 0,
      timeout: settings.timeout,
      tcp_keepalive: KEEP_ALIVE_SECONDS,
    },
    Memory: memoryFields(status, backend),
    Persistence: { loading: 0 },
    Stats: traffic,
    CPU: { used_cpu_sys: (cpu.system / 1e6).toFixed(6), used_cpu_user: (cpu.user / 1e6).toFixed(6) },
    Replication: { ...(isServing ? { role: 'master' } : { role: 'slave', master_link_status: 'down' }), connected_slaves: 0 },
    Cluster: { cluster_enabled: 0 },
    Synod: {
      synod_node: status.node,
      synod_state: status.state,
      synod_role: roleOf(status.node, leader, protocol),
      synod_leader: leader ?? '',
      synod_ballot: ballot ?? '',
      synod_fast: fast === undefined ? '' : fast === true ? 'yes' : 'no',
      synod_lease: lease === undefined ? '' : lease === true ? 'yes' : 'no',
      synod_protocol: activeProtocol === undefined ? protocol : activeProtocol === 'fastPaxos' ? 'fast-paxos' : 'multi-paxos',
      ...(switchWaitsFor !== undefined && { synod_switch_waits_for: switchWaitsFor.join(',') }),
      ...(holdsFastVotes !== undefined && { synod_holds_fast_votes: holdsFastVotes ? 'yes' : 'no' }),
      synod_roles: roles.join(','),
      synod_may_vote: obstacle === undefined ? 'yes' : 'no',
      synod_may_not_vote_because: withCliCommands(obstacle ?? '', settings.hasOperators ?? false),
      synod_members: groupStatus.members?.join(',') ?? '',
      synod_members_version: groupStatus.membersVersion ?? 0,
      synod_members_change_waits_for: groupStatus.change ?? '',
      synod_format: groupStatus.format ?? (protocol === 'epaxos' ? LEADERLESS_FORMAT : 1),
      synod_chosen: chosen ?? 0,
      synod_applied: applied ?? 0,
      synod_queue: status.queue,
      synod_unsynced: status.unsynced,
      synod_lag_ms: Math.round(status.lag),
      ...longest(status.durations),
      synod_peers: Object.entries(status.peers)
        .map(([peer, state]) => `${peer}=${state}`)
        .join(','),
    },
    Keyspace: keyspaceLines(keyspaces),
  };
  const requested = sectionNames.map((word) => word.toLowerCase());
  const wantsAll = requested.length === 0 || requested.some((word) => /^(all|default|everything)$/.test(word));
  return Object.entries(sections)
    .filter(([name]) => wantsAll || requested.includes(name.toLowerCase()))
    .map(([name, fields]) => `# ${name}\r\n${lines(fields)}`)
    .join('\r\n');
};

const roleOf = (node: string, leader: string | undefined, protocol: ProtocolName): string => {
  if (protocol === 'epaxos') return 'equal';
  if (leader === undefined) return 'unknown';
  return leader === node ? 'leader' : 'follower';
};

const obstacleToVoting = ({ roles, formed, admitted, noVote }: ClosedGroupStatus, refusal: string | undefined): string | undefined => {
  if (!roles.includes('acceptor')) return 'it has no acceptor';
  if (noVote !== undefined) return noVote;
  if (admitted === true) return undefined;
  if (formed === true) return 'it has started, and no majority of the acceptors knows of that yet';
  return refusal ?? 'not formed yet: some acceptors have not responded';
};

/** Returns the INFO fields for the node's max latencies since it started, in ms: message handling, storage sync and event-loop lag. */
const longest = (durations: NodeDurations | undefined): Record<string, number> =>
  Object.fromEntries(Object.entries(durations ?? {}).map(([name, { longest }]) => [`synod_longest_${name}_ms`, Math.round(longest)]));

const lines = (fields: Record<string, unknown>): string =>
  Object.entries(fields)
    .map(([key, value]) => `${key}:${oneLine(String(value))}\r\n`)
    .join('');

const keyspaceLines = (keyspaces: readonly Reply[]): Record<string, unknown> =>
  Object.fromEntries(
    keyspaces.flatMap((keyspace, number) => {
      const [keys, expiring] = Array.isArray(keyspace) ? keyspace : [];
      return typeof keys === 'number' && keys > 0 ? [[`db${number}`, `keys=${keys},expires=${expiring},avg_ttl=0`]] : [];
    }),
  );
