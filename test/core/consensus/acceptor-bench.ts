import { silentLogger } from '@synod/core';
import {
  type ActorContext,
  type Address,
  type Effect,
  Effects,
  type Message,
  type NodeHeartbeat,
  type Role,
  type TraceEvent,
} from '@synod/core/consensus';
import { EMPTY, from } from 'rxjs';
import { lastEpochOf } from '../../../packages/core/src/consensus/enrolment/data-epochs.js';
import type { RecordDataDirectory } from '../../../packages/core/src/consensus/enrolment/messages.js';
import { admitted } from '../../../packages/core/src/consensus/enrolment/voter-admission.js';
import { Acceptor } from '../../../packages/core/src/consensus/multi-paxos/acceptor/acceptor.js';
import { VotingState } from '../../../packages/core/src/consensus/multi-paxos/acceptor/voting-state.js';
import type { AcceptorMessage, MultiPaxosMessage, Promise1b, Vote } from '../../../packages/core/src/consensus/multi-paxos/messages.js';
import { MembershipView } from '../../../packages/core/src/consensus/multi-paxos/shared/membership-view.js';
import { DEFAULTS, type MultiPaxosOptions } from '../../../packages/core/src/consensus/multi-paxos/shared/options.js';
import { placementOf } from '../../../packages/core/src/consensus/multi-paxos/shared/role-placement.js';
import { majority } from '../../../packages/core/src/consensus/quorums/majority.js';
import { addressOf, ballotOf, entryOf, payloadOf } from './fixtures.js';

/** Runs one acceptor in isolation and records its effects. It restarts from the records that it persisted. */
export class AcceptorBench {
  now = 0;
  readonly traced: TraceEvent[] = [];
  readonly records: Uint8Array[] = [];
  checkpoint: Uint8Array[] | undefined;
  /** The messages that the acceptor sent in response to the last input. */
  sent: { to: Address; message: MultiPaxosMessage }[] = [];
  readonly gauges: Record<string, unknown> = {};
  /** The last heartbeat that the acceptor's node received from any other node. */
  nodeHeartbeat: NodeHeartbeat | undefined;
  /** When the connection to each node was last lost. */
  lostAt: Readonly<Record<string, number>> = {};
  /** The names of the timers that this incarnation has started. */
  timers: string[] = [];
  freeBytes = Number.POSITIVE_INFINITY;
  #acceptor: Role<AcceptorMessage>;
  #drawn = 0;

  constructor(
    readonly node: string,
    private readonly acceptors: readonly string[] = [node],
    private readonly learns: 'with a learner' | 'without a learner' = 'without a learner',
    private readonly options: Pick<MultiPaxosOptions, 'retry' | 'snapshot' | 'logBytes'> = DEFAULTS,
    private readonly trace: (event: TraceEvent) => void = () => {},
    /** The slot below which the other acceptors have truncated their logs. */
    private readonly settled = 0,
  ) {
    this.#acceptor = this.#start();
    this.admit();
  }

  /** Delivers a message and returns the messages sent in response, except the log time estimate. */
  receive(message: AcceptorMessage, from: Address = addressOf('L', 'leader')): MultiPaxosMessage[] {
    this.sent = [];
    const handlers = this.#acceptor as unknown as Record<string, (message: Message, from: Address) => void>;
    handlers[message.kind]?.(message, from);
    return this.sent.map(({ message: answer }) => answer).filter(({ kind }) => kind !== 'synod:logTimeEstimateReport');
  }

  prepare(ballot: string, from = 0): MultiPaxosMessage[] {
    return this.receive({ kind: 'prepare', ballot: ballotOf(ballot), nonce: 0, from }, addressOf(ballotOf(ballot).node, 'leader'));
  }

  accept(ballot: string, first: number, values: readonly string[], { commit = 0, truncate = 0 } = {}): MultiPaxosMessage[] {
    const message = { kind: 'accept', ballot: ballotOf(ballot), first, entries: values.map(entryOf), commit, truncate } as const;
    return this.receive(message, addressOf(message.ballot.node, 'leader'));
  }

