import { nearest } from './option-names.js';

const NATS = ['URL', 'USER', 'PASSWORD', 'PASSWORD_FILE', 'TOKEN', 'TOKEN_FILE', 'NKEY_FILE', 'CREDS_FILE'];

/** The variables that select and configure a transport other than the default. */
export const TRANSPORT_VARIABLES = [
  ...['TRANSPORT', 'TRANSPORT_FROM', 'MAX_FRAME_BYTES'],
  ...[...NATS, 'TLS_CA', 'TLS_CERT', 'TLS_KEY', 'TLS_FIRST', 'PLAINTEXT'].map((name) => `NATS_${name}`),
  ...['ZMQ_PORT_OFFSETS', 'ZMQ_SECRET_KEY_FILE', 'ZMQ_PUBLIC_KEYS_FILE'],
].map((name) => `SYNOD_${name}`);

/** Every variable of `runNode`. The spelling checks of nodes, clients and the store derive from this list. */
export const NODE_VARIABLES = [
  ...['PEERS', 'NODE', 'ADDRESS', 'LISTEN', 'CLUSTER', 'DATA', 'OPERATOR', 'ROLES', 'MAXMEMORY'],
  ...['SEEDS', 'AUTO_JOIN', 'REFUSE_AUTO_JOIN', 'RESTORE', 'RESTORE_CONFIRM', 'RESTORE_ON_FOUNDERS', 'RESTORE_OWN_FILES'],
  ...['HOLD_FORMAT', 'SHOW_DATA', 'RETIRED_GROUPS', 'TIMEOUTS'],
  ...['TLS_KEY', 'TLS_CERT', 'TLS_CA', 'TLS_WILDCARD', 'INSECURE'],
  ...['SECRET', 'SECRET_ALTERNATE', 'TOKEN', 'TOKEN_ALTERNATE'].flatMap((name) => [name, `${name}_FILE`]),
]
  .map((name) => `SYNOD_${name}`)
  .concat(TRANSPORT_VARIABLES);

const STORE_AND_COMMAND_NAMES = [
  ...['AT', 'REDIS', 'ANNOUNCE', 'REDIS_MAXCLIENTS', 'REDIS_TLS_KEY', 'REDIS_TLS_CERT', 'REDIS_TLS_CA'],
  ...['KEY', 'REDIS_PASSWORD', 'REDIS_PASSWORD_ALTERNATE'].flatMap((name) => [name, `${name}_FILE`]),
];

/** The variables of all of Synod's programs. A node, its clients and the `synod` command often share one environment. */
const KNOWN_VARIABLES = [...NODE_VARIABLES, ...STORE_AND_COMMAND_NAMES.map((name) => `SYNOD_${name}`)];

const TEST_TOOL_VARIABLE = /^SYNOD_(TESTS|FUZZ|SIMULATION|MUTATION|BROWSER)(_|$)/;

/** True for a variable that Kubernetes sets for a service named `synod` or `synod-…`. A user's `SYNOD_PORT=7101` is none. */
const isServiceLink = (name: string, value: string): boolean =>
  /_SERVICE_(HOST|PORT(_\w+)?)$|_PORT_\d+_(TCP|UDP|SCTP)(_(PROTO|PORT|ADDR))?$/.test(name) ||
  (name.endsWith('_PORT') && /^(tcp|udp|sctp):\/\//.test(value));

/** Returns one warning that lists the `SYNOD_*` variables that no program of Synod reads, if any is set. It never contains a value. */
export const unknownVariablesWarning = (env: Readonly<Record<string, string | undefined>>): string | undefined => {
  const unset = KNOWN_VARIABLES.filter((name) => !env[name]);
  const unknown = Object.entries(env).flatMap(([name, value]) => {
    // A name with other characters comes from a malformed env file, and may contain a secret.
    if (!value || !/^SYNOD_\w+$/.test(name)) return [];
    if (KNOWN_VARIABLES.includes(name) || TEST_TOOL_VARIABLE.test(name) || isServiceLink(name, value)) return [];
    const intended = nearest(name.replace(/_(FILE|PATH|DIR)$/, ''), unset, (known) => (known.length < 16 ? 1 : 2));
    return intended === undefined ? name : `${name} (did you mean ${intended}?)`;
  });
  if (unknown.length === 0) return undefined;
  return `Synod ignores the unknown ${unknown.length === 1 ? 'variable' : 'variables'} ${unknown.sort().join(', ')}`;
};
