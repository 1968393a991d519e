import { bytesText, counted } from '../text/format.js';
import { actorReportsOf, type NodeActors } from '../view/actor-status.js';
import { clientsRefusedBy } from '../view/cluster-view.js';
import type { Check, Finding } from './finding.js';

const NEARLY_FULL_FRACTION = 0.8;
/** Usage at a limit stays just below it, because the call that would exceed it is refused. */
const FULL_FRACTION = 0.99;
/** The room that the actor store needs for a new idempotency key. */
const NEW_KEY_BYTES = 300;

/** A limit of the durable actors at which calls are refused. */
interface ActorBudget {
  readonly option: 'maxIdempotencyBytes' | 'maxStoredBytes' | 'maxInboxMessages';
  readonly codes: readonly [nearlyFull: string, full: string];
  readonly subject: string;
  readonly refusal: string;
  readonly advice: string;
  /** Returns undefined if there is nothing to report. */
  usedBy(report: NodeActors): number | undefined;
  format(limit: number): string;
}

const ACTOR_BUDGETS: readonly ActorBudget[] = [
  {
    option: 'maxIdempotencyBytes',
    codes: ['IDEMPOTENCY_KEYS_NEARLY_FULL', 'IDEMPOTENCY_KEYS_FULL'],
    subject: 'idempotency keys',
    refusal: 'calls with a new key fail with IDEMPOTENCY_KEYS_FULL',
    advice:
      'Raise maxIdempotencyBytes on every member, within its memory budget. Smaller results or a shorter idempotencyRetention help only once the stored keys have expired.',
    usedBy: ({ idempotencyBytes }) => (idempotencyBytes ? idempotencyBytes + NEW_KEY_BYTES : undefined),
    format: bytesText,
  },
  {
    option: 'maxStoredBytes',
    codes: ['ACTOR_STORE_NEARLY_FULL', 'ACTOR_STORE_FULL'],
    subject: 'actors',
    refusal: 'calls that add data fail with STORE_FULL',
    advice: 'Delete actors, trim histories, or raise maxStoredBytes on every member.',
    // `actorProblems` reports the messages that wait for room.
    usedBy: ({ bytes, waitingForRoom }) => (waitingForRoom ? undefined : bytes),
    format: bytesText,
  },
  {
    option: 'maxInboxMessages',
    codes: ['INBOX_NEARLY_FULL', 'INBOX_FULL'],
    subject: 'messages in the fullest inbox',
    refusal: 'calls that send to that actor fail with INBOX_FULL',
    advice:
      'Run "synod actors" to see the oldest. Fix failing or slow methods, spread the work over more actors, or raise maxInboxMessages.',
    usedBy: ({ largestInbox }) => largestInbox,
    format: (limit) => counted(limit, 'message'),
  },
];

const percentText = (fraction: number): string => `${Math.floor(100 * fraction)}%`;

/** Reports the budgets of durable actors that are nearly full, or full. Nodes may differ in their limits, and the smallest refuses first. */
export const actorBudgets: Check = ({ groups }) =>
  groups.flatMap((group) => {
    const reports = actorReportsOf(group);
    return ACTOR_BUDGETS.flatMap(({ option, codes, subject, refusal, advice, usedBy, format }): Finding | [] => {
      const reporting = reports.filter((report) => report[option] !== undefined);
      const limit = Math.min(...reporting.map((report) => report[option] as number));
      const fraction = ((reporting[0] && usedBy(reporting[0])) ?? 0) / limit;
      if (fraction < NEARLY_FULL_FRACTION) return [];
      const isFull = fraction >= FULL_FRACTION;
      const usage = `The ${subject} of group ${group.name} use ${percentText(fraction)} of ${option} (${format(limit)})`;
      return {
        code: codes[isFull ? 1 : 0],
        weight: isFull ? 'work fails' : 'may soon',
        text: isFull ? `${usage}, so ${refusal}.` : `${usage}. At that limit, ${refusal}.`,
        advice,
        short: '',
        nodes: [],
        groups: [group.name],
      };
    });
  });

/** Reports nodes whose memory is nearly full. The verdict reports those whose memory is full, except witnesses. */
export const nearlyFullMemory: Check = (view) =>
  view.nodes.flatMap(({ name, status }): Finding | [] => {
    // Another node's status may be the newer one.
    if (view.groups.some((group) => clientsRefusedBy(group).includes(name))) return [];
    const { isFull, usedBytes = 0, limitBytes = Number.POSITIVE_INFINITY } = status?.memory ?? {};
    const groups = Object.values(status?.groups ?? {});
    const isWitness =
      groups.some(({ truncatedBelow }) => truncatedBelow !== undefined) && groups.every(({ applied }) => applied === undefined);
    if ((isFull && !isWitness) || usedBytes < NEARLY_FULL_FRACTION * limitBytes) return [];
    const [effect, remedy] = isWitness
      ? ['A witness holds only the log. At that limit, writes may stop while a replica is down', 'Start the replicas that are down']
      : ['At that limit, commands that add data are refused', 'Delete data'];
    return {
      code: 'MEMORY_NEARLY_FULL',
      weight: 'may soon',
      text: `Node ${name} used ${percentText(usedBytes / limitBytes)} of its memory budget (${bytesText(limitBytes)}) at its last full garbage collection. ${effect}.`,
      advice: `${remedy}, or raise the budget: SYNOD_MAXMEMORY, memoryBudget(), or maxmemory in the store.`,
      short: 'memory nearly full',
      nodes: [name],
    };
  });
