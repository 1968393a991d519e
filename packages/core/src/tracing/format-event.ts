import type { TracedEvent } from '../actor/tracer.js';
import { type Fields, formatValue, type Phrasebook, phrase } from './message-templates.js';

/**
 * One line of a human-readable event transcript, before it is laid out in columns. If `right` is not empty, an arrow joins `left` and
 * `right`.
 */
export interface TranscriptLine {
  readonly at: number;
  readonly left: string;
  readonly arrow: string;
  readonly right: string;
  readonly what: string;
}

interface TracedAddress {
  readonly node: string;
  readonly role?: string;
}

export const formatEvent = (event: TracedEvent, phrasebook: Phrasebook): TranscriptLine => {
  const { at, node } = event;
  const { from, to } = event as { readonly from?: TracedAddress; readonly to?: TracedAddress };
  const localLine = (what: string): TranscriptLine => ({ at, left: node, arrow: '', right: '', what });
  const linkLine = (arrow: string, other: string, what: string): TranscriptLine => ({ at, left: node, arrow, right: other, what });
  const describeMessage = (): string => phrase(phrasebook.messages, (event.message as { kind: string }).kind, event.message as Fields);
  switch (event.event) {
    case 'send': {
      const what = event.awaited === undefined ? describeMessage() : `▣ ${describeMessage()}`;
      return to?.node === node ? localLine(`${event.role} → ${to.role}: ${what}`) : linkLine('→', to?.node ?? '', what);
    }
    case 'deliver':
      return from?.node === node
        ? localLine(`${event.role} ← ${from.role}: ${describeMessage()}`)
        : linkLine('←', from?.node ?? '', describeMessage());
    case 'drop': {
      const what = event.message === undefined ? `${event.reason}` : `${describeMessage()} (${event.reason})`;
      if (to !== undefined && to.node !== node) return linkLine('✗', to.node, what);
      return localLine(from === undefined ? `drops a frame: ${what}` : `drops what ${from.node} sent: ${what}`);
    }
    case 'persist':
      return localLine(`${event.role} persists ${formatValue(event.record)} at ${event.position}`);
    case 'durable':
      return localLine(`▣ durable below ${event.below}`);
    default:
      return event.role === undefined ? formatWorldEvent(event) : localLine(`${event.role} ${formatRoleEvent(event, phrasebook)}`);
  }
};

const formatRoleEvent = (
  { at: _at, node: _node, group: _group, role: _role, event, ...fields }: TracedEvent,
  { events }: Phrasebook,
): string => phrase(events, event, fields);

/** Formats an event that belongs to no role: something that happens to one node or to the whole cluster. */
const formatWorldEvent = (event: TracedEvent): TranscriptLine => {
  const { at, node } = event;
  const line = (what: string, right = '', arrow = ''): TranscriptLine => ({ at, left: node, arrow, right, what });
  switch (event.event) {
    case 'boot':
      return line(`BOOT (incarnation ${event.life})`);
    case 'crash':
      return line(`CRASH (${event.how})`);
    case 'failure':
      return line(`FAILS: ${event.reason}`);
    case 'pause':
      return line(`PAUSE (${event.ms} ms)`);
    case 'cut':
      return line('CUT', `${event.to}`, '┤');
    case 'mend':
      return line('RECONNECTED', `${event.to}`, '→');
    case 'worsen':
      return line('DEGRADED', `${event.to}`, '≈');
    case 'ease':
      return line('RESTORED', `${event.to}`, '→');
    case 'narrow':
      return line(describeFrameLimit(event), `${event.to}`, event.frames === Number.POSITIVE_INFINITY ? '→' : '┤');
    case 'clock rate':
      // The clock rate is given per mille; show it as a percentage.
      return line(`CLOCK runs at ${Number(event.rate) / 10} % of its speed`);
    case 'step':
      return line(`STEP${event.number === undefined ? '' : ` ${event.number}`}: ${event.does}`);
    case 'fault begun':
      return line(`FAULT ${event.fault} begins`);
    case 'fault ended':
      return line(`FAULT ${event.fault} is over`);
    case 'invoke':
      return line(`${event.id} asks: ${request(event)}`);
    case 'answer':
      return line(`${event.id} receives: ${answer(event)}`);
    default: {
      const { at: _at, node: _node, event: name, ...fields } = event;
      return line(phrase(undefined, name, fields));
    }
  }
};

/**
 * Formats the transcript line for a simulated link's new frame limit: whether all, none or only a given number of its frames arrive from
 * now on. The limit may apply only to frames that contain a given message.
 */
const describeFrameLimit = ({ frames, beyond, kind, about: role }: Fields): string => {
  const which = `frames${kind === undefined ? '' : ` with "${kind}"`}${role === undefined ? '' : ` from or to a ${role}`}`;
  if (frames === Number.POSITIVE_INFINITY) return `ALL ${which} arrive`;
  return frames === 0 ? `NO ${which} arrive: they are ${beyond}` : `ONLY ${frames} ${which} arrive: the others are ${beyond}`;
};

const request = ({ op, arg }: Fields): string => (arg === undefined ? formatValue(op) : `${formatValue(op)} ${formatValue(arg)}`);

const answer = ({ outcome, result, reason }: Fields): string => {
  if (result !== undefined) return `${outcome}, ${formatValue(result)}`;
  return reason === undefined ? `${outcome}` : `${outcome}, ${reason}`;
};
