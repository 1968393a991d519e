import { counts, grid, type LogClient, type MemberChanges, type MemberRole, majority, type Quorums, sets, weighted } from '@synod/core';
import { type ApplyEvent, EntryType, type LeadEvent } from '@synod/core/consensus';
import { between } from '@synod/core/internal/simulation';
import { type Coverage, eventCoverage, type Host, type SeededRandom, type World } from '@synod/core/simulation';
import { snapshotsOf } from '../../../packages/core/dist/consensus/multi-paxos/shared/role-placement.js';
import { formatOf, QUORUMS_FORMAT } from '../../../packages/core/dist/replication/log/entry.js';
import { outlives } from './placements.js';

/** The time between two changes, in ms. */
const CHANGE_INTERVAL_MS = between(0, 800);
/** The time in ms that the operator waits for a change before it repeats the request at another node. */
const CHANGE_TIMEOUT_MS = 3000;
/** The time in ms for which a wiped machine stays down. */
const WIPED_DOWNTIME_MS = between(20, 600);
/** The interval in ms at which the operator checks whether a node has its newest data back. */
const OLD_COPY_POLL_MS = 10;

/** The operator's interface to a log. */
export type Changeable = Pick<LogClient, 'changeMembers$'>;

/** The roles of each member, in the order in which the log lists the members. */
type RolesByMember = ReadonlyMap<string, readonly MemberRole[]>;

/** The acceptors of a log, and their quorum rule. */
export interface Electorate {
  readonly acceptors: readonly string[];
  readonly rule: Quorums;
}

const ROLES: readonly MemberRole[] = ['acceptor', 'leader', 'learner', 'proposer'];

const playing = (members: RolesByMember, role: MemberRole): readonly string[] =>
  [...members.keys()].filter((id) => members.get(id)?.includes(role));

/** The members after the change. */
const after = (members: RolesByMember, { add = [], remove = [], roles = {} }: MemberChanges): RolesByMember => {
  const next = new Map(members);
  for (const id of remove) next.delete(id);
  for (const id of add) next.set(id, ROLES);
  for (const [id, played] of Object.entries(roles)) next.set(id, played);
  return next;
};

/** Draws a random valid quorum rule for these acceptors. */
export const drawQuorums = (random: SeededRandom, acceptors: readonly string[]): Quorums => {
  const { length } = acceptors;
  const [one, other] = [random.pick(acceptors), random.pick(acceptors)];
  const phase2 = 1 + random.below(length);
  const rows = [acceptors.slice(0, length / 2), acceptors.slice(length / 2)];
  return random.pick([
    majority,
    counts({ phase1: length - phase2 + 1, phase2 }),
    weighted({ weights: Object.fromEntries(acceptors.map((id) => [id, 1 + random.below(3)])) }),
    length % 2 === 0 ? grid(rows) : majority,
    sets({ phase1: [[one], [other]], phase2: [[one, other]] }),
  ]);
};

/** Returns true if the rule is valid for these acceptors. Some rules name specific nodes. */
const fits = (rule: Quorums, acceptors: readonly string[]): boolean => {
  try {
    return rule(acceptors).members.length > 0;
  } catch {
    return false;
  }
};

/**
 * Returns true if the remaining acceptors can elect a leader, choose entries, and restart. A restart needs a majority under any quorum
 * rule.
 */
export const canDecideWithout = (nodes: readonly string[], acceptors: readonly string[], rule: Quorums): boolean =>
  [rule, majority].every((one) => outlives(one(acceptors))(new Set(nodes)));

/** Returns true if the other nodes can still decide and recover all chosen entries after this node loses its disk. */
const canSpare = (members: RolesByMember, id: string, rule: Quorums): boolean => {
  const [acceptors, learners, leaders] = (['acceptor', 'learner', 'leader'] as const).map((role) => playing(members, role)) as [
    readonly string[],
    readonly string[],
    readonly string[],
  ];
  const { learners: counted, needed } = snapshotsOf(acceptors, learners);
  return (
    canDecideWithout([id], acceptors, rule) &&
    leaders.some((leader) => leader !== id) &&
    learners.some((learner) => learner !== id) &&
    (needed > 1 || !counted.includes(id))
  );
};

