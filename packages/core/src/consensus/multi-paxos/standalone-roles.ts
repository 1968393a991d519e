import type { Observable } from 'rxjs';
import type { Envelope, Message } from '../../actor/envelope.js';
import { extended, type RoleFactory } from '../../actor/role.js';
import { AGENT_OPTION_NAMES, type AgentOptions, agent } from '../../actor/standalone-role.js';
import { ConfigurationError } from '../../errors.js';
import { batchOf } from '../../replication/codec.js';
import type { StateMachine } from '../../replication/state-machine.js';
import { plainData } from '../../replication/values/plain-data-codec.js';
import { refuseUnknownOptions } from '../../text/typo-detector.js';
import type { Topology } from '../../wiring/topology.js';
import type { Quorums } from '../quorum.js';
import { PendingCalls } from './client/pending-calls.js';
import { withCommonHandlers } from './injection/role-actor.js';
import type { RoleOf } from './log-protocol-interface.js';
import { CommandCall } from './messages/calls.js';
import { Kind } from './messages/kinds.js';
import type { ProposerMessage } from './messages.js';
import { Proposer } from './proposer/proposer.js';
import { multiPaxosLog } from './protocol.js';
import { commonHandlers, replicaOf } from './replicated-log-assembly.js';
import { type MultiPaxosSettings, withDefaults } from './shared/options.js';
import { placementOf } from './shared/role-placement.js';

/** Options for running one Multi-Paxos role outside a node. */
export interface LogAgent extends AgentOptions {
  /**
   * The role of each node, identical for every agent: `topology({ l: ['leader'], a: ['acceptor'], b: ['acceptor'], c: ['acceptor'], r:
   * ['learner'] })`. Each node has exactly one role, because roles on the same node rely on each other's messages, which a network may
   * lose.
   */
  readonly cluster: Topology;
  /** The quorum rule. Default: `majority`. */
  readonly quorums?: Quorums;
  readonly settings?: MultiPaxosSettings;
}

/** All roles accept the same names, so that they can share one object. */
const OPTION_NAMES = [...AGENT_OPTION_NAMES, 'cluster', 'quorums', 'settings', 'machine', 'commands'];

/** Runs a Multi-Paxos role as a node does, but without storage. Throws `ConfigurationError` (`BAD_ROLE`, `BAD_OPTION`). */
const runAgent = (role: string, agentOptions: LogAgent, network$: Observable<Envelope>, create: RoleOf): Observable<Envelope> => {
  refuseUnknownOptions('a standalone role', agentOptions, OPTION_NAMES);
  const { node, cluster, quorums, settings = {} } = agentOptions;
  const roles = cluster.nodes.includes(node) ? cluster.roles(node) : [role];
  if (roles.length !== 1 || roles[0] !== role)
    throw new ConfigurationError(
      'BAD_ROLE',
      `the cluster assigns ${roles.join(', ')} to node ${node}, but an agent has exactly one role, here ${role}`,
    );
  const options = withDefaults(settings);
  const placement = placementOf(cluster, quorums);
  const createRole: RoleFactory<never> = (context, effects) => create(context, effects, placement, options);
  return agent<Message>(role, agentOptions, withCommonHandlers(createRole, commonHandlers(options)), network$);
};

/** Runs a leader, which campaigns when no other leader is active, and then proposes the requests that it receives. */
export const leader = (agentOptions: LogAgent, network$: Observable<Envelope>): Observable<Envelope> =>
  runAgent('leader', agentOptions, network$, multiPaxosLog.leader);

/**
 * Runs an acceptor outside a node. It starts voting only after all other acceptors have answered its startup check (enrolment), which shows
 * that none has lost a vote.
 */
export const acceptor = (agentOptions: LogAgent, network$: Observable<Envelope>): Observable<Envelope> =>
  runAgent('acceptor', agentOptions, network$, multiPaxosLog.acceptor);

/** Runs a learner, which executes the chosen commands in order on `machine`. */
export const learner = (
  { machine, ...agentOptions }: LogAgent & { readonly machine: StateMachine },
  network$: Observable<Envelope>,
): Observable<Envelope> =>
  runAgent('learner', agentOptions, network$, (context, effects, placement, options) => {
    return multiPaxosLog.learner(context, effects, placement, options, replicaOf(machine, options));
  });

/**
 * Runs a proposer that gets each of `commands` executed once. It need not be in the cluster. The outcomes are sent to the role `client` of
 * its node.
 */
export const proposer = (
  { commands, ...agentOptions }: LogAgent & { readonly commands: readonly unknown[] },
  network$: Observable<Envelope>,
): Observable<Envelope> =>
  runAgent('proposer', agentOptions, network$, (context, effects, placement, options) => {
    const codec = plainData<unknown>('the command');
    const role = new Proposer(context, effects, placement, options, batchOf(codec).join);
    // Add the commands to a set of pending calls, as a client would. Otherwise the proposer would drop them as abandoned by their callers.
    const waiting = new PendingCalls();
    const settle = { resolve: () => {}, reject: () => {} };
    const start = (): void => {
      const calls = commands.map((command) => new CommandCall(codec.encode(command), Number.POSITIVE_INFINITY, settle));
      for (const call of calls) waiting.add(call);
      role.submit({ kind: Kind.submit, calls });
    };
    return extended<ProposerMessage, never>(role, { start });
  });
