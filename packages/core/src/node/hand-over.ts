import {
  concat,
  defer,
  EMPTY,
  filter,
  first,
  ignoreElements,
  map,
  type Observable,
  of,
  takeWhile,
  tap,
  throwError,
  timeout,
  timer,
} from 'rxjs';
import type { Address } from '../actor/address.js';
import { endOfCall } from '../consensus/call-options.js';
import { RefusedError } from '../errors.js';
import { oneLine } from '../text/one-line.js';
import type { HandOver, SaveState, WhyStays } from '../wiring/protocol.js';
import { checkOptions, groupsNamed, type LeadingNode, listOf, rolesThat } from './leading-node.js';
import type { ResolvedGroup } from './parts.js';

/** What `handOver` of a node takes. */
export interface HandOverOptions {
  /** The node that is to lead from then on; unless given, in each group one that has executed as much as any other. */
  readonly to?: string;
  /** The names of groups; unless given, all that this node leads. */
  readonly groups?: readonly string[];
  /** ms within which the others must lead; by default 5,000. */
  readonly deadline?: number;
}

const NAMES: readonly string[] = ['to', 'groups', 'deadline'] satisfies readonly (keyof HandOverOptions)[];

/** ms between two looks at who leads. */
const LOOK_EVERY = 5;
/** ms in which a message to the next leader has left. */
const LEAVES = 5;
/** ms that are left for the election, of those within which the others must lead. */
const ELECTED_WITHIN = 1000;
/** ms within which a node that stops finds out who could lead. */
const FOUND_WITHIN = 200;
/** The most reasons that are told why it goes on leading. */
const MOST_REASONS = 3;
/** A stopping node gives up on its final snapshots after this long without progress, as on a disk that hangs. */
const SAVE_STALL_TIMEOUT_MS = 30_000;

/** Leaves the lead to other nodes, and completes once they have it. Emits the groups, each with the node that leads it now. */
export const handOver$ = (node: LeadingNode, options: HandOverOptions): Observable<ReadonlyMap<string, string>> =>
  defer(() => {
    checkOptions(options, NAMES);
    const { to, groups: names } = options;
    const deadline = endOfCall(0, options.deadline);
    const { self } = node.identity;
    const named = groupsNamed(node, names);
    if (to === self) throw new RefusedError('NO_SUCCESSOR', `node ${self} cannot leave the lead to itself; ask the node that leads`);
    const led = ledBy(node, named);
    if (led.length === 0) return of(new Map<string, string>());
    const within = Math.max(deadline / 2, deadline - ELECTED_WITHIN);
    const asked: HandOver = { kind: 'handOver', to, within, otherwise: 'stay' };
    ask(node, led, asked);
    return timer(LOOK_EVERY, LOOK_EVERY, node.scheduler).pipe(
      // Until then it goes on leading, so that the next leader can catch up.
      filter(() => !led.some((each) => awaitsSuccessor(node, each, asked))),
      map((_, looks) => {
        const leaders = new Map(led.map((each) => [each.group.name, node.leaderOf(each)]));
        const kept = led.filter(({ group }) => leaders.get(group.name) === self);
        // Where it found somebody, it has stepped down by now.
        if (looks === 0 && kept.length > 0) throw noSuccessor(node, kept, asked);
        return leaders;
      }),
      filter((leaders) => [...leaders.values()].every((leader) => leader !== undefined && leader !== self)),
      first(),
      tap((leaders) => {
        const [group, leader] = [...leaders].find(([, leader]) => to !== undefined && leader !== to) ?? [];
        if (group !== undefined)
          throw new RefusedError('ANOTHER_LEADS', `node ${leader} leads group ${group} now, and not ${to}: ask it, too`);
      }),
      map((leaders) => leaders as ReadonlyMap<string, string>),
      timeout({
        first: deadline,
        scheduler: node.scheduler,
        with: () =>
          throwError(
            () =>
              new RefusedError(
                'UNAVAILABLE',
                `${oneLine(to ?? 'another node')} does not lead ${listOf(led.map(({ group }) => group.name))} after ${deadline} ms; somebody will, as soon as a majority answers`,
              ),
          ),
      }),
    );
  });

