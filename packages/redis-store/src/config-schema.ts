import { describeValue, splitHostPort } from '@synod/run/internal/settings';
import { z } from 'zod';
import type { NodeConfig } from './node-config-type.js';
import { allowed, pemPath, redisSettings } from './redis-settings-schema.js';
import type { AnnouncedAddress } from './server/settings.js';

const ROLES = ['proposer', 'leader', 'acceptor', 'learner'] as const;
/**
 * The Paxos roles that must each be held by at least one configured node. The proposer role is optional, because client nodes (which only
 * submit commands) can provide it.
 */
const REQUIRED_ROLES = ['leader', 'acceptor', 'learner'] as const;

const NAME = 'a name of 1 to 64 letters, digits, "-" and "_"';
const name = z.string(allowed(NAME)).regex(/^[A-Za-z0-9_-]{1,64}$/, allowed(NAME));

const ENDPOINT = 'an endpoint, "tcp://HOST:PORT" or "ipc://PATH"';
const endpoint = z
  .string(allowed(ENDPOINT))
  .regex(/^(tcp:\/\/.+:\d{1,5}|ipc:\/\/.+)$/, allowed(ENDPOINT))
  .refine((text) => text.startsWith('ipc:') || Number(/\d+$/.exec(text)) <= 65_535, allowed(`${ENDPOINT}, with a port of at most 65535`));

const TCP_ENDPOINT = 'an endpoint, "tcp://HOST:PORT"';
const tcpEndpoint = endpoint.refine((text) => text.startsWith('tcp:'), allowed(TCP_ENDPOINT));

const HOST_PORT = '"HOST:PORT", such as "127.0.0.1:7001"';
const hostPort = z
  .string(allowed(HOST_PORT))
  .regex(/^(\[.+\]|[^:]+):\d{1,5}$/, allowed(HOST_PORT))
  .transform(splitHostPort)
  .refine(({ port }) => port <= 65_535, allowed(`${HOST_PORT}, with a port of at most 65535`));

const ANNOUNCE = allowed('"HOST" or "HOST:PORT" that Redis clients can connect to, such as "kv-a.example.com:7001"');
const ANNOUNCE_PATTERN = /^(?:\[([\da-fA-F:.]+)\]|([\w.-]+))(?::(\d{1,5}))?$/;
const announce = z
  .string(ANNOUNCE)
  .regex(ANNOUNCE_PATTERN, ANNOUNCE)
  .transform((text): AnnouncedAddress => {
    const [, ipv6, host, port] = ANNOUNCE_PATTERN.exec(text)!;
    return { host: ipv6 ?? host!, ...(port !== undefined && { port: Number(port) }) };
  })
  .refine(({ host, port = 1 }) => port >= 1 && port <= 65_535 && host !== '0.0.0.0' && host !== '::', ANNOUNCE);

const SERVER = 'a NATS server, "nats://HOST:PORT", "tls://HOST:PORT" or "HOST:PORT"';
const server = z.string(allowed(SERVER)).regex(/^((nats|tls):\/\/)?[^/\s]+:\d{1,5}$/, allowed(SERVER));

const roles = z
  .array(z.enum(ROLES, allowed(`one of ${ROLES.map((role) => `"${role}"`).join(', ')}`)), allowed('a list of roles'))
  .nonempty(allowed('at least one role, or no "roles" for all of them'))
  .optional();

const nodes = <Place extends z.ZodRawShape>(addressFields: Place, keys: string) =>
  z
    .array(
      z.strictObject(
        { id: name, ...addressFields, redis: hostPort.optional(), announce: announce.optional(), operator: hostPort.optional(), roles },
        allowed(`a node: ${keys}`),
      ),
      allowed('a list of nodes'),
    )
    .nonempty(allowed('at least one node'));

/** The settings for TLS between nodes: certificate paths, which are the same for all nodes. */
const peerTls = z.strictObject(
  { key: pemPath, cert: pemPath, ca: pemPath, wildcard: z.boolean(allowed('true or false')).optional() },
  allowed('an object with key, cert and ca, and optionally wildcard'),
);

const TRANSPORT = allowed('"zmq", "tcp" or "nats"');
const common = {
  cluster: name,
  protocol: z.enum(['multi-paxos', 'fast-paxos', 'epaxos'], allowed('"multi-paxos", "fast-paxos" or "epaxos"')).default('multi-paxos'),
  startedAs: z.enum(['multi-paxos', 'fast-paxos'], allowed('"multi-paxos" or "fast-paxos"')).optional(),
  reads: z.enum(['index', 'lease', 'quorum'], allowed('"index", "lease" or "quorum"')).optional(),
  changedReplay: z.enum(['refuse', 'accept'], allowed('"refuse" or "accept"')).optional(),
  storage: z.enum(['file', 'level', 'memory'], allowed('"file", "level" or "memory"')).default('file'),
  data: z.string(allowed('a directory')).min(1, allowed('a directory')),
  redis: redisSettings.optional(),
};

