import { ContainerModule, type ServiceIdentifier } from 'inversify';
import type { Random } from '../../../actor/random.js';
import { ConfigurationError } from '../../../errors.js';
import type { InitialVersion } from '../../../replication/initial-snapshot.js';
import type { Entry } from '../../../replication/log/entry.js';
import type { InitialSnapshot } from '../../../replication/log/initial-state-assembler.js';
import { withKind } from '../../../wiring/inherited-parts.js';
import { ElectionTimeout, type TimeoutPolicy } from '../../election/election-timeout.js';
import type { JointQuorum } from '../../membership/joint-quorum.js';
import type { Request } from '../messages.js';
import type { MultiPaxosOptions } from '../shared/options.js';
import type { LeaderFeature } from './leader-feature.js';
import { HighestVotes, type Picks } from './phase-1/highest-votes.js';
import type { Phase2Context } from './phase-2/phase-2-context.js';
import { type Phase2, Proposals } from './phase-2/proposals.js';

/** What the strategy that ranks a group's preferred leaders (`Election`) is given: the group's name, its nodes and their progress. */
export interface Candidates {
  /** The name of the group. */
  readonly group: string;
  /** The nodes that may lead the group, in the order of the topology. */
  readonly nodes: readonly string[];
  /** Returns the slot up to which a node has executed the log, as reported at most a few seconds ago, or 0 if it has never reported. */
  executed(node: string): number;
}

/**
 * Leader placement strategy: returns the nodes that should lead a group, best first. When there is no leader, the first node campaigns, and
 * each further node a quarter of `election.min` after the previous one. A node that is not listed never campaigns. With an empty list,
 * any node may lead, and the choice is random. A leader yields to a node that precedes it, once that node is stable and has caught up.
 *
 * Safety does not depend on this: ballots ensure it, whichever node campaigns. Nodes therefore need not agree on the order, and it may
 * change. But the group has no leader while all listed members are down. A member that is known to have lost its data counts as unlisted.
 * If the list names no member with the role `leader`, the default order applies, and each new leader logs a warning. The function is called
 * often, also for the members that a change would leave, and must neither block nor throw.
 */
export type Election = (candidates: Candidates) => readonly string[];

/** Creates a node's election timeout policy, within the given bounds in ms. */
export type BackOffRule = (bounds: MultiPaxosOptions['election'], random: Random) => TimeoutPolicy;

/**
 * Selects how the leader confirms that it still leads before it answers a batch of linearizable reads: by its `lease` if it holds one, or
 * by `index`, asking a quorum. Both are safe, because a leader without a lease asks anyway. Leases are held only with `multiPaxos({ reads:
 * 'lease' })`.
 */
export type Confirmation = () => 'lease' | 'index';

/** Admission control: decides which requests a leader accepts. It must neither block nor throw. */
export interface Guard {
  /** Returns false to refuse the request for now. Its proposer resends it shortly. */
  takes(request: Request): boolean;
  /** Called with each heartbeat. `alive` lists the acceptors that replied recently. */
  beat?(alive: ReadonlySet<string>): void;
}

/** Adapts a guard to the hooks that the leader calls on its components. */
export const guardAsFeature = (guard: Guard): LeaderFeature => ({
  acceptsRequest: (request) => guard.takes(request),
  onHeartbeat: (alive) => guard.beat?.(alive),
});

/** The leader's strategies, which another protocol or a group can replace. */
export interface LeaderStrategies {
  /** Selects the preferred leaders. By default the choice is random, or leaders are spread over the nodes if there are many groups. */
  readonly election?: Election;
  /** Sets the election timeout, and the backoff of competing candidates. Default: `ElectionTimeout`. */
  readonly backOff?: BackOffRule;
  /** Decides from the acceptors' votes which values to propose after phase 1. Default: `HighestVotes`. */
  readonly picks?: (jointQuorum: JointQuorum) => Picks;
  /**
   * Creates the active leader's phase 2. Default: `Proposals`. With a custom one, the leader keeps sending heartbeats even while the group
   * is idle.
   */
  readonly phase2?: (leader: Phase2Context) => Phase2;
  /** Selects how the leader confirms that it still leads before it serves linearizable reads. Default: by its lease, if it holds one. */
  readonly confirmation?: Confirmation;
  /**
   * Decides which requests the leader accepts, in addition to its built-in checks such as disk backpressure. Default: all. A new guard is
   * created for each ballot.
   */
  readonly guard?: (leader: Phase2Context) => Guard;
  /** Returns the state to record at the start of a new log, if any. `replicatedLog` provides it, and a protocol only passes it on. */
  readonly initialState?: (format: number, start?: InitialVersion) => InitialSnapshot | undefined;
  /** @internal Returns the fields of `initial` for a barrier, or undefined unless the state is a value. `replicatedLog` provides it. */
  readonly newFields?: () => Uint8Array | undefined;
  /** @internal Returns true if the state machine is a value whose entries may need drafts. `replicatedLog` provides it. */
  readonly needsDrafts?: () => boolean;
  /** Decodes the commands of an entry; none if it has none that this node can decode. `replicatedLog` provides it. */
  readonly commandsOf?: (entry: Entry) => readonly unknown[];
  /** @internal Returns true if an encoded batch contains a command that may grow the state. `replicatedLog` provides it. */
  readonly addsData?: (batch: Uint8Array) => boolean;
}

