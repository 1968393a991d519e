/**
 * The built-in events: their fields, and how each is logged and reported. `NodeEvent` and `Notice` stay open for custom events, so Synod's
 * own code emits through `emitEvent` or the `EventReporter`, and reads an event as a `BuiltInEvent` or an `EventView`.
 */

import type { ReplicaHealthStatus } from './replica-health.js';
import type { TransportStatus } from './transport-status.js';
import type { OutageCause } from './verdict.js';

type NoFields = Record<never, never>;
type Reason = { reason: string };
type Outage = { group: string; cause: OutageCause | undefined; reason: string; seconds: number };

interface EventFields {
  started: NoFields;
  stopped: NoFields;
  failed: Reason;
  unavailable: Outage;
  'read-only': Outage;
  available: { group: string; seconds: number };

  leading: { ballot: string; from: number };
  following: { leader: string; ballot: string };
  'stepped down': { ballot: string; reason: string; preemptedBy?: string };
  'served through another': { node: string; leader: string | undefined; reason: string };
  'leader answers': { leader: string | undefined };

  transport: TransportStatus;
  'frame refused': Reason;
  'message too large': Reason;
  'certificate runs out': { certificate: string; reason: string };
  'certificate right again': { certificate: string };

  'actor failed': { reason: string; restarts: number; delay: number };
  'command threw': Reason;
  'command quarantined': { slot: number; reason: string };
  'skip ended': { slot: number; outcome: 'skipped' | 'executed' | 'not quarantined' | 'unreachable' | 'bad commands'; reason?: string };
  'replica health': ReplicaHealthStatus;
  'repair ended': { outcome: 'repaired' | 'refused' | 'incomplete'; copied: readonly string[]; reason?: string };
  'replay differs': Reason;
  'replicas differ': Reason;
  'migration failed': Reason;
  'session evicted': NoFields;
  'snapshot transfer': { from: string; next: number };
  'snapshot installed': { from: string; next: number };

  'generation refused': { by: string; reason: string };
  waiting: Reason;
  joins: Reason;
  'cannot join yet': Reason;
  'unexpected join': Reason;
  'change waits': Reason;
  'members changed': {
    version: number;
    members: readonly string[];
    left: readonly string[];
    /** True if the change is complete, so that the nodes in `left` may be shut down. */
    settled: boolean;
    /** True if this node is being removed and must keep running until the change completes. */
    leaves: boolean;
    /** The new protocol, if the last change of the quorums was a protocol switch. It is active once the change is `settled`. */
    protocol?: 'multiPaxos' | 'fastPaxos';
    /** The group's `Membership`, which the node passes on to other nodes. */
    membership: object;
  };

  'disks full': { nodes: readonly string[]; reason: string };
  'disks have room': NoFields;
  'disk stalled': Reason;
  'disk recovered': NoFields;

  'clock off': { node: string; by: number; reason: string };
  'clock right again': { node: string };
  'log time ahead': { by: number; reason: string };
  'log time behind': { by: number; reason: string };
  'log time right again': NoFields;
  'clocks believed': { by: number };
}

/** The name of an event that Synod emits. Later releases may add names. */
export type BuiltInEventName = keyof EventFields;

/** An event that Synod emits, with typed fields. `Name` selects the events; by default, the type is the union of all. */
export type BuiltInEvent<Name extends BuiltInEventName = BuiltInEventName> = {
  [Each in Name]: Readonly<{ event: Each; group?: string; role?: string } & EventFields[Each]>;
}[Name];

type FieldOf<Event> = Event extends unknown ? keyof Event : never;
type ValueOf<Event, Field> = Event extends unknown ? Event[Field & keyof Event] : never;

/** The fields of all built-in events, as optional ones, for code that treats many events alike. At run time, it may be a custom event. */
export type EventView = { readonly event: BuiltInEventName } & {
  readonly [Field in FieldOf<BuiltInEvent>]?: NonNullable<ValueOf<BuiltInEvent, Field>>;
};

/** The name of an event, or of one status of the event `transport`. */
export type EventKind = BuiltInEventName | `transport:${TransportStatus['status']}`;

type LogLevel = 'info' | 'warn' | 'error';

/** How an event is logged and reported. A custom event gets the defaults. */
interface EventPolicy {
  /** The level at which every node logs it, through `logEvent`. Default: not logged. */
  readonly level?: LogLevel;
  /** Set if many roles emit it at once. The node then logs it in their place, with this limit. */
  readonly logLimit?: 'once per reason' | 'at intervals';
  /** `runNode` logs it as information. */
  readonly isLoggedByRunNode?: true;
  /** How a log of all events limits it: to periodic summaries, or to its first occurrence. */
  readonly throttle?: 'summarize' | 'once';
  /** It repeats while a problem lasts, so the recent events and the flight recorder omit it. */
  readonly isRepeating?: true;
  /** By default, an event with a `reason` becomes a warning in `GET /status`. False if other fields there have the current state. */
  readonly isWarning?: false;
  /** The events that clear its warning. One that names a node clears only the warning about that node. */
  readonly clearedBy?: readonly EventKind[];
  /** The events of the same group that clear its warning, unless they name the same leader. */
  readonly clearedInGroupBy?: readonly EventKind[];
  /** When `synod why` reports its warning. Default: while it is recent. `never` is for facts that other checks read from the status. */
  readonly why?: 'never' | 'until cleared' | 'while recent and not voting';
}

