import {
  type Ballot,
  ballotName,
  ballotNamed,
  ballotOf,
  compareBallots,
  compareSteps,
  eraOf,
  higherBallot,
  NO_BALLOT,
  type Step,
  sameBallot,
  sameStep,
} from '../../consensus/ballot.js';
import type { Specification } from '../specification.js';

/** A value that may occupy a log slot. */
export interface Value {
  /** The value's identity: two values are equal if their ids are. */
  readonly id: string;
  readonly is: 'nothing' | 'barrier' | 'command' | 'members' | 'settled';
  /**
   * The ballot at which the value was first proposed, which decides whether a leader change cancels it. Undefined if that does not matter.
   */
  readonly first?: Ballot | undefined;
  /** The client's command. A later leader may propose it again as a different value, until the client times out. */
  readonly command?: string;
  /** Set on the value that completes a membership change (`settled`): a slot above all slots that were chosen under earlier memberships. */
  readonly floor?: number;
}

/** The value that a ballot, or one step of a ballot, proposes for a slot, and all acceptors that have ever voted for it. */
export interface Proposal {
  readonly ballot: Step;
  readonly value: Value;
  readonly by: readonly string[];
  /** True if a phase-2 quorum has voted for the proposal, or its leader considers it chosen. */
  readonly isChosen: boolean;
}

export interface Acceptor {
  readonly promised: Ballot;
  /** The acceptor has truncated its votes below this slot. */
  readonly forgotten: number;
  /**
   * The ballot of the leader to which this acceptor has granted a read lease. While the lease lasts, the acceptor promises no ballot of
   * another node, but still votes for any leader that has completed phase 1.
   */
  readonly lease?: Ballot | undefined;
}

/** A leader, identified by the ballot for which it has completed phase 1. */
export interface Leader {
  readonly ballot: Ballot;
  /** The first slot that the leader's phase 1 covered. All earlier slots are chosen, so the leader proposes nothing for them. */
  readonly from: number;
  /** The slot of the leader's barrier: the first entry that it adds after the ones it recovered in phase 1. */
  readonly barrier?: number;
}

/** The state of the Multi-Paxos model. Steps change only the state itself and its records keyed by name or slot. */
export interface State {
  readonly acceptors: Record<string, Acceptor>;
  /** By ballot, the acceptors that promised it, each with the slot below which it had truncated its votes at the time. */
  readonly promises: Record<string, Readonly<Record<string, number>>>;
  readonly leaders: Record<string, Leader>;
  /** The full history of proposals and votes. It is kept because a value stays chosen even if the votes for it are overwritten. */
  readonly slots: Record<number, readonly Proposal[]>;
  /**
   * The last completed membership change. `era` numbers the new configuration, whose acceptors now suffice without the previous ones. All
   * slots chosen under earlier configurations are below `floor`.
   */
  settled: { readonly era: number; readonly floor: number };

  // The fields from here on describe the log, as far as any replica has executed it.
  executed: number;
  /**
   * The highest ballot whose barrier, the first own entry of its leader, is executed. Values first proposed by earlier leaders no longer
   * take effect.
   */
  leader: Ballot;
  /** The commands that took effect. */
  effects: readonly string[];
  /** The number of the last membership configuration that the log has decided. */
  era: number;
  /** The first slot after the log entry that decided the current membership configuration (era). */
  eraSince: number;

  // The remaining fields of the state record what clients have observed, which the invariants check.
  /** Commands that must never take effect, because they had timed out without effect when a newer request was answered. */
  never: readonly string[];
  /** True if a read missed an entry that was already chosen, or a cluster was restored from data that lacks one. */
  isStale: boolean;
}

type At = { readonly at: string; readonly ballot: Ballot };

