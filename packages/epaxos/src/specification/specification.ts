import type { Specification } from '@synod/core/specification';
import type { InstanceState } from '../acceptor/instance-table.js';
import { NO_BALLOT, OWNERS_BALLOT } from '../ballots.js';
import { type Command, NO_OP, sameCommand } from '../command.js';
import { covers, emptyPrefixes, isWithin, ownerOf, type Prefixes } from '../instance-numbering.js';
import { interferes } from '../invariants/command-helpers.js';
import { fastQuorumOf, majorityOf } from '../placement.js';

/** A value for an instance: a command and its dependencies, which are executed before it or together with it. */
export interface Proposal {
  readonly command: Command;
  readonly dependencies: Prefixes;
}

/** One ballot of an instance: its proposals, and every reply that acceptors have given. */
export interface Round {
  /** The pre-accept proposal, to which acceptors may add dependencies. */
  readonly preAccept?: Proposal;
  /**
   * The proposal with its final dependencies. It goes through the accept phase, unless the instance's owner commits it on the fast path.
   */
  readonly accept?: Proposal;
  /** Each acceptor's state at the time of its promise. */
  readonly promises: Readonly<Record<number, InstanceState>>;
  readonly preAccepted: Readonly<Record<number, InstanceState>>;
  readonly accepted: readonly number[];
}

export interface Instance {
  /** The current state of each acceptor. */
  readonly acceptors: Readonly<Record<number, InstanceState>>;
  /** The instance's rounds, by ballot. */
  readonly rounds: Readonly<Record<number, Round>>;
  /** Every value that any node has ever considered decided. They are all equal if the protocol is correct. */
  readonly decided: readonly Proposal[];
}

/** The model state. All objects in it are frozen, except the `instances` record. */
export interface State {
  readonly instances: Record<number, Instance>;
}

type At = { readonly at: number; readonly instance: number; readonly ballot: number };
type For = { readonly instance: number; readonly ballot: number } & Proposal;

/** The actions of the specification. Acceptors are identified by their member index. */
export interface Steps {
  /** The owner of an instance pre-accepts one of its own commands in it. */
  readonly begin: { readonly instance: number } & Proposal;
  readonly preAccept: At & Proposal & { readonly unchanged: boolean };
  /** Action: an instance's owner commits its command on the fast path, and persists that before it announces the decision. */
  readonly commitFast: { readonly instance: number };
  /** Action: a leader starts the accept phase, with the union of the dependencies that the acceptors in `by` reported in pre-accept. */
  readonly propose: For & { readonly by: readonly number[] };
  readonly accept: At & Proposal;
  readonly promise: At;
  /**
   * A recovering leader proposes a value for pre-accept or accept, after a set of acceptors has promised. `voted` holds the ballot of each
   * acceptor's last vote, as it was reported.
   */
  readonly recover: For & { readonly phase: 'pre-accept' | 'accept'; readonly voted: Readonly<Record<number, number>> };
  /** The value is decided, and any node may learn it from this point on. */
  readonly decide: { readonly instance: number } & Proposal;
  /** An acceptor learns a decision. */
  readonly learn: { readonly at: number; readonly instance: number } & Proposal;
}

const { freeze } = Object;
const EMPTY_INSTANCE: Instance = freeze({ acceptors: freeze({}), rounds: freeze({}), decided: freeze([]) });
const EMPTY_ROUND: Round = freeze({ promises: freeze({}), preAccepted: freeze({}), accepted: freeze([]) });

export const instanceOf = ({ instances }: State, instance: number): Instance => instances[instance] ?? EMPTY_INSTANCE;
export const roundOf = (state: State, instance: number, ballot: number): Round => instanceOf(state, instance).rounds[ballot] ?? EMPTY_ROUND;

export const sameProposal = (one: Proposal | undefined, other: Proposal): boolean =>
  one !== undefined &&
  sameCommand(one.command, other.command) &&
  covers(one.dependencies, other.dependencies) &&
  covers(other.dependencies, one.dependencies);

/** A summary of the last votes that acceptors reported in a recovery. */
export interface VoteSummary {
  /** The votes at the highest ballot at which any of the acceptors voted. */
  readonly newest: readonly InstanceState[];
  readonly accepted?: Proposal | undefined;
  /**
   * True if all acceptors that answered the recovery, or all but one, had pre-accepted the owner's proposal without adding dependencies.
   * That proposal may then have been committed on the fast path.
   */
  readonly areUnchanged: boolean;
  /**
   * The value that the instance's owner may have committed on the fast path. Undefined if the votes rule that out, or the owner itself has
   * replied.
   */
  readonly fast?: Proposal | undefined;
}