/** The next leader raises its own warnings about log time. */
const LOG_TIME_SKEW = {
  level: 'warn',
  clearedBy: ['log time right again'],
  clearedInGroupBy: ['stepped down'],
  why: 'until cleared',
} as const;

export const EVENT_POLICIES = {
  started: {},
  stopped: {},
  failed: { level: 'error', why: 'never' },
  unavailable: { level: 'warn', isWarning: false },
  'read-only': { level: 'warn', isWarning: false },
  available: { level: 'warn' },

  leading: { level: 'info' },
  following: { isLoggedByRunNode: true },
  'stepped down': { level: 'info', why: 'never' },
  'served through another': {
    level: 'warn',
    logLimit: 'at intervals',
    clearedBy: ['leader answers'],
    // A node without callers gets no response from the next leader.
    clearedInGroupBy: ['leading', 'following'],
    why: 'until cleared',
  },
  'leader answers': {},

  transport: {},
  'transport:listening': { isLoggedByRunNode: true },
  'transport:connected': { isLoggedByRunNode: true },
  'transport:disconnected': { level: 'warn', isWarning: false },
  'transport:unreachable': { level: 'warn', clearedBy: ['transport:listening'] },
  'transport:slow': { level: 'warn', isRepeating: true, clearedBy: ['transport:listening'] },
  'transport:dropped': { throttle: 'summarize', isRepeating: true },
  'transport:refused': { level: 'warn', throttle: 'summarize', isRepeating: true },
  'frame refused': { level: 'warn' },
  'message too large': { level: 'warn' },
  'certificate runs out': { level: 'warn', why: 'never' },
  'certificate right again': {},

  'actor failed': { level: 'warn' },
  'command threw': { level: 'warn' },
  'command quarantined': { level: 'error', why: 'never' },
  'skip ended': { why: 'never' },
  'replica health': { level: 'warn', why: 'never' },
  'repair ended': {},
  'replay differs': { level: 'warn' },
  'replicas differ': { level: 'error' },
  'migration failed': { level: 'warn' },
  'session evicted': { throttle: 'summarize' },
  'snapshot transfer': { isLoggedByRunNode: true },
  'snapshot installed': { isLoggedByRunNode: true },

  'generation refused': { level: 'error', logLimit: 'once per reason', throttle: 'once', why: 'never' },
  waiting: { level: 'warn', clearedBy: ['started'], why: 'never' },
  joins: { level: 'warn', why: 'while recent and not voting' },
  'cannot join yet': { level: 'warn', why: 'while recent and not voting' },
  'unexpected join': { level: 'warn', logLimit: 'once per reason' },
  'change waits': { why: 'never' },
  'members changed': { isLoggedByRunNode: true },

  'disks full': { clearedBy: ['disks have room'], why: 'never' },
  'disks have room': {},
  'disk stalled': { level: 'warn', clearedBy: ['disk recovered'], why: 'never' },
  'disk recovered': { isLoggedByRunNode: true },

  'clock off': { level: 'warn', clearedBy: ['clock right again'], why: 'until cleared' },
  'clock right again': {},
  'log time ahead': LOG_TIME_SKEW,
  'log time behind': LOG_TIME_SKEW,
  'log time right again': {},
  'clocks believed': {},
} as const satisfies Record<EventKind, EventPolicy>;

/** The events that have a log level. */
export type LoggedEventKind = { [Kind in EventKind]: (typeof EVENT_POLICIES)[Kind] extends { level: LogLevel } ? Kind : never }[EventKind];

type AnyEvent = { readonly event: string; readonly status?: unknown };

export const eventKindOf = ({ event, status }: AnyEvent): EventKind => (event === 'transport' ? `${event}:${status}` : event) as EventKind;

export const eventPolicyOf = (event: AnyEvent): EventPolicy => EVENT_POLICIES[eventKindOf(event)] ?? {};

type UndeclaredField<Event extends BuiltInEvent> = Exclude<FieldOf<Event>, FieldOf<BuiltInEvent<Event['event']>>>;

/** Emits a built-in event from a role. An undeclared field, even in a spread, fails to compile with "Expected 3 arguments". */
export const emitEvent = <Event extends BuiltInEvent>(
  effects: { notify(event: BuiltInEvent): void },
  event: Event,
  ..._: [UndeclaredField<Event>] extends [never] ? [] : [undeclaredField: UndeclaredField<Event>]
): void => effects.notify(event);

type LogLine = [message: string, details?: object];

/** A logger has this property set to true while its program prints `node.events$` to the same log. */
export const PRINTS_EVENTS = Symbol.for('synod.printsEvents');

type EventLogger = Record<LogLevel, (...line: LogLine) => void> & { readonly [PRINTS_EVENTS]?: boolean };

/** Logs a line that repeats an event, at the level of that event, unless the event itself is printed. */
export const logEvent = (logger: EventLogger, kind: LoggedEventKind, ...line: LogLine): void => {
  if (logger[PRINTS_EVENTS] !== true) logger[EVENT_POLICIES[kind].level](...line);
};