/** The steps of the Multi-Paxos specification, with their parameters. */
export interface Steps {
  /** An acceptor promises a ballot (phase 1b). */
  readonly promise: At;
  /** Phase 1 completes: the acceptors `by` have promised and reported their votes from slot `from` on. */
  readonly lead: {
    readonly ballot: Ballot;
    readonly by: readonly string[];
    readonly from: number;
    /** The last era (membership configuration) whose change the leader knows to be complete, if its trace reports that. */
    readonly settled?: number | undefined;
  };
  /** A leader proposes a value for a slot (phase 2a). */
  readonly propose: { readonly ballot: Ballot; readonly slot: number; readonly value: Value };
  /** An acceptor votes for a value in a slot (phase 2b). */
  readonly vote: { readonly at: string; readonly ballot: Step; readonly slot: number; readonly value: Value };
  /** The leader considers its proposal for a slot chosen. */
  readonly choose: { readonly ballot: Ballot; readonly slot: number };
  /** An acceptor truncates its votes below a slot, as instructed by a leader. */
  readonly forget: At & { readonly below: number };
  /** The next slot is executed. `effect` is true if its value takes effect. */
  readonly execute: { readonly slot: number; readonly value: Value; readonly effect: boolean };
  /**
   * A leader serves a read after a quorum has confirmed its leadership. The quorum is taken from `by` if given, otherwise from all
   * acceptors.
   */
  readonly read: { readonly ballot: Ballot; readonly by?: readonly string[] | undefined };
  readonly grantLease: At;
  /**
   * The read lease that acceptor `at` granted expires. The specification assumes clocks accurate enough that the leader has stopped relying
   * on the lease by then.
   */
  readonly endLease: { readonly at: string };
  readonly readByLease: { readonly ballot: Ballot };
  /**
   * A read without a leader: the acceptors `by` report the highest slot that they voted in, and a learner answers after executing all slots
   * below `next`. `era` is the membership configuration at that point, and `leader` the highest ballot whose leader's first new entry
   * (barrier) is executed by then, if such entries carry ballots.
   */
  readonly readByQuorum: {
    readonly by: readonly string[];
    readonly next: number;
    readonly era: number;
    readonly leader?: Ballot | undefined;
  };
  /** A new cluster is restored from copies of these acceptors' data, which are claimed to contain all chosen entries. */
  readonly restore: { readonly by: readonly string[] };
}

/** The voting acceptors and the quorums of one era, the period between two membership changes. */
export interface Electorate {
  readonly members: readonly string[];
  isPhase1(acceptors: ReadonlySet<string>): boolean;
  isPhase2(acceptors: ReadonlySet<string>, step?: number): boolean;
}

const { freeze } = Object;

/** The no-op that fills a slot for which phase 1 found no vote. */
export const NOOP_VALUE: Value = freeze({ id: 'nothing', is: 'nothing' });
const NEW_ACCEPTOR: Acceptor = freeze({ promised: NO_BALLOT, forgotten: 0, lease: undefined });

export const acceptorOf = ({ acceptors }: State, at: string): Acceptor => acceptors[at] ?? NEW_ACCEPTOR;
/** Returns the leader of `ballot`, if it has completed phase 1. */
export const leaderOf = ({ leaders }: State, ballot: Ballot): Leader | undefined => leaders[ballotName(ballot)];
/** Returns the proposals for `slot` at `at`, which is a ballot and a step within it. */
export const proposalsOf = ({ slots }: State, at: Step, slot: number): readonly Proposal[] =>
  (slots[slot] ?? []).filter(({ ballot }) => sameStep(ballot, at));

/** Returns the end of the log of acceptor `at`: the slot after the highest one that it has ever voted in or truncated. */
const endOf = (state: State, at: string): number =>
  Object.keys(state.slots).reduce(
    (end, slot) => (state.slots[Number(slot)]?.some(({ by }) => by.includes(at)) ? Math.max(end, Number(slot) + 1) : end),
    acceptorOf(state, at).forgotten,
  );

const isAtLeast = (ballot: Ballot, other: Ballot): boolean => compareBallots(ballot, other) >= 0;

/** True if the leader of `ballot` has proposed `value` for `slot`. In a correct run, it proposes only one value per slot. */
export const isProposed = ({ slots }: State, { ballot, slot, value }: Steps['propose']): boolean =>
  slots[slot]?.some((one) => one.value.id === value.id && sameStep(one.ballot, ballot)) === true;

