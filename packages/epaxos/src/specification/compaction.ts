import { subsetsOf } from '@synod/core/internal/simulation';
import type { BoundedModel, Specification } from '@synod/core/specification';
import { majorityOf } from '../placement.js';

/** A set of commands, as a bit mask. */
type Commands = number;

export interface Replica {
  /** The commands that the replica's state reflects. */
  readonly has: Commands;
  /** The commands whose decisions the acceptor still holds and can send to peers. */
  readonly kept: Commands;
  /** The commands in the replica's durable snapshot. */
  readonly saved: Commands;
  /** This replica's view of the other snapshots: the commands that each member last reported its snapshot to contain, by member index. */
  readonly heard: readonly Commands[];
}

/** The state of the log compaction model: one replica for each member, by index. Steps change no object in it. */
export interface ForgettingState {
  readonly replicas: Replica[];
}

export interface ForgettingSteps {
  /**
   * Model action: a command is decided by the members at the indexes in `by`, each of which then holds the decision and can send it to
   * peers.
   */
  readonly decide: { readonly command: Commands; readonly by: readonly number[] };
  readonly tell: { readonly command: Commands; readonly from: number; readonly to: number };
  /** A member's snapshot becomes durable. */
  readonly save: { readonly at: number };
  /** A member learns the contents of another member's snapshot. */
  readonly hear: { readonly at: number; readonly of: number };
  /**
   * Model action: the member `at` compacts a decision out of its log, because its own snapshot and those of the members in `by` include it.
   */
  readonly forget: { readonly command: Commands; readonly at: number; readonly by: readonly number[] };
  /** A member installs another member's state, and re-executes the commands that this state lacks. */
  readonly takeOver: { readonly at: number; readonly from: number };
}

const { freeze } = Object;

const isWithin = (some: Commands, all: Commands): boolean => (some & ~all) === 0;

/**
 * Returns the replica's state after it installs a peer's snapshot. The replica keeps its stored decisions, because the peer may have
 * executed and discarded them.
 */
const afterInstall = (replica: Replica, { has }: Replica): Replica => {
  const all = replica.has | has;
  return freeze({ has: all, kept: replica.kept, saved: all, heard: replica.heard });
};

/**
 * Specification of log compaction in Egalitarian Paxos: which decisions an acceptor may discard. The modelled commands share no key, so
 * replicas execute them in any order, and two replicas may each have executed commands that the other lacks.
 */
export const forgettingSpecification = (members: number): Specification<ForgettingState, ForgettingSteps> => {
  const majority = majorityOf(members);
  const indexes = Array.from({ length: members }, (_, index) => index);
  const majorities = subsetsOf(indexes).filter(({ length }) => length === majority);
  const replicaOf = ({ replicas }: ForgettingState, at: number): Replica => replicas[at] as Replica;
  const change = (state: ForgettingState, at: number, to: Partial<Replica>): void => {
    const before = replicaOf(state, at);
    const { has = before.has, kept = before.kept, saved = before.saved, heard = before.heard } = to;
    state.replicas[at] = freeze({ has, kept, saved, heard });
  };
  const { takeOver }: Pick<Specification<ForgettingState, ForgettingSteps>['actions'], 'takeOver'> = {
    takeOver: {
      when: {
        'the other has forgotten something that it lacks': (state, { at, from }) => {
          const { has, kept } = replicaOf(state, from);
          return !isWithin(has & ~kept, replicaOf(state, at).has);
        },
        'it can execute again what the other lacks': (state, { at, from }) => {
          const { has, kept } = replicaOf(state, at);
          return isWithin(has & ~replicaOf(state, from).has, kept);
        },
      },
      does: (state, { at, from }) => {
        state.replicas[at] = afterInstall(replicaOf(state, at), replicaOf(state, from));
      },
    },
  };

  /** Returns the state after the `alive` members have exchanged all decisions and snapshots that they can. */
  const afterFullExchange = (state: ForgettingState, alive: readonly number[]): ForgettingState => {
    const now = { replicas: [...state.replicas] };
    const pairs = alive.flatMap((at) => alive.flatMap((from) => (at === from ? [] : [{ at, from }])));
    for (;;) {
      const available = alive.reduce((all, at) => all | replicaOf(now, at).kept, 0);
      for (const at of alive) {
        const { has, kept } = replicaOf(now, at);
        change(now, at, { has: has | available, kept: kept | (available & ~has) });
      }
      const next = pairs.find((pair) => Object.values(takeOver.when).every((allows) => allows(now, pair)));
      if (next === undefined) return now;
      takeOver.does(now, next);
    }
  };

  return {
    name: 'forgetting',
    begin: () => ({ replicas: indexes.map(() => freeze({ has: 0, kept: 0, saved: 0, heard: indexes.map(() => 0) })) }),

    actions: {
      decide: {
        when: {
          'it is not decided': ({ replicas }, { command }) => replicas.every(({ has }) => !isWithin(command, has)),
        },
        does: (state, { command, by }) => {
          for (const at of by) change(state, at, { has: replicaOf(state, at).has | command, kept: replicaOf(state, at).kept | command });
        },
      },

      tell: {
        when: {
          'it has not forgotten it': (state, { command, from }) => isWithin(command, replicaOf(state, from).kept),
          'the other lacks it': (state, { command, to }) => !isWithin(command, replicaOf(state, to).has),
        },
        does: (state, { command, to }) =>
          change(state, to, { has: replicaOf(state, to).has | command, kept: replicaOf(state, to).kept | command }),
      },

      save: { when: {}, does: (state, { at }) => change(state, at, { saved: replicaOf(state, at).has }) },

      hear: {
        when: {},
        does: (state, { at, of }) => {
          const { saved } = replicaOf(state, of);
          change(state, at, { heard: replicaOf(state, at).heard.map((before, index) => (index === of ? saved : before)) });
        },
      },

      forget: {
        when: {
          'a majority has it in durable snapshots': (state, { command, at, by }) => {
            const { saved, heard } = replicaOf(state, at);
            return (
              by.length + 1 >= majority && isWithin(command, saved) && by.every((other) => isWithin(command, heard[other] as Commands))
            );
          },
          'it lacks nothing of these snapshots': (state, { at, by }) => {
            const { saved, heard } = replicaOf(state, at);
            return by.every((other) => isWithin(heard[other] as Commands, saved));
          },
        },
        does: (state, { command, at }) => change(state, at, { kept: replicaOf(state, at).kept & ~command }),
      },

      takeOver,
    },

    invariants: {
      'whichever majority is left, each of its members can have all that any of them has': (state) =>
        majorities.every((alive) => {
          const { replicas } = afterFullExchange(state, alive);
          const all = alive.reduce((sum, at) => sum | (replicas[at] as Replica).has, 0);
          return alive.every((at) => (replicas[at] as Replica).has === all);
        }),
    },
  };
};

