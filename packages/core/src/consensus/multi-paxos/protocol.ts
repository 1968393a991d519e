import type { ProtocolPart, ReplicatesStateMachine } from '../../wiring/group.js';
import type { LogProtocol } from './log-protocol-interface.js';
import { completeVariant, MULTI_PAXOS } from './protocol-variant.js';
import { replicatedLog } from './replicated-log-assembly.js';
import type { MultiPaxosSettings } from './shared/options.js';

/** The `LogProtocol` that `multiPaxos` is built from. */
export const multiPaxosLog: LogProtocol = completeVariant(MULTI_PAXOS);

/**
 * Multi-Paxos: a replicated log with one leader at a time, and a state machine that executes it. Roles: `proposer`, `leader`, `acceptor`,
 * `learner`. Throws `ConfigurationError` (`BAD_OPTION`).
 */
export const multiPaxos = (settings: MultiPaxosSettings = {}): ProtocolPart<ReplicatesStateMachine> =>
  replicatedLog(multiPaxosLog, settings);
