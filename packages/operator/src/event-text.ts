import type { NodeEvent } from '@synod/core';
import { oneLine } from '@synod/core/text';
import { spanText, withCommands } from './command/format.js';

/**
 * Formats an event of node `self` as the rest of a sentence that starts with its name: `node a follows b`. Events that do not come from
 * Synod are printed as they are. The result is always one line, even if callers put line breaks into a reason.
 */
export const eventText = (event: NodeEvent, self?: string): string => oneLine(textOfEvent(event, self));

const textOfEvent = (event: NodeEvent, self?: string): string => {
  switch (event.event) {
    case 'started':
    case 'stopped':
      return event.event;
    case 'leading':
      return `leads (ballot ${event.ballot})`;
    case 'following':
      return `follows ${event.leader} (ballot ${event.ballot})`;
    case 'stepped down':
      return `leads no longer: ${whyNoLonger(String(event.reason))}`;
    case 'members changed':
      if (event.leaves === true) return `leaves, and must stay on until that is done; the members will be ${textOf(event.members)}`;
      return `${isStranger(event.members, self) ? 'is no member; the members are' : 'has these members now:'} ${textOf(event.members)}${event.settled && textOf(event.left) !== '' ? `; ${textOf(event.left)} may be turned off` : ''}`;
    case 'change waits':
      return `waits with the change of members: ${event.reason}`;
    case 'generation refused':
      return `may not vote: ${withCommands(String(event.reason))}`;
    case 'served through another':
      return `serves through ${event.node}: ${event.reason}`;
    case 'leader answers':
      return `is answered by leader ${event.leader} again`;
    case 'unavailable':
      return `has served nobody for ${event.seconds} s: ${event.reason}`;
    case 'available':
      return `serves now, after ${event.seconds} s in which it could not`;
    case 'clock off':
      return clockText(event);
    case 'disks full':
    case 'log time ahead':
    case 'log time behind':
      return `warns: ${withCommands(String(event.reason))}`;
    case 'clock right again':
      return `finds the clock of ${event.node} right again`;
    case 'certificate right again':
      return `has a new certificate ${event.certificate}`;
    case 'disks have room':
      return 'takes new commands again: the disks have room';
    case 'clocks believed':
      return `was told that the clocks are right: log time went forward by ${spanText(Number(event.by))}`;
    case 'log time right again':
      return 'finds log time right again';
    case 'session evicted':
      return 'lost its session to others that were busier; its next command opens another';
    case 'failed':
      return `failed: ${event.reason}`;
    case 'snapshot transfer':
      return `is far behind, and fetches a snapshot from ${event.from}`;
    case 'snapshot installed':
      return `took over the snapshot of ${event.from}`;
    case 'waiting':
    case 'certificates refused':
    case 'certificate runs out':
      return String(event.reason).replace(`node ${self} `, '');
    case 'transport':
      return transportText(event);
    default:
      return `${event.event}${detailsOf(event)}`;
  }
};

const clockText = ({ node, by, reason }: NodeEvent): string =>
  typeof by === 'number'
    ? `warns: the clock of ${node} is ${spanText(Math.abs(by))} ${by > 0 ? 'ahead of' : 'behind'} those of the others; set it`
    : `warns: ${reason}`;

const whyNoLonger = (reason: string): string => {
  const [, other] = /^preempted by (?:\d+:)?\d+\.(.+)$/.exec(reason) ?? [];
  return other === undefined ? reason : `${other} took over`;
};

const isStranger = (members: unknown, self: string | undefined): boolean =>
  self !== undefined && !(members as readonly string[]).includes(self);

const textOf = (nodes: unknown): string => (nodes as readonly string[]).join(', ');

const transportText = (event: NodeEvent): string => {
  switch (event.status) {
    case 'listening':
      return `listens to the others at ${event.at}`;
    case 'unreachable':
      return `cannot reach ${event.at}: ${event.reason}`;
    case 'connected':
      return `is connected to ${event.node}`;
    case 'disconnected':
      return event.reason === undefined ? `lost the connection to ${event.node}` : `has no connection to ${event.node}: ${event.reason}`;
    case 'slow':
      return `waits for ${event.at}: ${event.reason}`;
    case 'dropped':
      return event.seconds === undefined
        ? `cannot send to ${event.node}: ${event.reason}`
        : `could not send to ${event.node} ${event.count} times in ${event.seconds} s: ${event.reason}`;
    case 'refused':
      return event.seconds === undefined
        ? `refused ${event.reason}`
        : `refused ${event.count} times in ${event.seconds} s: ${event.reason}`;
    default:
      return `transport${detailsOf(event)}`;
  }
};

const detailsOf = ({ event: _, group: __, role: ___, ...details }: NodeEvent): string =>
  Object.entries(details)
    .map(([key, value]) => `${key === 'reason' ? '' : `${key} `}${typeof value === 'string' ? value : JSON.stringify(value)}`)
    .map((detail, i) => `${i === 0 ? ': ' : ', '}${detail}`)
    .join('');