const zmq = z.strictObject(
  {
    ...common,
    transport: z.literal('zmq', TRANSPORT),
    nodes: nodes(
      { address: endpoint, listen: endpoint.optional(), client: endpoint.optional() },
      'id, address, and optionally listen, redis, announce, client, operator, roles',
    ),
  },
  allowed('an object with cluster, transport, data, nodes, and optionally protocol, startedAs, reads, storage, redis, and over TCP tls'),
);

const tcp = z.strictObject(
  {
    ...common,
    transport: z.literal('tcp', TRANSPORT).default('tcp'),
    tls: peerTls.optional(),
    nodes: nodes(
      { address: tcpEndpoint, listen: tcpEndpoint.optional() },
      'id, address, and over TCP optionally listen, redis, announce, operator, roles',
    ),
  },
  allowed('an object with cluster, data, nodes, and optionally transport, tls, protocol, startedAs, reads, storage, redis'),
);

const nats = z.strictObject(
  {
    ...common,
    transport: z.literal('nats', TRANSPORT),
    servers: z.array(server, allowed('a list of NATS servers')).nonempty(allowed('at least one NATS server')).optional(),
    nodes: nodes({}, 'id, and over NATS optionally redis, announce, operator, roles'),
  },
  allowed(
    'an object with cluster, transport, servers, data, nodes, and optionally protocol, startedAs, reads, storage, redis, and over TCP tls',
  ),
);

type Raw = z.infer<typeof zmq> | z.infer<typeof tcp> | z.infer<typeof nats>;

/**
 * Selects the schema that validates a configuration, by its `transport` key. Without that key TCP is assumed, although earlier releases
 * require it.
 */
export const schemaFor = (input: unknown): z.ZodType<Raw> => {
  const transport = (input as { readonly transport?: unknown } | null)?.transport;
  return transport === 'nats' ? nats : transport === 'zmq' ? zmq : tcp;
};

export const configProblems = (parsed: z.ZodSafeParseResult<Raw>, input: unknown): readonly string[] =>
  parsed.success ? conflicts(parsed.data) : parsed.error.issues.map((issue) => explain(issue, input));

const explain = (issue: z.core.$ZodIssue, input: unknown): string => {
  const keyPath = pathText(issue.path);
  if (issue.code === 'unrecognized_keys') {
    const keys = issue.keys.map((key) => pathText([...issue.path, key])).join(', ');
    const suggestions = issue.keys.flatMap((key) => {
      const similar = similarKey(key, issue.message);
      return similar === undefined ? (misplacedSettingHint(key) ?? []) : pathText([...issue.path, similar]);
    });
    return `${keys}: unknown key; ${suggestions.length === 0 ? '' : `did you mean ${suggestions.join(', ')}? `}expected ${issue.message}`;
  }
  const found = issue.path.reduce<unknown>((value, key) => (value as Record<PropertyKey, unknown> | undefined)?.[key], input);
  const description = /^(redis|tls)\b|\.(redis|operator)$/.test(keyPath) ? describeSensitiveValue(found, keyPath) : describeValue(found);
  return `${keyPath === '' ? 'the file' : keyPath}: found ${description}; expected ${issue.message}`;
};

/** Returns the allowed key that equals `key` except for case, "-" and "_". */
const similarKey = (key: string, allowed: string): string | undefined => {
  const normalize = (word: string): string => word.replace(/[-_\s]/g, '').toLowerCase();
  return allowed.match(/\w+/g)?.find((word) => word !== key && normalize(word) === normalize(key));
};

/** If an unknown key looks like a Redis setting, such as a password, returns a hint that shows where in the configuration it belongs. */
const misplacedSettingHint = (key: string): string | undefined => {
  const setting = /^(password|pass|auth)$/i.test(key) ? 'requirepass' : key.toLowerCase();
  return ['requirepass', 'users', 'timeout', 'maxclients'].includes(setting) ? `"redis": { "${setting}": … } beside "nodes"` : undefined;
};