/**
 * Leaves the lead to others, without waiting for them, and then writes a snapshot of every group: this node is about to stop. Completes when
 * the snapshots are durable, or make no progress.
 */
export const leave$ = (node: LeadingNode): Observable<never> => concat(sayFarewell$(node), save$(node));

const sayFarewell$ = (node: LeadingNode): Observable<never> =>
  defer(() => {
    const led = ledBy(node, node.groups);
    if (led.length === 0) return EMPTY;
    const asked: HandOver = { kind: 'handOver', to: undefined, within: FOUND_WITHIN, otherwise: 'leave' };
    ask(node, led, asked);
    return concat(
      timer(LOOK_EVERY, LOOK_EVERY, node.scheduler).pipe(
        takeWhile((looks) => looks < (2 * FOUND_WITHIN) / LOOK_EVERY && led.some((each) => awaitsSuccessor(node, each, asked))),
      ),
      timer(LEAVES, node.scheduler),
    ).pipe(ignoreElements());
  });

const save$ = (node: LeadingNode): Observable<never> =>
  defer(() => {
    const { system, scheduler } = node;
    const saving = node.groups.flatMap((group) => rolesThat(node, group, ({ savesState }) => savesState));
    const message: SaveState = { kind: 'saveState' };
    // Not `deliver`, which drops the message if the queue is full.
    for (const role of saving) system.take({ from: role, to: role, message });
    let last = { progress: 0, poll: 0 };
    return timer(0, LOOK_EVERY, scheduler).pipe(
      takeWhile((poll) => {
        const gauges = saving.map((role) => system.gauges(role));
        const progress = gauges.reduce((sum, { saving, saveProgress = 0 }) => sum + Number(saveProgress) + (saving ? 0 : 1), 0);
        if (progress !== last.progress) last = { progress, poll };
        // Counted in polls, so that time in which the process did not run is no stall.
        return gauges.some(({ saving }) => saving === true) && poll - last.poll < SAVE_STALL_TIMEOUT_MS / LOOK_EVERY;
      }),
      ignoreElements(),
    );
  });

const ledBy = (node: LeadingNode, groups: readonly ResolvedGroup[]): readonly ResolvedGroup[] =>
  groups.filter((each) => rolesThatLead(node, each).length > 0 && node.leaderOf(each) === node.identity.self);

const whyStays = (node: LeadingNode, group: ResolvedGroup, asked: HandOver): readonly (string | undefined)[] =>
  rolesThatLead(node, group).map((role) => {
    const tells = node.system.gauges(role).whyStays as WhyStays | undefined;
    // Roles of other protocols need not tell: those leave the lead at once, if they do.
    return tells === undefined ? 'no other node that may lead answers it' : tells(asked);
  });

/** Whether this node leads the group until another could. */
const awaitsSuccessor = (node: LeadingNode, group: ResolvedGroup, asked: HandOver): boolean =>
  node.leaderOf(group) === node.identity.self && whyStays(node, group, asked).includes(undefined);

const ask = (node: LeadingNode, led: readonly ResolvedGroup[], message: HandOver): void => {
  for (const each of led) for (const role of rolesThatLead(node, each)) node.system.deliver({ from: role, to: role, message });
};

const rolesThatLead = (node: LeadingNode, group: ResolvedGroup): readonly Address[] => rolesThat(node, group, ({ handsOver }) => handsOver);

/** `kept`: the groups that this node goes on leading. */
const noSuccessor = (node: LeadingNode, kept: readonly ResolvedGroup[], asked: HandOver): RefusedError => {
  const why = new Set(kept.flatMap((each) => whyStays(node, each, asked)));
  return new RefusedError(
    'NO_SUCCESSOR',
    `node ${node.identity.self} goes on leading ${listOf(kept.map(({ group }) => group.name))}: ${[...why].slice(0, MOST_REASONS).join('; ')}`,
  );
};
