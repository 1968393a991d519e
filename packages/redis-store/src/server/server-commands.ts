import { legacyText } from '@synod/core/internal/text';
import { GlobMatcher } from '../store/glob-matcher.js';
import { Failure, OK, type Reply, Status } from '../store/reply.js';
import { failureOfChange } from './error-replies.js';
import { containerOf, type LocalCommand, type LocalHandler, localCommandsOf } from './local-command.js';
import { MEMBER_COMMANDS } from './member-commands.js';
import { MapReply, TextReply } from './resp-encoder.js';
import type { ServerState } from './server-state.js';

const READ_ONLY = new Failure('ERR CONFIG SET is not supported: change the configuration file and restart the node');

const configOf = (patterns: readonly string[], serverState: ServerState): MapReply => {
  const matcher = new GlobMatcher();
  const lowered = patterns.map((pattern) => pattern.toLowerCase());
  return new MapReply(
    Object.entries(serverState.configParameters()).filter(([name]) => lowered.some((pattern) => matcher.matches(pattern, name))),
  );
};

const keys: LocalHandler = ([pattern], { database }, serverState) => serverState.keys(pattern!, database);

/** Every serving node reports itself as a master without replicas, and any other node as a replica that has lost its master. */
const role: LocalHandler = (_args, _session, { availability }) =>
  availability.whyNotServing === undefined ? ['master', 0, []] : ['slave', '?', 0, 'connect', -1];

const upgrade: LocalHandler = async (_args, _session, { backend }) => {
  try {
    return new Status(`format ${await backend.client.upgrade()}`);
  } catch (error) {
    const failure = failureOfChange(error);
    // The error may suggest an API call that removes permanently failed nodes. Replace it with the equivalent SYNOD command.
    return new Failure(legacyText.withMemberCommands(failure.error, (change, nodes) => `SYNOD ${change.toUpperCase()} ${nodes.join(' ')}`));
  }
};

const server = localCommandsOf('server');

export const SERVER_COMMANDS: readonly LocalCommand[] = [
  server(
    'INFO',
    -1,
    '',
    async (args, _session, serverState) => new TextReply(await serverState.info(args)),
    'returns information about this node and all databases',
  ),
  server('ROLE', 1, 'fast', role, 'returns whether this node accepts writes'),
  containerOf('server')('CONFIG', 'GET returns the settings that Redis also has', [
    { name: 'GET', arity: -3, run: (patterns, _session, serverState) => configOf(patterns, serverState) },
    { name: 'SET', arity: -4, run: () => READ_ONLY },
    { name: 'RESETSTAT', arity: 2, run: (_args, _session, serverState): Promise<Reply> => serverState.resetStats().then(() => OK) },
  ]),
  containerOf('server')('SYNOD', 'changes the members of the cluster; UPGRADE upgrades the log format once all nodes run a new version', [
    { name: 'UPGRADE', arity: 2, run: upgrade },
    ...MEMBER_COMMANDS,
  ]),
  localCommandsOf('generic')('KEYS', 2, 'readonly', keys, 'returns all keys that match a pattern'),
];