const isChosenAt = ({ slots }: State, ballot: Ballot, slot: number): boolean =>
  slots[slot]?.some((one) => one.isChosen && sameBallot(one.ballot, ballot)) === true;

/**
 * Applies `change` to the proposal of `value` for `slot` at `ballot` in the specification's state. Adds the proposal first if it is new.
 */
export const put = (
  { slots }: State,
  { ballot, slot, value }: Omit<Steps['vote'], 'at'>,
  change: (proposal: Proposal) => Partial<Proposal> = () => ({}),
): void => {
  const all = slots[slot]?.slice() ?? [];
  const index = all.findIndex((one) => sameStep(one.ballot, ballot) && one.value.id === value.id);
  const proposal = (index < 0 ? undefined : all[index]) ?? { ballot, value, by: [], isChosen: false };
  all[index < 0 ? all.length : index] = freeze(Object.assign({}, proposal, change(proposal)));
  slots[slot] = all.sort(compareProposals);
};

/** Orders proposals by step, then by value, so that a state does not depend on the order in which the votes of one step were cast. */
const compareProposals = (one: Proposal, other: Proposal): number =>
  compareSteps(one.ballot, other.ballot) || (one.value.id < other.value.id ? -1 : 1);

/** Returns the value of the highest vote below `ballot` that its phase-1 quorum reported for `slot` (P2c of Paxos Made Simple). */
const found = ({ slots, promises }: State, { ballot, by }: Steps['lead'], slot: number): Value | undefined => {
  const forgotten = promises[ballotName(ballot)];
  const reporters = by.filter((at) => (forgotten?.[at] ?? 0) <= slot);
  return slots[slot]?.findLast((vote) => !isAtLeast(vote.ballot, ballot) && vote.by.some((at) => reporters.includes(at)))?.value;
};

/**
 * True if executing a chosen value has an effect. `leader` is the highest ballot whose first new entry (barrier) is executed. Only values
 * that this ballot proposed first have an effect: an earlier leader's value after the barrier was not chosen when `leader` took over, so no
 * client saw it succeed.
 */
export const hasEffect = ({ is, first }: Value, leader: Ballot): boolean =>
  is !== 'nothing' && is !== 'barrier' && (first === undefined || sameBallot(first, leader));

/**
 * Executable specification of Multi-Paxos: one promise for the whole log, reconfiguration, leases, and abandoned commands. (Lamport, Paxos
 * Made Simple, §2.2 and §3; van Renesse and Altinbuken, Paxos Made Moderately Complex; for the rest `RULES.md` §4)
 *
 * The roles cite each rule in a comment where they enforce it; for example, search for `lead: from the floor on`.
 */
