import { subsetsOf } from '@synod/core/internal/simulation';
import type { BoundedModel } from '@synod/core/specification';
import type { InstanceState } from '../acceptor/instance-table.js';
import { OWNERS_BALLOT } from '../ballots.js';
import { type Command, NO_OP } from '../command.js';
import { covers, emptyPrefixes, extendTo, ownerOf, type Prefixes, union } from '../instance-numbering.js';
import { fastQuorumOf, majorityOf } from '../placement.js';
import { instanceOf, type Proposal, type Round, roundOf, type State, type Steps, sameProposal } from './specification.js';

export interface EgalitarianPaxosWorld {
  readonly members: number;
  /**
   * The instances that the model includes, each mapped to the max number of times that it may be recovered. Their commands all interfere.
   */
  readonly recoveries: Readonly<Record<number, number>>;
}

const { freeze } = Object;
const CONFLICTING_COMMAND: Pick<Command, 'type' | 'classes' | 'incarnation' | 'time' | 'payloads'> = {
  ...{ type: 'command', classes: freeze([0]), incarnation: 0, time: 0, payloads: freeze([]) },
};

/** Creates a bounded model of Egalitarian Paxos with the given members and recoveries. */
export const egalitarianPaxosWorld = ({ members, recoveries }: EgalitarianPaxosWorld): BoundedModel<State, Steps> => {
  const acceptors = Array.from({ length: members }, (_, index) => index);
  /**
   * The acceptor sets that the model checker tries as quorums: all majorities, plus sets one acceptor too small, which must be rejected.
   */
  const groups = subsetsOf(acceptors).filter(({ length }) => length >= majorityOf(members) - 1);
  const noDependencies = freeze(emptyPrefixes(members));
  const commands = Object.keys(recoveries).map((name) => {
    const instance = Number(name);
    const command: Command = freeze({ ...CONFLICTING_COMMAND, call: instance });
    const ballots = Array.from({ length: recoveries[instance] as number }, (_, i) => OWNERS_BALLOT + 1 + i);
    return { instance, command, owner: ownerOf(instance, members), ballots };
  });

  /**
   * Returns the dependency sets that the model checker tries in an acceptor's vote: all instances that the acceptor knows, only those that
   * are pre-accepted, only the others, and the empty set.
   */
  const candidateDependencies = (state: State, at: number, counts: (other: number) => boolean): readonly Prefixes[] => {
    const all = emptyPrefixes(members);
    const preAcceptedOnly = emptyPrefixes(members);
    const reported = emptyPrefixes(members);
    for (const { instance: other } of commands) {
      const { status = 'unknown', command } = instanceOf(state, other).acceptors[at] ?? {};
      if (!counts(other) || status === 'unknown' || command?.type === 'no-op') continue;
      for (const into of [all, status === 'pre-accepted' ? preAcceptedOnly : reported]) extendTo(into, other);
    }
    return distinct([all, preAcceptedOnly, reported, noDependencies]);
  };
  const roundIds = commands.flatMap(({ instance, owner, ballots }) =>
    [OWNERS_BALLOT, ...ballots].map((ballot) => ({ instance, ballot, owner })),
  );
  const rounds = (state: State) =>
    roundIds.map(({ instance, ballot, owner }) => {
      const { promises, preAccept, preAccepted, accept, accepted } = roundOf(state, instance, ballot);
      return { instance, ballot, owner, promises, preAccept, preAccepted, accept, accepted };
    });

  return {
    atOnce: ['decide'],
    tries: {
      decide: (state) =>
        commands.flatMap(({ instance, owner }) => {
          const { decided } = instanceOf(state, instance);
          const proposals = rounds(state)
            .filter((round) => round.instance === instance)
            .flatMap(({ ballot, accept, accepted, preAccept, preAccepted }) => [
              ...(accepted.length >= majorityOf(members) ? [accept] : []),
              ...(ballot === OWNERS_BALLOT && countUnchanged(preAccepted) >= fastQuorumOf(members) ? [preAccept] : []),
            ]);
          const owners = instanceOf(state, instance).acceptors[owner];
          return [...proposals, owners?.status === 'committed' ? owners : undefined].flatMap((one) =>
            one === undefined || decided.some((before) => sameProposal(before, one))
              ? []
              : [{ instance, command: one.command, dependencies: one.dependencies }],
          );
        }),

      begin: (state) =>
        commands
          .filter(({ instance }) => instanceOf(state, instance).rounds[OWNERS_BALLOT] === undefined)
          .flatMap(({ instance, command, owner }) =>
            candidateDependencies(state, owner, (other) => other !== instance).map((dependencies) => ({ instance, command, dependencies })),
          ),

      preAccept: (state) =>
        rounds(state).flatMap(({ instance, ballot, owner, preAccept, preAccepted }) =>
          acceptors.flatMap((at) => {
            if (preAccept === undefined || preAccepted[at] !== undefined) return [];
            const more = candidateDependencies(state, at, (other) => ownerOf(other, members) !== owner);
            return distinct(more.map((one) => union(preAccept.dependencies, one))).flatMap((dependencies) => {
              const isSame = covers(preAccept.dependencies, dependencies) && ballot === OWNERS_BALLOT;
              const { command } = preAccept;
              return (isSame ? [true] : [false, true]).map((unchanged) => ({ at, instance, ballot, command, dependencies, unchanged }));
            });
          }),
        ),

      commitFast: (state) =>
        commands.flatMap(({ instance, owner }) => {
          const { preAccepted } = roundOf(state, instance, OWNERS_BALLOT);
          const isOpen = instanceOf(state, instance).acceptors[owner]?.status !== 'committed';
          return isOpen && countUnchanged(preAccepted) >= fastQuorumOf(members) - 1 ? [{ instance }] : [];
        }),

      propose: (state) =>
        rounds(state).flatMap(({ instance, ballot, owner, preAccept, preAccepted }) =>
          preAccept === undefined
            ? []
            : groups
                .filter((by) => by.length <= majorityOf(members) && (ballot !== OWNERS_BALLOT || by.includes(owner)))
                .flatMap((by) => {
                  if (by.some((at) => preAccepted[at] === undefined)) return [];
                  const reported = by.map((at) => (preAccepted[at] as InstanceState).dependencies).reduce(union);
                  return distinct([reported, preAccept.dependencies]).map((dependencies) => ({
                    instance,
                    ballot,
                    by,
                    command: preAccept.command,
                    dependencies,
                  }));
                }),
        ),

      accept: (state) =>
        rounds(state).flatMap(({ instance, ballot, owner, accept, accepted }) =>
          accept === undefined || (ballot === OWNERS_BALLOT && instanceOf(state, instance).acceptors[owner]?.status === 'committed')
            ? []
            : acceptors.filter((at) => !accepted.includes(at)).map((at) => ({ at, instance, ballot, ...accept })),
        ),

      promise: (state) =>
        commands
          // Try recovery ballots only for instances in which the owner has already proposed a command.
          .filter(({ instance }) => instanceOf(state, instance).rounds[OWNERS_BALLOT] !== undefined)
          .flatMap(({ instance, ballots }) =>
            ballots.flatMap((ballot) =>
              acceptors.filter((at) => roundOf(state, instance, ballot).promises[at] === undefined).map((at) => ({ at, instance, ballot })),
            ),
          ),

      recover: (state) =>
        rounds(state).flatMap(({ instance, ballot, promises }) =>
          groups.flatMap((by) => {
            if (ballot === OWNERS_BALLOT || by.some((at) => promises[at] === undefined)) return [];
            const reported = by.map((at) => promises[at] as InstanceState);
            const honest = Object.fromEntries(by.map((at, i) => [at, reported[i]?.voted as number]));
            const likePromises = Object.fromEntries(
              by.map((at, i) => [
                at,
                reported[i]?.status === 'unknown' ? 0 : Math.max(reported[i]?.voted as number, reported[i]?.promised as number),
              ]),
            );
            const votes = reported.filter(({ status }) => status !== 'unknown');
            const original = roundOf(state, instance, OWNERS_BALLOT).preAccept as Proposal;
            const all = votes.map(({ dependencies }) => dependencies).reduce(union, original.dependencies);
            const proposals: readonly Proposal[] = distinct([all, ...votes.map(({ dependencies }) => dependencies)]).map(
              (dependencies) => ({ command: original.command, dependencies }),
            );
            return [honest, likePromises].flatMap((voted) => [
              { instance, ballot, voted, phase: 'accept', command: NO_OP, dependencies: noDependencies } as const,
              ...proposals.flatMap(({ command, dependencies }) =>
                (['accept', 'pre-accept'] as const).map((phase) => ({ instance, ballot, voted, phase, command, dependencies })),
              ),
            ]);
          }),
        ),
    },
  };
};

const countUnchanged = (preAccepted: Round['preAccepted']): number =>
  Object.values(preAccepted).filter(({ unchanged }) => unchanged).length;

const distinct = (all: readonly Prefixes[]): readonly Prefixes[] =>
  all.filter((one, i) => all.findIndex((other) => covers(one, other) && covers(other, one)) === i);