/**
 * Executable specification of Egalitarian Paxos with the unchanged-attributes fast path: each member leads its own commands, and commits
 * one immediately if enough other members add no dependencies. (Moraru, Andersen and Kaminsky, There Is More Consensus in Egalitarian
 * Parliaments, §4; Sutra, On the correctness of Egalitarian Paxos; `RULES.md` describes the differences)
 */
export const egalitarianPaxosSpecification = (members: number): Specification<State, Steps> => {
  const UNKNOWN_STATE: InstanceState = freeze({
    ...{ promised: NO_BALLOT, voted: NO_BALLOT, status: 'unknown', command: NO_OP, dependencies: emptyPrefixes(members), unchanged: false },
  });
  const acceptorOf = (state: State, { at, instance }: Pick<At, 'at' | 'instance'>): InstanceState =>
    instanceOf(state, instance).acceptors[at] ?? UNKNOWN_STATE;
  const ownerState = (state: State, { instance }: { readonly instance: number }): InstanceState =>
    acceptorOf(state, { at: ownerOf(instance, members), instance });

  const updateInstance = (state: State, instance: number, changed: Partial<Instance>): void => {
    state.instances[instance] = freeze({ ...instanceOf(state, instance), ...changed });
  };
  const setAcceptor = (state: State, { at, instance }: Pick<At, 'at' | 'instance'>, known: InstanceState): void =>
    updateInstance(state, instance, { acceptors: freeze({ ...instanceOf(state, instance).acceptors, [at]: freeze(known) }) });
  const updateRound = (state: State, { instance, ballot }: Pick<At, 'instance' | 'ballot'>, changed: Partial<Round>): void =>
    updateInstance(state, instance, {
      rounds: freeze({
        ...instanceOf(state, instance).rounds,
        [ballot]: freeze({ ...roundOf(state, instance, ballot), ...changed }),
      }),
    });

  /**
   * Returns true if a proposal's dependencies include every interfering instance that the acceptor `at` knows of. Only instances for which
   * `counts` returns true are checked.
   */
  const coversConflicts = (
    state: State,
    { at, instance, command, dependencies }: { readonly at: number; readonly instance: number } & Proposal,
    counts: (known: InstanceState, other: number) => boolean,
  ): boolean => {
    for (const name in state.instances) {
      const other = Number(name);
      const known = state.instances[other]?.acceptors[at];
      if (known === undefined || other === instance || isWithin(other, dependencies)) continue;
      if (counts(known, other) && interferes(known.command, command)) return false;
    }
    return true;
  };
  /**
   * Returns true if two instances belong to different members. Acceptors need to order only such pairs, because a member orders its own
   * instances through the dependencies that it proposes.
   */
  const haveDifferentOwners = (instance: number, other: number): boolean => ownerOf(instance, members) !== ownerOf(other, members);

  const hasPromisedNoHigher = (state: State, step: At): boolean => acceptorOf(state, step).promised <= step.ballot;

  const summarizeVotes = (
    state: State,
    { instance, ballot, voted }: Pick<Steps['recover'], 'instance' | 'ballot' | 'voted'>,
  ): VoteSummary => {
    const { promises } = roundOf(state, instance, ballot);
    const by = Object.keys(voted).map(Number);
    const highest = Math.max(...Object.values(voted));
    const newest = by.filter((at) => voted[at] === highest).map((at) => promises[at] ?? UNKNOWN_STATE);
    const unchanged = newest.filter((one) => one.unchanged);
    const areUnchanged = highest === OWNERS_BALLOT && unchanged.length >= by.length - 1;
    return {
      newest: newest.filter(({ status }) => status !== 'unknown'),
      accepted: newest.find(({ status }) => status === 'accepted'),
      areUnchanged,
      fast: areUnchanged && !by.includes(ownerOf(instance, members)) ? unchanged[0] : undefined,
    };
  };
  /**
   * Returns true if a recovery can skip pre-accept and go to the accept phase: some acceptor reported an accepted value, or none has voted.
   */
  const isFinal = (state: State, step: Steps['recover']): boolean => {
    const { newest, accepted } = summarizeVotes(state, step);
    return accepted !== undefined || newest.length === 0;
  };

  return {
    name: 'egalitarian-paxos',
    begin: () => ({ instances: {} }),

    actions: {
      begin: {
        when: {
          'its owner has not heard of it': (state, step) => ownerState(state, step) === UNKNOWN_STATE,
          'after all that its owner knows to interfere with it': (state, step) =>
            coversConflicts(state, { ...step, at: ownerOf(step.instance, members) }, () => true),
        },
        does: (state, { instance, command, dependencies }) => {
          const [at, ballot] = [ownerOf(instance, members), OWNERS_BALLOT];
          const vote = freeze({
            ...{ promised: NO_BALLOT, voted: ballot, status: 'pre-accepted', command, dependencies, unchanged: true },
          } as const);
          setAcceptor(state, { at, instance }, vote);
          updateRound(state, { instance, ballot }, { preAccept: freeze({ command, dependencies }), preAccepted: freeze({ [at]: vote }) });
        },
      },

      preAccept: {
        when: {
          'it has promised no higher ballot': hasPromisedNoHigher,
          'it has not voted at that ballot': (state, step) => acceptorOf(state, step).voted < step.ballot,
          'for what the ballot proposes, with more to wait for or not': (state, { instance, ballot, command, dependencies }) => {
            const { preAccept } = roundOf(state, instance, ballot);
            return preAccept !== undefined && sameCommand(preAccept.command, command) && covers(dependencies, preAccept.dependencies);
          },
          'after all that interferes with it and that it has pre-accepted': (state, step) =>
            coversConflicts(state, step, ({ status }, other) => status === 'pre-accepted' && haveDifferentOwners(step.instance, other)),
          'after all that interferes with it and of which it knows more': (state, step) =>
            coversConflicts(state, step, ({ status }, other) => status !== 'pre-accepted' && haveDifferentOwners(step.instance, other)),
          'unchanged if its owner asks, and there is nothing to add': (state, { instance, ballot, unchanged, ...proposal }) =>
            !unchanged || (ballot === OWNERS_BALLOT && sameProposal(roundOf(state, instance, ballot).preAccept, proposal)),
        },
        does: (state, { at, instance, ballot, command, dependencies, unchanged }) => {
          const vote = freeze({
            ...{ promised: ballot, voted: ballot, status: 'pre-accepted', command, dependencies, unchanged },
          } as const);
          setAcceptor(state, { at, instance }, vote);
          updateRound(
            state,
            { instance, ballot },
            { preAccepted: freeze({ ...roundOf(state, instance, ballot).preAccepted, [at]: vote }) },
          );
        },
      },

      commitFast: {
        when: {
          'all but one have nothing to add': (state, { instance }) =>
            Object.values(roundOf(state, instance, OWNERS_BALLOT).preAccepted).filter(({ unchanged }) => unchanged).length >=
            fastQuorumOf(members),
          'its owner has promised it to nobody': (state, step) => ownerState(state, step).promised <= OWNERS_BALLOT,
          'nothing else was proposed at its ballot': (state, { instance }) => roundOf(state, instance, OWNERS_BALLOT).accept === undefined,
        },
        does: (state, step) => {
          const { instance } = step;
          setAcceptor(state, { at: ownerOf(instance, members), instance }, { ...ownerState(state, step), status: 'committed' });
          const { preAccept } = roundOf(state, instance, OWNERS_BALLOT);
          if (preAccept !== undefined) updateRound(state, { instance, ballot: OWNERS_BALLOT }, { accept: preAccept });
        },
      },

      propose: {
        when: {
          'one thing at a ballot': (state, { instance, ballot }) => roundOf(state, instance, ballot).accept === undefined,
          'a majority has pre-accepted it': (state, { instance, ballot, by }) =>
            by.length >= majorityOf(members) && by.every((at) => roundOf(state, instance, ballot).preAccepted[at] !== undefined),
          'after all that any of them has told': (state, { instance, ballot, by, dependencies }) =>
            by.every((at) => covers(dependencies, roundOf(state, instance, ballot).preAccepted[at]?.dependencies ?? [])),
        },
        does: (state, { instance, ballot, command, dependencies }) =>
          updateRound(state, { instance, ballot }, { accept: freeze({ command, dependencies }) }),
      },

      accept: {
        when: {
          'it has promised no higher ballot': hasPromisedNoHigher,
          'for what the ballot proposes': (state, { instance, ballot, ...proposal }) =>
            sameProposal(roundOf(state, instance, ballot).accept, proposal),
        },
        does: (state, { at, instance, ballot, command, dependencies }) => {
          setAcceptor(
            state,
            { at, instance },
            { ...{ promised: ballot, voted: ballot, status: 'accepted', command, dependencies, unchanged: false } },
          );
          const { accepted } = roundOf(state, instance, ballot);
          if (!accepted.includes(at)) updateRound(state, { instance, ballot }, { accepted: freeze([...accepted, at].sort()) });
        },
      },

      promise: {
        when: {
          'it has promised no ballot as high': (state, step) => acceptorOf(state, step).promised < step.ballot,
          'it knows no decision': (state, step) => acceptorOf(state, step).status !== 'committed',
        },
        does: (state, step) => {
          const { at, instance, ballot } = step;
          const before = acceptorOf(state, step);
          // Raise only the promise. Changing the ballot of the last vote would make an old vote look new.
          setAcceptor(state, step, { ...before, promised: ballot });
          updateRound(state, step, { promises: freeze({ ...roundOf(state, instance, ballot).promises, [at]: before }) });
        },
      },

      recover: {
        when: {
          'a majority has promised it': (state, { instance, ballot, voted }) => {
            const by = Object.keys(voted);
            return (
              by.length >= majorityOf(members) && by.every((at) => roundOf(state, instance, ballot).promises[Number(at)] !== undefined)
            );
          },
          'they have told at which ballots they voted, not what they promised': (state, { instance, ballot, voted }) =>
            Object.entries(voted).every(([at, reported]) => reported === roundOf(state, instance, ballot).promises[Number(at)]?.voted),
          'what its owner has begun, or nothing': (state, { instance, command }) =>
            command.type === 'no-op' || sameCommand(command, roundOf(state, instance, OWNERS_BALLOT).preAccept?.command ?? NO_OP),
          'one thing at a ballot': (state, { instance, ballot }) => {
            const { preAccept, accept } = roundOf(state, instance, ballot);
            return preAccept === undefined && accept === undefined;
          },
          'what was accepted last, if anything was': (state, step) => {
            const { accepted } = summarizeVotes(state, step);
            return accepted === undefined || (step.phase === 'accept' && sameProposal(accepted, step));
          },
          'what its owner may have decided alone': (state, step) => {
            const { fast, accepted } = summarizeVotes(state, step);
            return accepted !== undefined || fast === undefined || (step.phase === 'accept' && sameProposal(fast, step));
          },
          'otherwise to be pre-accepted, if its owner has told': (state, step) =>
            step.phase === 'pre-accept' || isFinal(state, step) || step.voted[ownerOf(step.instance, members)] === undefined,
          'or if more than one had something to add': (state, step) =>
            step.phase === 'pre-accept' || isFinal(state, step) || summarizeVotes(state, step).areUnchanged,
          'nothing, if they have heard of no command': (state, step) =>
            summarizeVotes(state, step).newest.length > 0 || step.command.type === 'no-op',
        },
        does: (state, { instance, ballot, phase, command, dependencies }) =>
          updateRound(state, { instance, ballot }, { [phase === 'accept' ? 'accept' : 'preAccept']: freeze({ command, dependencies }) }),
      },

      decide: {
        when: {
          'a majority has accepted it, or its owner has written that it is decided': (state, step) => {
            const { instance, ...proposal } = step;
            const ownerVote = ownerState(state, step);
            return (
              (ownerVote.status === 'committed' && sameProposal(ownerVote, proposal)) ||
              Object.values(instanceOf(state, instance).rounds).some(
                ({ accept, accepted }) => sameProposal(accept, proposal) && accepted.length >= majorityOf(members),
              )
            );
          },
        },
        does: (state, { instance, command, dependencies }) => {
          const { decided } = instanceOf(state, instance);
          updateInstance(state, instance, { decided: freeze([...decided, freeze({ command, dependencies })]) });
        },
      },

      learn: {
        when: {
          'it is decided': (state, { instance, ...proposal }) =>
            instanceOf(state, instance).decided.some((decided) => sameProposal(decided, proposal)),
        },
        does: (state, step) => {
          const { command, dependencies } = step;
          setAcceptor(state, step, { ...acceptorOf(state, step), status: 'committed', command, dependencies });
        },
      },
    },

    invariants: {
      'one thing is decided for an instance': ({ instances }) =>
        Object.values(instances).every(({ decided }) => decided.every((one) => sameProposal(decided[0], one))),
      'of two commands that interfere, one waits for the other': ({ instances }) => {
        const all = Object.entries(instances).flatMap(([instance, { decided }]) =>
          decided.map((one) => ({ instance: Number(instance), ...one })),
        );
        return all.every((one) =>
          all.every(
            (other) =>
              one.instance === other.instance ||
              !interferes(one.command, other.command) ||
              isWithin(one.instance, other.dependencies) ||
              isWithin(other.instance, one.dependencies),
          ),
        );
      },
    },
  };
};
