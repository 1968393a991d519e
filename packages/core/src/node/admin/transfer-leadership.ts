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
import type { Address } from '../../actor/address.js';
import { callDeadline } from '../../consensus/call-options.js';
import { RefusedError } from '../../errors.js';
import { oneLine } from '../../text/one-line.js';
import type { SaveState, TransferBlockedReason, TransferLeadership } from '../../wiring/protocol.js';
import type { ResolvedGroup } from '../startup/parts.js';
import { type AdminContext, checkOptions, formatGroupNames, groupsNamed, matchingRoles } from './admin-context.js';
import type { TransferLeadershipOptions } from './options.js';

const OPTION_NAMES: readonly string[] = ['to', 'groups', 'deadline'] satisfies readonly (keyof TransferLeadershipOptions)[];

/** Interval in ms at which the groups' leaders are polled. */
const LEADER_POLL_INTERVAL_MS = 5;
/** Time in ms allowed for the message to the next leader to be sent. */
const SEND_GRACE_MS = 5;
/** Time in ms of the deadline that is reserved for the election. */
const ELECTION_RESERVE_MS = 1000;
/** Max time in ms for a stopping node to find a successor. */
const FIND_SUCCESSOR_TIMEOUT_MS = 200;
/** Max number of reasons listed in a `NO_SUCCESSOR` error. */
const MAX_LISTED_REASONS = 3;
/** Time in ms without progress, as on a hung disk, after which a stopping node abandons its final snapshots. */
const SAVE_STALL_TIMEOUT_MS = 30_000;

/**
 * Leadership transfer: hands the groups over to other nodes, and completes once these lead. Emits a map from each group to its new leader.
 */
export const transferLeadership$ = (node: AdminContext, options: TransferLeadershipOptions): Observable<ReadonlyMap<string, string>> =>
  defer(() => {
    checkOptions(options, OPTION_NAMES);
    const { to, groups: names } = options;
    const deadline = callDeadline(0, options.deadline);
    const { self } = node.identity;
    const named = groupsNamed(node, names);
    if (to === self) throw new RefusedError('NO_SUCCESSOR', `node ${self} cannot transfer leadership to itself. Call this on the leader`);
    const led = ledBy(node, named);
    if (led.length === 0) return of(new Map<string, string>());
    const within = Math.max(deadline / 2, deadline - ELECTION_RESERVE_MS);
    const asked: TransferLeadership = { kind: 'handOver', to, within, otherwise: 'stay' };
    ask(node, led, asked);
    return timer(LEADER_POLL_INTERVAL_MS, LEADER_POLL_INTERVAL_MS, node.scheduler).pipe(
      // This node keeps leading while it waits for a successor, so that the successor can catch up.
      filter(() => !led.some((each) => awaitsSuccessor(node, each, asked))),
      map((_, looks) => {
        const leaders = new Map(led.map((each) => [each.group.name, node.leaderOf(each)]));
        const kept = led.filter(({ group }) => leaders.get(group.name) === self);
        // In every group that found a successor, this node has stepped down by now.
        if (looks === 0 && kept.length > 0) throw noSuccessor(node, kept, asked);
        return leaders;
      }),
      filter((leaders) => [...leaders.values()].every((leader) => leader !== undefined && leader !== self)),
      first(),
      tap((leaders) => {
        const [group, leader] = [...leaders].find(([, leader]) => to !== undefined && leader !== to) ?? [];
        if (group !== undefined)
          throw new RefusedError(
            'ANOTHER_LEADS',
            `node ${leader} leads group ${group} now, instead of ${to}. Repeat the call on that node`,
          );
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
                `${oneLine(to ?? 'another node')} does not lead ${formatGroupNames(led.map(({ group }) => group.name))} after ${deadline} ms. A leader will be elected as soon as a majority answers`,
              ),
          ),
      }),
    );
  });

/**
 * Prepares a graceful stop: transfers leadership without waiting for the new leaders, and then writes a snapshot of every group. Completes
 * when the snapshots are durable, or stop making progress.
 */