export const multiPaxosSpecification = (electorate: (era: number) => Electorate): Specification<State, Steps> => {
  const isQuorum = ({ acceptors }: State, ballot: Ballot, matches: (acceptor: Acceptor, at: string) => boolean): boolean =>
    electorate(eraOf(ballot)).isPhase2(new Set(Object.keys(acceptors).filter((at) => matches(acceptors[at] as Acceptor, at))));

  /**
   * Returns the eras (membership configurations) from which a leader needs phase-1 quorums: its own and, until the change to it is
   * complete, the previous one, which may still choose values.
   */
  const erasOf = ({ settled }: State, ballot: Ballot): readonly number[] => {
    const era = eraOf(ballot);
    return settled.era < era ? [era, era - 1] : [era];
  };

  const isListed = (at: string, era: number): boolean => electorate(era).members.includes(at);

  const isPhase1In = (era: number, by: readonly string[]): boolean =>
    electorate(era).isPhase1(new Set(by.filter((at) => isListed(at, era))));

  /**
   * True if the acceptors `by` are a phase-1 quorum of the ballot's membership configuration and, during a membership change, also of the
   * previous configuration. A leader may then rely on their promises, or on their stored data if they can no longer promise.
   */
  const isPhase1InAllEras = (state: State, ballot: Ballot, by: readonly string[]): boolean =>
    erasOf(state, ballot).every((era) => isPhase1In(era, by));

  /** True if every slot from `from` through `upTo` was chosen at `ballot`, so that the ballot's leader knows their values. */
  const knowsChosenUpTo = (state: State, ballot: Ballot, upTo: number, from = leaderOf(state, ballot)?.from ?? 0): boolean => {
    for (let slot = from; slot <= upTo; slot++) if (!isChosenAt(state, ballot, slot)) return false;
    return true;
  };

  /**
   * True if the leader of `ballot` knows every value chosen before it led, because it has got all slots chosen up to its first new entry
   * (barrier).
   */
  const knowsAllChosen = (state: State, { ballot }: { readonly ballot: Ballot }): boolean =>
    knowsChosenUpTo(state, ballot, leaderOf(state, ballot)?.barrier ?? Number.POSITIVE_INFINITY);

  /**
   * Records in the state what a read served by the leader of `ballot` reveals, for the invariants: whether it missed a chosen value, and
   * which commands it shows to be abandoned. These must never take effect later.
   */
  const recordRead = (state: State, { ballot }: { readonly ballot: Ballot }): void => {
    const { from = 0 } = leaderOf(state, ballot) ?? {};
    const commands = new Set(state.never);
    let isOpen = false;
    for (const [slot, proposals] of Object.entries(state.slots)) {
      const isKnown = Number(slot) < from || isChosenAt(state, ballot, Number(slot));
      if (!isKnown && proposals.some(({ isChosen }) => isChosen)) state.isStale = true;
      if (!isKnown && proposals.some((one) => sameBallot(one.ballot, ballot))) isOpen = true;
      for (const { value } of proposals) if (value.command !== undefined) commands.add(value.command);
    }
    // If the leader that serves this read has no proposals in flight, every proposed command that has not taken effect yet is abandoned,
    // and must never take effect.
    if (!isOpen) state.never = freeze([...commands].filter((one) => !state.effects.includes(one)).sort());
  };

  return {
    name: 'multi-paxos',
    begin: () => ({
      acceptors: {},
      promises: {},
      leaders: {},
      slots: {},
      executed: 0,
      leader: NO_BALLOT,
      effects: freeze([]),
      era: 0,
      eraSince: 0,
      settled: freeze({ era: 0, floor: 0 }),
      never: freeze([]),
      isStale: false,
    }),

    actions: {
      promise: {
        when: {
          'the log has decided on its acceptors': (state, { ballot }) => eraOf(ballot) <= state.era,
          'it has promised no higher ballot': (state, { at, ballot }) => isAtLeast(ballot, acceptorOf(state, at).promised),
          'no other leader has its lease': (state, { at, ballot }) => (acceptorOf(state, at).lease?.node ?? ballot.node) === ballot.node,
        },
        does: (state, { at, ballot }) => {
          const acceptor = acceptorOf(state, at);
          state.acceptors[at] = freeze({ ...acceptor, promised: ballot });
          state.promises[ballotName(ballot)] = freeze({ ...state.promises[ballotName(ballot)], [at]: acceptor.forgotten });
        },
      },

      lead: {
        when: {
          'all of them have promised': ({ promises }, { ballot, by }) => by.every((at) => promises[ballotName(ballot)]?.[at] !== undefined),
          'they are a phase-1 quorum of each era that counts': (state, { ballot, by }) => isPhase1InAllEras(state, ballot, by),
          'they had forgotten nothing from there on': ({ promises }, { ballot, by, from }) =>
            by.every((at) => (promises[ballotName(ballot)]?.[at] ?? 0) <= from),
          'all below is chosen': ({ executed, slots }, { from }) => {
            for (let slot = executed; slot < from; slot++) if (slots[slot]?.some(({ isChosen }) => isChosen) !== true) return false;
            return true;
          },
          // A node must not lead under a membership configuration (era) that it knows has ended, because it may no longer know that era's
          // voters. Delayed promises may still elect a node that does not know; nothing is chosen at its ballot, because a quorum of that
          // era has promised a later one.
          'in no era that it knows to be over': (_, { ballot, settled = 0 }) => eraOf(ballot) >= settled,
          // After a membership change, phase 1 must start at or above the slot from which the new members hold the log (the floor). A
          // leader that does not know yet that the change is complete is exempt: it also asks the previous acceptors, and so finds the
          // earlier slots.
          'from the floor on': (state, { ballot, by, from, settled = 0 }) =>
            eraOf(ballot) !== state.settled.era ||
            from >= state.settled.floor ||
            (settled < state.settled.era && !hadVotedForSettlement(state, ballot, by) && isPhase1In(eraOf(ballot) - 1, by)),
        },
        does: (state, step) => {
          const { ballot, from } = step;
          state.leaders[ballotName(ballot)] = freeze({ ballot, from });
          const voted = Object.keys(state.slots).filter((slot) => found(state, step, Number(slot)) !== undefined);
          for (let slot = from; slot <= Number(voted.at(-1) ?? -1); slot++)
            put(state, { ballot, slot, value: found(state, step, slot) ?? NOOP_VALUE });
        },
      },

      propose: {
        when: {
          'it leads': (state, { ballot, slot }) => slot >= (leaderOf(state, ballot)?.from ?? Number.POSITIVE_INFINITY),
          'what phase 1 has found, and one value for a slot': (state, step) =>
            isProposed(state, step) || proposalsOf(state, step.ballot, step.slot).length === 0,
          'nothing that was given up': ({ never }, { ballot, value: { command = '', first = ballot } }) =>
            !sameBallot(first, ballot) || !never.includes(command),
          'the end of an era once all that was chosen before it is known, and below its floor': (state, { ballot, value }) =>
            value.is !== 'settled' ||
            value.first === undefined ||
            !sameBallot(value.first, ballot) ||
            (knowsAllChosen(state, { ballot }) && value.floor === leaderOf(state, ballot)?.barrier),
        },
        does: (state, step) => {
          const { ballot, slot, value } = step;
          put(state, step);
          const leader = leaderOf(state, ballot) ?? { ballot, from: 0 };
          const isBarrier = value.is === 'barrier' && sameBallot(value.first ?? NO_BALLOT, ballot);
          state.leaders[ballotName(ballot)] = freeze({ ...leader, ...(isBarrier && { barrier: leader.barrier ?? slot }) });
        },
      },

      vote: {
        when: {
          'it is an acceptor of that era': (_, { at, ballot }) => isListed(at, eraOf(ballot)),
          'it has promised no higher ballot': (state, { at, ballot }) => isAtLeast(ballot, acceptorOf(state, at).promised),
          'for what the ballot proposes': isProposed,
        },
        does: (state, step) => {
          const { at, ballot, value } = step;
          const acceptor = acceptorOf(state, at);
          if (!sameBallot(acceptor.promised, ballot)) state.acceptors[at] = freeze({ ...acceptor, promised: ballotOf(ballot) });
          // Mark a membership change as complete at the first vote for its final entry (`settled`). The change is already complete when
          // that entry is proposed, so any node that sees the entry may rely on it.
          const era = eraOf(value.first ?? NO_BALLOT);
          if (value.is === 'settled' && era > state.settled.era) state.settled = freeze({ era, floor: value.floor ?? 0 });
          put(state, step, ({ by: before, isChosen }) => {
            const by = before.includes(at) ? before : [...before, at].sort();
            return { by, isChosen: isChosen || electorate(eraOf(ballot)).isPhase2(new Set(by), ballot.step) };
          });
        },
      },

      choose: {
        when: {
          'a phase-2 quorum has voted for it, or an acceptor that follows this leader has let go of it': (state, { ballot, slot }) =>
            isChosenAt(state, ballot, slot) ||
            Object.values(state.acceptors).some(({ promised, forgotten }) => isAtLeast(ballot, promised) && forgotten > slot),
        },
        does: (state, { ballot, slot }) => {
          for (const { value } of proposalsOf(state, ballot, slot)) put(state, { ballot, slot, value }, () => ({ isChosen: true }));
        },
      },

      forget: {
        when: {
          'it has promised that ballot': (state, { at, ballot }) => sameBallot(ballot, acceptorOf(state, at).promised),
          'the leader knows all that was chosen before it led': knowsAllChosen,
          'the leader knows that all below is chosen': (state, { at, ballot, below }) =>
            knowsChosenUpTo(state, ballot, below - 1, Math.max(leaderOf(state, ballot)?.from ?? 0, acceptorOf(state, at).forgotten)),
        },
        does: (state, { at, below }) => {
          state.acceptors[at] = freeze({ ...acceptorOf(state, at), forgotten: below });
        },
      },

      execute: {
        when: {
          'one slot after the other': ({ executed }, { slot }) => slot === executed,
          'what is chosen': ({ slots }, { slot, value }) => slots[slot]?.some((one) => one.isChosen && one.value.id === value.id) === true,
          'without an effect if it was given up': ({ leader }, { value, effect }) => !effect || hasEffect(value, leader),
        },
        does: (state, { value, effect }) => {
          state.executed++;
          if (value.is === 'barrier') state.leader = higherBallot(state.leader, value.first ?? NO_BALLOT);
          if (!effect) return;
          const command = value.command ?? value.id;
          if (value.is === 'command' && !state.effects.includes(command)) state.effects = freeze([...state.effects, command]);
          if (value.is !== 'members' || state.settled.era !== state.era) return;
          state.era++;
          state.eraSince = state.executed;
        },
      },

      read: {
        when: {
          'it knows all that was chosen before it led': knowsAllChosen,
          'a phase-2 quorum has promised no higher ballot': (state, { ballot, by }) =>
            isQuorum(state, ballot, ({ promised }, at) => isAtLeast(ballot, promised) && by?.includes(at) !== false),
        },
        does: recordRead,
      },

      grantLease: {
        when: { 'it has promised that ballot': (state, { at, ballot }) => sameBallot(ballot, acceptorOf(state, at).promised) },
        does: (state, { at, ballot }) => {
          state.acceptors[at] = freeze({ ...acceptorOf(state, at), lease: ballot });
        },
      },

      endLease: {
        when: {},
        does: (state, { at }) => {
          state.acceptors[at] = freeze({ ...acceptorOf(state, at), lease: undefined });
        },
      },

      readByLease: {
        when: {
          'it knows all that was chosen before it led': knowsAllChosen,
          'it has the leases of a phase-2 quorum': (state, { ballot }) =>
            isQuorum(state, ballot, ({ lease }) => lease !== undefined && sameBallot(lease, ballot)),
        },
        does: recordRead,
      },

      readByQuorum: {
        when: {
          'they are a phase-1 quorum of that era': (_, { by, era }) => isPhase1In(era, by),
          'that era is settled': ({ settled }, { era }) => settled.era >= era,
          'no later era is decided below that slot': (state, { era, next }) => era === state.era || next < state.eraSince,
          'they have voted for nothing from that slot on': (state, { by, next }) => by.every((at) => endOf(state, at) <= next),
          'the leader that they follow has its barrier below': (state, { by, leader }) =>
            leader === undefined || by.every((at) => isAtLeast(leader, acceptorOf(state, at).promised)),
        },
        does: (state, { by, next }) => {
          const isMissed = ([slot, proposals]: [string, readonly Proposal[]]) =>
            Number(slot) >= next && proposals.some(({ isChosen }) => isChosen);
          if (Object.entries(state.slots).some(isMissed)) state.isStale = true;
          // The read shows no command to be abandoned until the log is executed up to slot `next`, because until then any command may still
          // take effect.
          if (next > state.executed) return;
          // A value counts as abandoned if an acceptor that answered the read has promised a higher ballot than the one that first proposed
          // the value.
          const isAbandoned = ({ first = NO_BALLOT }: Value): boolean => by.some((at) => !isAtLeast(first, acceptorOf(state, at).promised));
          const values = Object.values(state.slots).flatMap((proposals) => proposals.map(({ value }) => value));
          const open = [...state.effects, ...values.flatMap((value) => (isAbandoned(value) ? [] : (value.command ?? [])))];
          const abandoned = values.flatMap(({ command = [] }) => command).filter((command) => !open.includes(command));
          state.never = freeze([...new Set([...state.never, ...abandoned])].sort());
        },
      },

      restore: {
        when: {
          'they are a phase-1 quorum of each era that counts by now': (state, { by }) => isPhase1InAllEras(state, highestOf(state), by),
        },
        does: (state, { by }) => {
          const begin = Math.max(state.settled.floor, ...by.map((at) => acceptorOf(state, at).forgotten));
          for (const [slot, proposals] of Object.entries(state.slots)) {
            const chosen = proposals.filter(({ isChosen }) => isChosen);
            if (Number(slot) >= begin && chosen.length > 0 && !chosen.some((one) => by.some((at) => one.by.includes(at))))
              state.isStale = true;
          }
        },
      },
    },

    invariants: {
      'one value is chosen for a slot': ({ slots }) =>
        Object.values(slots).every((proposals) => {
          const chosen = proposals.find(({ isChosen }) => isChosen);
          return proposals.every(({ value, isChosen }) => !isChosen || value.id === chosen?.value.id);
        }),
      'reads and restored clusters include everything chosen before': ({ isStale }) => !isStale,
      'an abandoned command never takes effect': ({ effects, never }) => !never.some((id) => effects.includes(id)),
    },

    dangers: {
      'votes of a minority that a later leader did not find': (state) =>
        open(state).some(({ ballot, by }) => by.length > 0 && isSuperseded(state, ballot)),
      'a leader that another has replaced, with something open': (state) =>
        open(state).some(({ ballot }) => isSuperseded(state, ballot) && !isSuperseded(state, ballot, 1)),
      'a candidate whose era is over': ({ promises, leaders, settled }) =>
        Object.keys(promises).some((name) => leaders[name] === undefined && eraOf(ballotNamed(name)) < settled.era),
      'a candidate between two eras': ({ promises, leaders, settled }) =>
        Object.keys(promises).some((name) => leaders[name] === undefined && eraOf(ballotNamed(name)) > settled.era),
      'an acceptor that has let go of votes, and one that follows an older leader': ({ acceptors }) => {
        const all = Object.values(acceptors);
        return all.some((one) => one.forgotten > 0 && all.some(({ promised }) => compareBallots(promised, one.promised) < 0));
      },
    },
  };
};