  heartbeat(ballot: string, { round = 1, commit = 0, truncate = 0 } = {}): MultiPaxosMessage[] {
    return this.receive(
      { kind: 'heartbeat', ballot: ballotOf(ballot), round, commit, truncate },
      addressOf(ballotOf(ballot).node, 'leader'),
    );
  }

  restart(): void {
    this.start();
    this.admit();
  }

  /** Restarts the acceptor without admitting it. Returns the messages that it sends at startup. */
  start(): MultiPaxosMessage[] {
    this.sent = [];
    this.timers = [];
    this.#acceptor = this.#start();
    return this.sent.map(({ message }) => message);
  }

  /** Confirms the acceptor's enrolment on behalf of all acceptors. `sent` holds the messages that it sent at startup. */
  admit(sent: readonly MultiPaxosMessage[] = this.sent.map(({ message }) => message)): void {
    const asked = sent.findLast(({ kind }) => kind === 'enrol') as RecordDataDirectory;
    const { settled } = this;
    const answer = {
      kind: 'enrolled',
      generation: 'first',
      recorded: lastEpochOf(asked.epochs),
      formed: true,
      admitted: true,
      settled,
    } as const;
    for (const other of this.acceptors) this.receive(answer, addressOf(other, 'acceptor'));
  }

  #start(): Role<AcceptorMessage> {
    const context: ActorContext = {
      self: addressOf(this.node, 'acceptor'),
      generation: 'first',
      random: { uint32: () => this.#drawn++ },
      logger: silentLogger,
      tracing: true,
      recovered: { ...(this.checkpoint && { checkpoint: this.checkpoint }), records: [...this.records] },
      gauges: this.gauges,
      now: () => this.now,
      wallClock: () => this.now,
      freeBytes: () => this.freeBytes,
      lastHeartbeat: () => this.nodeHeartbeat,
      lostAt: (node) => this.lostAt[node],
      address: (role, node = this.node) => addressOf(node, role),
    };
    const effects = new Effects((effect) => this.#perform(effect));
    const roles = this.learns === 'with a learner' ? ['acceptor', 'learner'] : ['acceptor'];
    const first = placementOf({ playing: (role) => (roles.includes(role) ? this.acceptors : []) });
    const placement = new MembershipView(first, { nodes: this.acceptors, roles: () => roles }, majority);
    const acceptor = admitted<AcceptorMessage>(
      new Acceptor(context, effects, placement, new VotingState(context, effects, placement, this.options)),
    );
    acceptor.start?.();
    return acceptor;
  }

  #perform(effect: Effect): void {
    if (effect.effect === 'send') this.sent.push({ to: effect.to, message: effect.message as MultiPaxosMessage });
    if (effect.effect === 'startTimer') this.timers.push(effect.name);
    if (effect.effect === 'persist') this.records.push(effect.record);
    if (effect.effect === 'trace') {
      this.traced.push(effect.event);
      this.trace(effect.event);
    }
    if (effect.effect === 'checkpoint') {
      const covered = this.records.length;
      const complete = (): void => {
        this.checkpoint = [...effect.state];
        this.records.splice(0, covered);
      };
      from(effect.after?.() ?? EMPTY).subscribe({ complete });
    }
  }
}

/** Returns the promises among an acceptor's replies. */
export const promised = (answers: readonly { kind: string }[]): Promise1b[] =>
  answers.filter(({ kind }) => kind === 'promise') as Promise1b[];
/** Returns the votes in these promises, as `slot:ballot=value`. */
export const votesOf = (answers: readonly { kind: string }[]): string[] =>
  promised(answers).flatMap(({ votes }) =>
    votes.map(({ slot, ballot, entry }: Vote) => `${slot}:${ballot.round}.${ballot.node}=${payloadOf(entry)}`),
  );