/** The strategies with their defaults. `LeaderPreference` has the default of `election`. */
export type ResolvedStrategies = Required<Omit<LeaderStrategies, 'election'>>;

/** The strategies that apply where neither the group nor its protocol provides one. */
export const DEFAULT_STRATEGIES: ResolvedStrategies = {
  backOff: ({ min, max }, random) => new ElectionTimeout(min, max, random),
  picks: () => new HighestVotes(),
  phase2: (leader) => new Proposals(leader, 'sparing'),
  confirmation: () => 'lease',
  guard: () => ({ takes: () => true }),
  initialState: () => undefined,
  newFields: () => undefined,
  needsDrafts: () => false,
  commandsOf: () => [],
  addsData: () => true,
};

const tokenOf = (name: string) => Symbol.for(`@synod/core/log/${name}`) as ServiceIdentifier<unknown>;

const STRATEGY_NAMES = new Set<string>();

/** Returns each defined strategy as a program writes its part, with its token. */
export const strategyTokens = (): readonly (readonly [part: string, token: ServiceIdentifier])[] =>
  [...STRATEGY_NAMES].map((name) => [`${name}(…)`, tokenOf(name)]);

/**
 * Defines a strategy that groups can replace. Call the returned function with the replacement, and give the resulting part to the group. A
 * protocol that lists `name` in `takes` receives the replacement in its `strategies`, under that name.
 */
export const defineStrategy = <Strategy>(name: string): ((value: Strategy) => ContainerModule) => {
  STRATEGY_NAMES.add(name);
  return (value) => withKind({ name }, new ContainerModule(({ bind }) => void bind(tokenOf(name)).toConstantValue(value)));
};

/**
 * Creates the part that selects a group's preferred leaders: `group('counters', multiPaxos(), counter, election(() => ['a', 'b', 'c']))`.
 */
export const election = defineStrategy<Election>('election');

/** Creates the part that sets how a group's candidates back off. Safety does not depend on it. */
export const backOff = defineStrategy<BackOffRule>('backOff');

/**
 * Creates the part that decides which values a group's leaders propose after phase 1. For safety it must obey the contract of `Picks`: any
 * value that may have been chosen is proposed again.
 */
export const picks = defineStrategy<NonNullable<LeaderStrategies['picks']>>('picks');

/**
 * Creates the part that replaces phase 2 of a group's leaders. For safety it must propose only one value per slot, and report as chosen, in
 * slot order, only values that a phase-2 quorum has voted for at its ballot.
 */
export const phase2 = defineStrategy<NonNullable<LeaderStrategies['phase2']>>('phase2');

/** Creates the part that selects how a group's leader confirms linearizable reads: by its lease, or by asking a quorum. */
export const confirmation = defineStrategy<Confirmation>('confirmation');

/**
 * Creates the part that decides which requests a group's leaders accept. A caller whose request is refused waits, at most until its
 * deadline.
 */
export const guard = defineStrategy<NonNullable<LeaderStrategies['guard']>>('guard');

/**
 * Collects the strategies that a group was given. `takes` lists the ones that its protocol allows to be replaced. Throws
 * `ConfigurationError` (`OVERLAPPING_PARTS`).
 */
export const strategiesOf = (
  { name, takes = [] }: { readonly name: string; readonly takes?: readonly string[] | undefined },
  given: <T>(token: ServiceIdentifier<T>) => readonly T[],
): LeaderStrategies => {
  const strategies: Record<string, unknown> = {};
  for (const part of new Set([...STRATEGY_NAMES, ...takes])) {
    const [strategy, another] = given(tokenOf(part));
    if (strategy === undefined) continue;
    if (another !== undefined)
      throw new ConfigurationError('OVERLAPPING_PARTS', `a group was given more than one ${part}(…). Keep only one`);
    if (!takes.includes(part))
      throw new ConfigurationError(
        'OVERLAPPING_PARTS',
        `a group of ${name} does not accept ${part}(…): its protocol has no such part, or has its own built in. Remove it`,
      );
    strategies[part] = strategy;
  }
  return strategies;
};
