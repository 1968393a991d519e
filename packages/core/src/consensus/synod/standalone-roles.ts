import { filter, map, type Observable } from 'rxjs';
import type { Effects } from '../../actor/effect.js';
import type { Envelope } from '../../actor/envelope.js';
import { extended } from '../../actor/role.js';
import { AGENT_OPTION_NAMES, type AgentOptions, agent } from '../../actor/standalone-role.js';
import { plainData } from '../../replication/values/plain-data-codec.js';
import { refuseUnknownOptions } from '../../text/typo-detector.js';
import { colocated } from '../../wiring/topology.js';
import { type Ballot, higherBallot, NO_BALLOT } from '../ballot.js';
import type { Quorums } from '../quorum.js';
import { sendVote } from './acceptor/acceptor.js';
import { AcceptorRules, type Triple } from './acceptor/acceptor-rules.js';
import { DecisionPoller } from './learner/decision-poller.js';
import type {
  Accept,
  Accepted,
  BackOffTimer,
  Chosen,
  Decided,
  LastVoteRequest,
  Nack,
  Prepare,
  Promise1b,
  RetryTimer,
  SynodMessage,
  VoteQueryTimer,
} from './messages.js';
import { DEFAULTS, type SynodOptions } from './options.js';
import { type Placement, placementOf } from './placement.js';
import { type BallotSource, Proposer } from './proposer/proposer.js';

/** Options of a standalone participant (acceptor, proposer or learner) in a single decision. */
export interface Agent extends AgentOptions, Partial<Pick<SynodOptions, 'retry' | 'backoff'>> {
  /**
   * Names of all acceptors; must be the same for every participant. Acceptors also send their votes to the learners that have these names.
   */
  readonly acceptors: readonly string[];
  /** The quorum rule. Defaults to `majority`. */
  readonly quorums?: Quorums;
}

const codec = plainData<unknown>('the value');

/** All roles accept the same names, so that they can share one object. */
const OPTION_NAMES = [...AGENT_OPTION_NAMES, 'acceptors', 'quorums', 'retry', 'backoff', 'value'];

/** Throws `ConfigurationError` (`BAD_OPTION`) for an unknown option. */
const checked = (config: Agent): Agent => {
  refuseUnknownOptions('a standalone role', config, OPTION_NAMES);
  refuseUnknownOptions("a standalone role's backoff", config.backoff ?? {}, ['min', 'max']);
  return config;
};

const agentPlacement = ({ acceptors, quorums }: Agent): Placement => placementOf(colocated(acceptors), 'all', quorums);

/**
 * The acceptor of *Paxos Made Simple* as a stream transform, from network messages to replies. It keeps its state in memory only. In a node
 * (`createNode(…, synod())`), the same rules run with durable storage.
 */
export const acceptor = (config: Agent, network$: Observable<Envelope>): Observable<Envelope> =>
  agent<Prepare | Accept | LastVoteRequest>(
    'acceptor',
    checked(config),
    (context, effects) => {
      const learners = agentPlacement(config).learners.map((node) => context.address('learner', node));
      const triple: Triple = { promised: NO_BALLOT, voted: NO_BALLOT, value: new Uint8Array(0) };
      const rules = new AcceptorRules(context, effects, triple);
      return {
        prepare: (message, from) => rules.prepare(message, from),
        accept: (message, from) => {
          if (rules.accept(message, from)) sendVote(effects, { ballot: message.ballot, value: triple.value }, from, learners);
        },
        ask: (message, from) => rules.reportLastVote(message, from),
      };
    },
    network$,
  );

/** A standalone proposer that proposes `value`, and tries successive ballots until some value is chosen. */
export const proposer = ({ value, ...config }: Agent & { readonly value: unknown }, network$: Observable<Envelope>): Observable<Envelope> =>
  agent<Promise1b | Accepted | Nack | RetryTimer | BackOffTimer>(
    'proposer',
    checked(config),
    (context, effects) => {
      const { node } = context.self;
      const options = { ...DEFAULTS, ...config };
      const role = new Proposer(
        context,
        effects as Effects<SynodMessage>,
        agentPlacement(config),
        options,
        () => new UnrestrictedBallots(node),
      );
      const start = (): void => role.request({ kind: 'request', origin: node, proposes: true, value: codec.encode(value) });
      return extended<Promise1b | Accepted | Nack | RetryTimer | BackOffTimer, never>(role, { start });
    },
    network$,
  );

/**
 * A standalone learner. It queries the acceptors for votes that it missed, and announces the chosen value (see `decisions`). It may start
 * at any time, and need not be one of the acceptors.
 */
export const learner = (config: Agent, network$: Observable<Envelope>): Observable<Envelope> =>
  agent<Accepted | Chosen | VoteQueryTimer>(
    'learner',
    checked(config),
    (context, effects: Effects<LastVoteRequest | VoteQueryTimer | Decided>) => {
      const onLearned = (value: Uint8Array): void => effects.send(context.address('client'), { kind: 'decided', value });
      const inquiry = new DecisionPoller(context, effects, agentPlacement(config), config.retry ?? DEFAULTS.retry, onLearned);
      return {
        start: () => inquiry.start(),
        accepted: (vote, from) => inquiry.accepted(vote, from),
        chosen: (message) => inquiry.chosen(message),
        askTimer: () => inquiry.queryAcceptors(),
      };
    },
    network$,
  );

/** Extracts the chosen values that learners announce from a stream of network messages. */
export const decisions = <Value>(network$: Observable<Envelope>): Observable<{ readonly node: string; readonly value: Value }> =>
  network$.pipe(
    filter(({ message }) => message.kind === 'decided'),
    map(({ from: { node }, message }) => ({ node, value: codec.decode((message as Decided).value) as Value })),
  );

/** Formats the encoded value of a Synod message or trace event as a string. */
export const shownValue = (value: unknown): string => JSON.stringify(codec.decode(value as Uint8Array));

/**
 * The ballot source of a standalone proposer. It may always take a ballot, without consulting the acceptors first, and each is higher than
 * all ballots seen.
 */
class UnrestrictedBallots implements BallotSource {
  readonly mayTake = true;
  readonly term = undefined;
  highest = NO_BALLOT;

  constructor(private readonly node: string) {}

  take(): Ballot {
    return (this.highest = { round: this.highest.round + 1, node: this.node });
  }

  seen(ballot: Ballot): void {
    this.highest = higherBallot(this.highest, ballot);
  }

  learn(): boolean {
    return false;
  }

  observeRound(): void {}
}
