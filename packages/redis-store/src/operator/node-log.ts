import { type BuiltInEvent, type Logger, logger, type Part, service } from '@synod/core';
import { PRINTS_EVENTS } from '@synod/core/internal/text';
import { filter, type Observable, skip, skipWhile, tap } from 'rxjs';
import type { StoreEvent } from './store-event.js';
import { throttleEvents } from './throttle-events.js';

type Level = Exclude<keyof Logger, 'debug'>;

/** Merges a node's log and its events. Until the event `started`, only the log is reported. From then on, an event replaces its log line. */
export class NodeLog {
  #printsEvents = false;
  #isStarting = true;

  constructor(private readonly report: (event: StoreEvent) => void) {}

  get parts(): readonly Part[] {
    const logAt = (level: Level) => (message: string, details?: object) => this.#log(level, message, details);
    const methods = { debug: () => {}, info: logAt('info'), warn: logAt('warn'), error: logAt('error') };
    return [
      logger(Object.defineProperty(methods, PRINTS_EVENTS, { get: () => this.#printsEvents })),
      service((node) => ({ start: async () => this.#watch(node.events$ as Observable<BuiltInEvent>), stop: async () => {} })),
    ];
  }

  /** Call this when `startNode` has settled. Until then, warnings are reported as reasons why the node waits. */
  endStartup(): void {
    this.#isStarting = false;
  }

  #watch(events$: Observable<BuiltInEvent>): void {
    events$
      .pipe(
        skipWhile(({ event }) => event !== 'started'),
        tap(() => (this.#printsEvents = true)),
        skip(1),
        // The caller gets a failure during startup as an error.
        filter(({ event }) => event !== 'failed' || !this.#isStarting),
        throttleEvents(),
      )
      .subscribe((event) => this.report(event as BuiltInEvent));
  }

  #log(level: Level, message: string, details?: { readonly code?: unknown }): void {
    if (details?.code === 'NODE_FAILED') return;
    const reason = message.replace(/^transport-\w+: /, '');
    if (level === 'warn' && this.#isStarting) this.report({ event: 'waiting', reason });
    else if (details?.code === 'CERTIFICATES_NOT_REPLACED') this.report({ event: 'certificates refused', reason });
    else this.report({ event: 'log', level, reason: message, ...(details && { details: withErrorsAsText(details) }) });
  }
}

/** JSON would show an error as `{}`. */
const withErrorsAsText = (details: object): object =>
  Object.fromEntries(Object.entries(details).map(([key, value]) => [key, value instanceof Error ? String(value) : value]));