/**
 * True if one of `acceptors`, before it promised `ballot`, had voted for the entry that completes the last membership change. A vote at a
 * lower ballot proves this order, because an acceptor casts no such vote after the promise.
 */
const hadVotedForSettlement = ({ slots, settled }: State, ballot: Ballot, acceptors: readonly string[]): boolean =>
  Object.values(slots).some((proposals) =>
    proposals.some(
      ({ value, by, ballot: at }) =>
        value.is === 'settled' &&
        eraOf(value.first ?? NO_BALLOT) === settled.era &&
        !isAtLeast(at, ballot) &&
        by.some((one) => acceptors.includes(one)),
    ),
  );

/** Returns the highest ballot that has ever led. */
const highestOf = ({ leaders }: State): Ballot =>
  Object.values(leaders).reduce((highest, { ballot }) => higherBallot(highest, ballot), NO_BALLOT);

/** Returns the proposals that are still undecided: not chosen, and in a slot that is not executed yet. */
const open = ({ slots, executed }: State): readonly Proposal[] => {
  const found: Proposal[] = [];
  for (let slot = executed; slots[slot] !== undefined; slot++)
    found.push(...(slots[slot] as readonly Proposal[]).filter(({ isChosen }) => !isChosen));
  return found;
};

/** True if more than `threshold` leaders have completed phase 1 with a ballot above `ballot`. */
const isSuperseded = ({ leaders }: State, ballot: Ballot, threshold = 0): boolean =>
  Object.values(leaders).filter((leader) => compareBallots(leader.ballot, ballot) > 0).length > threshold;
