import type { BuiltInEvent, NodeEvent } from '@synod/core';
import { oneLine } from '@synod/core/internal/text';
import { spanText, withCommands } from './format.js';

/**
 * Formats an event of node `self` as the rest of a sentence that starts with its name: `node a follows b`. Events that do not come from
 * Synod are printed as they are. The result is always one line, even if callers put line breaks into a reason.
 */
export const eventText = (event: NodeEvent, self?: string): string => oneLine(textOfEvent(event as BuiltInEvent, self));

const textOfEvent = (event: BuiltInEvent, self?: string): string => {
  switch (event.event) {
    case 'started':
    case 'stopped':
      return event.event;
    case 'leading':
      return `leads (ballot ${event.ballot})`;
    case 'following':
      return `follows ${event.leader} (ballot ${event.ballot})`;
    case 'stepped down':
      return `stepped down: ${stepDownReason(event)}`;
    case 'members changed':
      if (event.leaves === true)
        return `is being removed, and must keep running until that completes; the members will be ${formatNodes(event.members)}`;
      return `${isNonMember(event.members, self) ? 'is not a member; the members are' : 'now has these members:'} ${formatNodes(event.members)}${event.settled && formatNodes(event.left) !== '' ? `; ${formatNodes(event.left)} can be shut down` : ''}${switchText(event)}`;
    case 'change waits':
      return `is waiting to change the members: ${event.reason}`;
    case 'generation refused':
      return `may not vote: ${withCommands(String(event.reason))}`;
    case 'served through another':
      return `serves through ${event.node}: ${event.reason}`;
    case 'leader answers':
      return `gets responses from leader ${event.leader} again`;
    case 'unavailable':
    case 'read-only':
      return `has been ${event.event} for at least ${event.seconds} s: ${event.reason}`;
    case 'available':
      return `is available again, ${event.seconds} s after it noticed the outage`;
    case 'clock off':
      return clockText(event);
    case 'unexpected join':
    case 'disks full':
    case 'disk stalled':
    case 'log time ahead':
    case 'log time behind':
      return `warns: ${withCommands(String(event.reason))}`;
    case 'clock right again':
      return `reports that the clock of ${event.node} is in sync again`;
    case 'certificate right again':
      return `has a new certificate ${event.certificate}`;
    case 'disks have room':
      return 'accepts new commands again: the disks have free space';
    case 'disk recovered':
      return 'completes writes to disk again';
    case 'clocks believed':
      return `resynchronized log time with the clocks: it advanced by ${spanText(Number(event.by))}`;
    case 'log time right again':
      return 'reports that log time is in sync again';
    case 'session evicted':
      return 'had its session evicted by busier clients; its next command opens a new one';
    case 'failed':
      return `failed: ${event.reason}`;
    case 'snapshot transfer':
      return `is far behind, and is fetching a snapshot from ${event.from}`;
    case 'snapshot installed':
      return `installed a snapshot from ${event.from}`;
    case 'waiting':
    case 'certificate runs out':
      return String(event.reason).replace(`node ${self} `, '');
    case 'transport':
      return transportText(event);
    default:
      return `${event.event}${detailsOf(event)}`;
  }
};

const switchText = ({ protocol, settled }: BuiltInEvent<'members changed'>): string =>
  protocol === undefined
    ? ''
    : `; the group ${settled ? 'has switched' : 'is switching'} to ${protocol === 'fastPaxos' ? 'Fast Paxos' : 'Multi-Paxos'}`;

const clockText = ({ node, by, reason }: BuiltInEvent<'clock off'>): string =>
  typeof by === 'number'
    ? `warns: the clock of ${node} is ${spanText(Math.abs(by))} ${by > 0 ? 'ahead of' : 'behind'} the other clocks; correct it`
    : `warns: ${reason}`;

const stepDownReason = ({ reason, preemptedBy }: BuiltInEvent<'stepped down'>): string =>
  preemptedBy === undefined ? String(reason) : `${preemptedBy} has a higher ballot`;

const isNonMember = (members: readonly string[], self: string | undefined): boolean => self !== undefined && !members.includes(self);

const formatNodes = (nodes: readonly string[]): string => nodes.join(', ');

/** `count` and `seconds` are both set in a summary of recurring events. */
const transportText = (event: BuiltInEvent<'transport'> & { readonly count?: number; readonly seconds?: number }): string => {
  switch (event.status) {
    case 'listening':
      return `listens for peers at ${event.at}`;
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

const detailsOf = ({ event: _, group: __, role: ___, ...details }: BuiltInEvent): string =>
  Object.entries(details)
    .map(([key, value]) => `${key === 'reason' ? '' : `${key} `}${typeof value === 'string' ? value : JSON.stringify(value)}`)
    .map((detail, i) => `${i === 0 ? ': ' : ', '}${detail}`)
    .join('');