/** A bounded model of the compaction specification, with the given numbers of members and commands. */
export const forgettingWorld = (members: number, count: number): BoundedModel<ForgettingState, ForgettingSteps> => {
  const indexes = Array.from({ length: members }, (_, index) => index);
  const commands = Array.from({ length: count }, (_, i) => 1 << i);
  const groups = subsetsOf(indexes);
  const pairs = indexes.flatMap((at) => indexes.flatMap((from) => (at === from ? [] : [{ at, from }])));
  const voting = groups.filter(({ length }) => length === majorityOf(members));
  const others = (at: number) => groups.filter((by) => by.length === majorityOf(members) - 1 && !by.includes(at));
  const inEveryState =
    <Step>(steps: readonly Step[]) =>
    () =>
      steps;
  return {
    tries: {
      decide: inEveryState(commands.flatMap((command) => voting.map((by) => ({ command, by })))),
      tell: inEveryState(pairs.flatMap(({ at: to, from }) => commands.map((command) => ({ command, from, to })))),
      save: inEveryState(indexes.map((at) => ({ at }))),
      hear: inEveryState(pairs.map(({ at, from: of }) => ({ at, of }))),
      forget: inEveryState(indexes.flatMap((at) => others(at).flatMap((by) => commands.map((command) => ({ command, at, by }))))),
      takeOver: inEveryState(pairs),
    },
    representative: symmetryReducer(permutations(indexes), permutations(commands.map((_, i) => i))),
  };
};

const permutations = (all: readonly number[]): readonly (readonly number[])[] =>
  all.length < 2 ? [all] : all.flatMap((first) => permutations(all.filter((one) => one !== first)).map((rest) => [first, ...rest]));

/** Symmetry reduction: maps a state to the smallest of the states that differ from it only by a permutation of members and commands. */
const symmetryReducer =
  (orders: readonly (readonly number[])[], names: readonly (readonly number[])[]) =>
  (state: ForgettingState): ForgettingState => {
    let [first, minCode] = [state, codeOf(state)];
    for (const name of names) {
      const renamed = (commands: Commands): Commands => name.reduce((all, to, i) => all | (((commands >> i) & 1) << to), 0);
      for (const order of orders) {
        // A code starts with the commands of the first replica, so most renamings need not be built.
        if (renamed((state.replicas[order[0] as number] as Replica).has) > minCode.charCodeAt(0)) continue;
        const replicas = order.map((index) => {
          const { has, kept, saved, heard } = state.replicas[index] as Replica;
          const from = order.map((other) => renamed(heard[other] as Commands));
          return { has: renamed(has), kept: renamed(kept), saved: renamed(saved), heard: from };
        });
        const code = codeOf({ replicas });
        if (code < minCode) [first, minCode] = [{ replicas: replicas.map((replica) => freeze(replica)) }, code];
      }
    }
    return first;
  };

const codeOf = ({ replicas }: ForgettingState): string =>
  replicas.map(({ has, kept, saved, heard }) => String.fromCharCode(has, kept, saved, ...heard)).join('');