/**
 * Drops the frames from nodes that run on an old copy to new voters, until the copy is gone. A new voter cannot detect the copy, so it would
 * help to admit it, and later reject the newest data. The manual states both limits, in "A node was cloned".
 */
const hideOldCopiesFrom = (world: World, newVoters: readonly string[]): void => {
  for (const { id, disk } of world.hosts.values()) {
    if (!disk.isOldCopy) continue;
    const restoreLinks = world.network.sever(newVoters.filter((voter) => voter !== id).map((voter) => [id, voter]));
    const poll = (): void => (disk.isOldCopy ? void world.scheduler.schedule(poll, OLD_COPY_POLL_MS) : restoreLinks());
    poll();
  }
};

/**
 * A simulated operator that keeps adding, removing and replacing members, changing their roles and quorums, and losing disks. It makes one
 * change at a time. `quorumsOf` draws new quorums, for protocols that can change them. `request` carries out a change and then calls
 * `then`; by default, random members are asked until one reports it as done.
 */
export const changeMembers =
  (
    beginWith: readonly string[],
    first: Quorums,
    quorumsOf?: typeof drawQuorums,
    request?: (change: MemberChanges, then: () => void, result: Electorate) => void,
  ) =>
  (world: World, of: (host: Host) => Changeable): (() => void) => {
    const random = world.random.split('operator');
    let members: RolesByMember = new Map(beginWith.map((id) => [id, ROLES]));
    let rule = first;
    // An old copy of a single member's data could not be detected, so that fault needs at least two initial members.
    const least = Math.min(2, beginWith.length);
    let ended = false;
    const later = (ms: number, act: () => void): void => {
      world.scheduler.schedule(() => {
        if (!ended) act();
      }, ms);
    };
    const outside = (): readonly string[] => world.options.nodes.filter((id) => !members.has(id) && id !== 'outside');
    /** A node without data finds the cluster through the initial members, so one of them always stays. */
    const changeable = (): readonly string[] => {
      const known = [...members.keys()].filter((id) => beginWith.includes(id));
      return known.length > 1 ? [...members.keys()] : [...members.keys()].filter((id) => !known.includes(id));
    };
    const someRoles = (): readonly MemberRole[] => {
      const drawn = ROLES.filter(() => random.chance(650));
      return drawn.length > 0 ? drawn : ['learner'];
    };
    const draw = (): MemberChanges => {
      const [newcomer] = outside();
      const kind = random.below(6);
      if (newcomer !== undefined && (kind === 0 || members.size === 1))
        return { add: [newcomer], ...(random.chance(400) && { roles: { [newcomer]: someRoles() } }) };
      if (kind === 1) return { remove: [random.pick(changeable())] };
      if (kind === 2) return { replace: [random.pick(changeable())] };
      if (kind === 3 && quorumsOf !== undefined) return { quorums: quorumsOf(random, playing(members, 'acceptor')) };
      return { roles: { [random.pick([...members.keys()])]: random.chance(500) ? ROLES : someRoles() } };
    };
    /** Returns true if the cluster can tolerate the change, and confirm it. */
    const isSound = (change: MemberChanges): boolean => {
      const next = after(members, change);
      return (
        playing(next, 'acceptor').length >= least &&
        playing(next, 'leader').length > 0 &&
        // A single learner may restart on an older copy of its disk, after the acceptors have truncated the entries that only its
        // snapshot held.
        snapshotsOf(playing(next, 'acceptor'), playing(next, 'learner')).needed >= least &&
        (change.replace ?? []).every((id) => canSpare(members, id, rule))
      );
    };
    /** Voting newcomers may be needed immediately, so they never fail permanently. */
    const mustForce = (change: MemberChanges, rule: Quorums): boolean => {
      const acceptors = playing(after(members, change), 'acceptor');
      const newcomers = acceptors.filter((id) => !playing(members, 'acceptor').includes(id));
      return !canDecideWithout(newcomers, acceptors, rule);
    };
    const carryOut = (change: MemberChanges, then: () => void): void => {
      const up = [...members.keys()]
        .map((id) => world.host(id))
        .filter((host) => host.up && !host.paused && !change.replace?.includes(host.id));
      if (up.length === 0) return later(100, () => carryOut(change, then));
      let heard = false;
      const subscription = of(random.pick(up))
        .changeMembers$(change, { deadline: CHANGE_TIMEOUT_MS })
        .subscribe({
          complete: () => {
            heard = true;
            then();
          },
          error: () => {
            heard = true;
            later(100, () => carryOut(change, then));
          },
        });
      // The node may crash before it answers the request.
      later(2 * CHANGE_TIMEOUT_MS, () => {
        subscription.unsubscribe();
        if (!heard) carryOut(change, then);
      });
    };
    const next = (): void => {
      const drawn = draw();
      const { remove = [], replace = [] } = drawn;
      if (!isSound(drawn)) return later(CHANGE_INTERVAL_MS(random), next);
      const acceptors = playing(after(members, drawn), 'acceptor');
      const quorums = (drawn.quorums as Quorums | undefined) ?? (fits(rule, acceptors) ? undefined : quorumsOf?.(random, acceptors));
      const nextRule = quorums ?? rule;
      const change = { ...drawn, ...(quorums && { quorums }), force: mustForce(drawn, nextRule) };
      for (const id of replace) {
        world.wipe(id);
        world.scheduler.schedule(() => world.restart(id), WIPED_DOWNTIME_MS(random));
      }
      hideOldCopiesFrom(world, [...replace, ...acceptors.filter((id) => !playing(members, 'acceptor').includes(id))]);
      // The node may be down already, which is why it is removed.
      for (const id of remove) if (random.chance(300) && canSpare(members, id, rule)) world.crash(id);
      const onDone = (): void => {
        members = after(members, change);
        rule = nextRule;
        // A removed machine may be wiped. Otherwise it may rejoin with its data.
        for (const id of remove) {
          if (random.chance(500)) {
            world.restart(id);
            continue;
          }
          world.wipe(id);
          world.scheduler.schedule(() => world.restart(id), WIPED_DOWNTIME_MS(random));
        }
        later(CHANGE_INTERVAL_MS(random), next);
      };
      if (request === undefined) carryOut(change, onDone);
      else request(change, onDone, { acceptors, rule: nextRule });
    };
    later(1000, next);
    return () => {
      ended = true;
    };
  };

/** Ballots of later eras are higher than all ballots of the first era. */
export const SECOND_ERA = 2 ** 36;

const isOfNewEra = ({ ballot }: LeadEvent): boolean => ballot.round > SECOND_ERA;

/** The cluster started a new era. */
export const newEra: Coverage = eventCoverage<LeadEvent>('new era', 'lead', isOfNewEra);

/** Disks are copied for a restore after the membership has changed. */
export const restoredLater: Coverage = {
  name: 'data restored after members changed',
  watch: (seen) => {
    let isChanged = false;
    return {
      traces: ['lead'],
      traced: (_node, event) => {
        isChanged ||= isOfNewEra(event as LeadEvent);
      },
      holdAll: () => {
        if (isChanged) seen();
        return undefined;
      },
    };
  },
};

/** The log has switched to other quorums. */
export const newQuorums: Coverage = {
  name: 'new quorums',
  watch: (seen) => ({
    traces: ['apply'],
    traced: (_node, event) => {
      const { entry } = event as ApplyEvent;
      if (entry.type === EntryType.Members && formatOf(entry) === QUORUMS_FORMAT) seen();
    },
  }),
};
