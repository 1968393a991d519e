import type { TracedEvent } from '../actor/tracer.js';
import { type Fields, formatValue, type Phrasebook, phrase } from './phrases.js';

/** A transcript line before layout. If `right` is not empty, an arrow joins `left` and `right`. */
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

/** Converts a trace event into a human-readable transcript line. */
export const formatEvent = (event: TracedEvent, phrasebook: Phrasebook): TranscriptLine => {
  const { at, node } = event;
  const { from, to } = event as { readonly from?: TracedAddress; readonly to?: TracedAddress };
  const alone = (what: string): TranscriptLine => ({ at, left: node, arrow: '', right: '', what });
  const between = (arrow: string, other: string, what: string): TranscriptLine => ({ at, left: node, arrow, right: other, what });
  const said = (): string => phrase(phrasebook.messages, (event.message as { kind: string }).kind, event.message as Fields);
  switch (event.event) {
    case 'send': {
      const what = event.awaited === undefined ? said() : `▣ ${said()}`;
      return to?.node === node ? alone(`${event.role} → ${to.role}: ${what}`) : between('→', to?.node ?? '', what);
    }
    case 'deliver':
      return from?.node === node ? alone(`${event.role} ← ${from.role}: ${said()}`) : between('←', from?.node ?? '', said());
    case 'drop': {
      const what = event.message === undefined ? `${event.reason}` : `${said()} (${event.reason})`;
      if (to !== undefined && to.node !== node) return between('✗', to.node, what);
      return alone(from === undefined ? `drops a frame: ${what}` : `drops what ${from.node} sent: ${what}`);
    }
    case 'persist':
      return alone(`${event.role} persists ${formatValue(event.record)} at ${event.position}`);
    case 'durable':
      return alone(`▣ durable below ${event.below}`);
    default:
      return event.role === undefined ? tellWorld(event) : alone(`${event.role} ${tellRule(event, phrasebook)}`);
  }
};

const tellRule = ({ at: _at, node: _node, group: _group, role: _role, event, ...fields }: TracedEvent, { events }: Phrasebook): string =>
  phrase(events, event, fields);

/** Formats an event that belongs to no role: something that happens to one node or to the whole cluster. */
const tellWorld = (event: TracedEvent): TranscriptLine => {
  const { at, node } = event;
  const told = (what: string, right = '', arrow = ''): TranscriptLine => ({ at, left: node, arrow, right, what });
  switch (event.event) {
    case 'boot':
      return told(`BOOT (life ${event.life})`);
    case 'crash':
      return told(`CRASH (${event.how})`);
    case 'failure':
      return told(`FAILS: ${event.reason}`);
    case 'pause':
      return told(`PAUSE (${event.ms} ms)`);
    case 'cut':
      return told('CUT', `${event.to}`, '┤');
    case 'mend':
      return told('MENDED', `${event.to}`, '→');
    case 'worsen':
      return told('WORSE', `${event.to}`, '≈');
    case 'ease':
      return told('AS BEFORE', `${event.to}`, '→');
    case 'narrow':
      return told(carried(event), `${event.to}`, event.frames === Number.POSITIVE_INFINITY ? '→' : '┤');
    case 'clock rate':
      // The rate is in thousandths.
      return told(`CLOCK runs at ${Number(event.rate) / 10} % of its speed`);
    case 'step':
      return told(`STEP${event.number === undefined ? '' : ` ${event.number}`}: ${event.does}`);
    case 'fault begun':
      return told(`FAULT ${event.fault} begins`);
    case 'fault ended':
      return told(`FAULT ${event.fault} is over`);
    case 'invoke':
      return told(`${event.id} asks: ${request(event)}`);
    case 'answer':
      return told(`${event.id} is told: ${answer(event)}`);
    default: {
      const { at: _at, node: _node, event: name, ...fields } = event;
      return told(phrase(undefined, name, fields));
    }
  }
};

/** Describes which frames a link delivers from this point on, out of all frames or of the frames that contain a given message. */
const carried = ({ frames, beyond, kind, about: role }: Fields): string => {
  const which = `frames${kind === undefined ? '' : ` with "${kind}"`}${role === undefined ? '' : ` from or to a ${role}`}`;
  if (frames === Number.POSITIVE_INFINITY) return `ALL ${which} arrive`;
  return frames === 0 ? `NO ${which} arrive: they are ${beyond}` : `ONLY ${frames} ${which} arrive: the others are ${beyond}`;
};

const request = ({ op, arg }: Fields): string => (arg === undefined ? formatValue(op) : `${formatValue(op)} ${formatValue(arg)}`);

const answer = ({ outcome, result, reason }: Fields): string => {
  if (result !== undefined) return `${outcome}, ${formatValue(result)}`;
  return reason === undefined ? `${outcome}` : `${outcome}, ${reason}`;
};