/** Returns the conflicts between settings that are each valid on their own. */
const conflicts = (config: Raw): string[] => {
  const nodes: readonly NodeConfig[] = config.nodes;
  const problems: string[] = [];
  const seen = new Map<string, string>();
  const checkUnique = (kind: string, value: string, keyPath: string): void => {
    const other = seen.get(`${kind} ${value}`);
    if (other !== undefined) problems.push(`${keyPath}: found ${JSON.stringify(value)}, which ${other} also has; expected a unique value`);
    seen.set(`${kind} ${value}`, keyPath);
  };
  for (const [i, { id, address, redis, announce, client, operator, roles }] of nodes.entries()) {
    checkUnique('id', id, `nodes[${i}].id`);
    if (nodes.length > 1 && address !== undefined && WILDCARD_ENDPOINT.test(address))
      problems.push(
        `nodes[${i}].address: found ${JSON.stringify(address)}, which the other nodes cannot connect to; expected a reachable address and port`,
      );
    if (address !== undefined) checkUnique('place', address.replace('tcp://', ''), `nodes[${i}].address`);
    if (client !== undefined) checkUnique('place', client.replace('tcp://', ''), `nodes[${i}].client`);
    if (operator !== undefined && operator.port !== 0) checkUnique('place', `${operator.host}:${operator.port}`, `nodes[${i}].operator`);
    if (announce !== undefined && redis === undefined)
      problems.push(`nodes[${i}].announce: the node has no Redis port to announce; configure one, or remove this setting`);
    if (redis === undefined) continue;
    if (redis.port !== 0) checkUnique('place', `${redis.host}:${redis.port}`, `nodes[${i}].redis`);
    if (roles !== undefined && !roles.includes('proposer'))
      problems.push(`nodes[${i}].redis: found, but roles has no "proposer"; only a proposer can have "redis"`);
  }
  if (config.redis?.requirepass !== undefined && config.redis.users?.default !== undefined)
    problems.push('redis.requirepass: found with redis.users.default, which is the same user; set only one of them');
  if (config.reads !== undefined && config.reads !== 'index' && config.protocol === 'fast-paxos')
    problems.push(
      `reads: found "${config.reads}" with the protocol "fast-paxos"; expected "index", because in that protocol other nodes decide without the leader`,
    );
  else if (config.reads !== undefined && config.reads !== 'index' && config.startedAs !== undefined)
    problems.push(`reads: found "${config.reads}" with "startedAs"; expected "index", because the store may be running Fast Paxos`);
  if (config.protocol === 'epaxos') return [...problems, ...conflictsWithoutLeader(config)];
  const missing = REQUIRED_ROLES.filter((role) => !nodes.some(({ roles }) => roles === undefined || roles.includes(role)));
  if (missing.length > 0)
    problems.push(
      `nodes: found none with the role ${missing.join(', none with ')}; expected at least one for each of ${REQUIRED_ROLES.join(', ')}`,
    );
  return problems;
};

/** Returns the conflicts specific to a leaderless protocol, in which each node leads its own callers' commands. */
const conflictsWithoutLeader = ({ startedAs, reads, nodes }: Raw): readonly string[] => [
  ...(startedAs === undefined ? [] : [`startedAs: found with the protocol "epaxos", to which a store cannot switch; remove "startedAs"`]),
  ...(reads === undefined ? [] : [`reads: found with the protocol "epaxos", which has no leader to read from; remove "reads"`]),
  ...(nodes as readonly NodeConfig[]).flatMap(({ roles }, i) =>
    roles === undefined ? [] : [`nodes[${i}].roles: found with the protocol "epaxos", whose nodes all have every role; remove "roles"`],
  ),
];

/** Matches a wildcard address or port 0, which a node can listen on but peers cannot connect to. */
const WILDCARD_ENDPOINT = /^tcp:\/\/(\*|0\.0\.0\.0|\[::\]):|^tcp:.*:0+$/;

const pathText = (path: readonly PropertyKey[]): string =>
  path.map((key, i) => (typeof key === 'number' ? `[${key}]` : `${i === 0 ? '' : '.'}${String(key)}`)).join('');

/** Like `describeValue`, for keys that hold passwords or may hold one by mistake. A string is shown only if it looks like an address. */
const describeSensitiveValue = (value: unknown, keyPath: string): string => {
  if (value === '') return 'an empty string';
  if (/^redis\.(requirepass|users)/.test(keyPath)) return `something else (${typeof value})`;
  if (typeof value !== 'string' || /^[\d.:[\]*]+$|^[\w.-]+:\d+$|-----BEGIN/.test(value)) return describeValue(value);
  return 'a string that is not shown, since it may be a password';
};