export const prepareStop$ = (node: AdminContext): Observable<never> => concat(sayFarewell$(node), save$(node));

const sayFarewell$ = (node: AdminContext): Observable<never> =>
  defer(() => {
    const led = ledBy(node, node.groups);
    if (led.length === 0) return EMPTY;
    const asked: TransferLeadership = { kind: 'handOver', to: undefined, within: FIND_SUCCESSOR_TIMEOUT_MS, otherwise: 'leave' };
    ask(node, led, asked);
    return concat(
      timer(LEADER_POLL_INTERVAL_MS, LEADER_POLL_INTERVAL_MS, node.scheduler).pipe(
        takeWhile(
          (looks) =>
            looks < (2 * FIND_SUCCESSOR_TIMEOUT_MS) / LEADER_POLL_INTERVAL_MS && led.some((each) => awaitsSuccessor(node, each, asked)),
        ),
      ),
      timer(SEND_GRACE_MS, node.scheduler),
    ).pipe(ignoreElements());
  });

const save$ = (node: AdminContext): Observable<never> =>
  defer(() => {
    const { system, scheduler } = node;
    const saving = node.groups.flatMap((group) => matchingRoles(node, group, ({ savesState }) => savesState));
    const message: SaveState = { kind: 'saveState' };
    // Use `take` because `deliver` drops the message if the queue is full.
    for (const role of saving) system.take({ from: role, to: role, message });
    let last = { progress: 0, poll: 0 };
    return timer(0, LEADER_POLL_INTERVAL_MS, scheduler).pipe(
      takeWhile((poll) => {
        const gauges = saving.map((role) => system.gauges(role));
        const progress = gauges.reduce((sum, { saving, saveProgress = 0 }) => sum + Number(saveProgress) + (saving ? 0 : 1), 0);
        if (progress !== last.progress) last = { progress, poll };
        // Count polls instead of time, so that a pause of the process is not mistaken for a stall.
        return gauges.some(({ saving }) => saving === true) && poll - last.poll < SAVE_STALL_TIMEOUT_MS / LEADER_POLL_INTERVAL_MS;
      }),
      ignoreElements(),
    );
  });

const ledBy = (node: AdminContext, groups: readonly ResolvedGroup[]): readonly ResolvedGroup[] =>
  groups.filter((each) => rolesThatLead(node, each).length > 0 && node.leaderOf(each) === node.identity.self);

const whyStays = (node: AdminContext, group: ResolvedGroup, asked: TransferLeadership): readonly (string | undefined)[] =>
  rolesThatLead(node, group).map((role) => {
    const tells = node.system.gauges(role).whyStays as TransferBlockedReason | undefined;
    // Roles of other protocols need not expose this gauge. They step down immediately or not at all.
    return tells === undefined ? 'no other eligible node responds' : tells(asked);
  });

/** True if this node still leads the group only because it is waiting for a successor. */
const awaitsSuccessor = (node: AdminContext, group: ResolvedGroup, asked: TransferLeadership): boolean =>
  node.leaderOf(group) === node.identity.self && whyStays(node, group, asked).includes(undefined);

const ask = (node: AdminContext, led: readonly ResolvedGroup[], message: TransferLeadership): void => {
  for (const each of led) for (const role of rolesThatLead(node, each)) node.system.deliver({ from: role, to: role, message });
};

const rolesThatLead = (node: AdminContext, group: ResolvedGroup): readonly Address[] =>
  matchingRoles(node, group, ({ handsOver }) => handsOver);

/** Returns the `NO_SUCCESSOR` error. `kept` are the groups that this node continues to lead. */
const noSuccessor = (node: AdminContext, kept: readonly ResolvedGroup[], asked: TransferLeadership): RefusedError => {
  const why = new Set(kept.flatMap((each) => whyStays(node, each, asked)));
  return new RefusedError(
    'NO_SUCCESSOR',
    `node ${node.identity.self} remains the leader of ${formatGroupNames(kept.map(({ group }) => group.name))}: ${[...why].slice(0, MAX_LISTED_REASONS).join('; ')}`,
  );
};
