import { RefusedError, watch$ } from '@synod/core';
import type { SeededRandom } from '@synod/core/simulation';
import { finalize, type Observable, takeUntil } from 'rxjs';
import type { DeployedCluster } from './deployed-cluster.js';
import { DIFFERING_COMMANDS, type Receipt, type View } from './program.js';
import type { ShownStates } from './shown-states.js';

const CALL_OPTIONS = { deadline: 4000 };
/** The time in ms after which a caller tries again, if its node is down or its watch or feed has ended. */
const RETRY_MS = 200;

/** The number of recent calls that may be repeated with their idempotency keys. */
const REPEATED_CALLS = 4;

interface Call {
  readonly name: string;
  readonly id: string;
  /** The greatest length that was shown before its first attempt. */
  readonly minLength: number;
}

/** Writes, reads, watches and follows the feed on each node, and passes every answer to the invariant. */
export class Callers {
  /** `idle` callers make no calls, and `closing` ones use only the command that is the same everywhere. */
  mode: 'busy' | 'idle' | 'closing' = 'busy';
  /** The number of answers, by kind or by error code. */
  readonly counts: Record<string, number> = {};
  /** The nodes that have acknowledged a write in the mode `closing`, and then returned their whole journal. */
  readonly closed = new Set<string>();
  readonly #random: SeededRandom;
  #calls = 0;
  #recentCalls: readonly Call[] = [];

  constructor(
    private readonly cluster: DeployedCluster,
    readonly shown: ShownStates,
  ) {
    this.#random = cluster.world.random.split('callers');
  }

  start(node: string): void {
    const think = (): number => (this.mode === 'closing' ? RETRY_MS : this.#random.between(1, this.cluster.scenario.thinkMs));
    const isCalling = (): boolean => this.mode !== 'idle' && !this.closed.has(node);
    this.#repeat(node, think, (next) => (isCalling() ? this.#write(node, next) : next()));
    this.#repeat(node, think, (next) => (this.mode === 'busy' ? this.#read(node, next) : next()));
    // A member with a watch or a feed asks for more reports, which could hide a fault of the other paths.
    if (!this.cluster.isClient(node) && this.#random.chance(700)) return;
    for (const follow of [this.#watch, this.#followFeed])
      this.#repeat(
        node,
        () => RETRY_MS,
        (next) => follow.call(this, node, next),
      );
  }

  #nextCall(node: string): Call {
    const { share, hasKeys, hasLargeWrites } = this.cluster.scenario;
    const random = this.#random;
    const isClosing = this.mode === 'closing';
    if (hasKeys && !isClosing && this.#recentCalls.length > 0 && random.chance(400)) return random.pick(this.#recentCalls);
    const small = !isClosing && random.chance(share) ? random.pick(DIFFERING_COMMANDS) : 'append';
    const name = hasLargeWrites && random.chance(250) ? 'fill' : small;
    const call = { name, id: `${this.cluster.isRestored ? 'restored-' : ''}${node}${++this.#calls}`, minLength: this.shown.length };
    this.#recentCalls = [...this.#recentCalls, call].slice(-REPEATED_CALLS);
    return call;
  }

  #write(node: string, next: () => void): void {
    const isClosing = this.mode === 'closing';
    const { hasKeys } = this.cluster.scenario;
    const { name, id, minLength } = this.#nextCall(node);
    const onReply = (receipt: unknown, source: string): void => {
      this.shown.show(source, receipt as Receipt, minLength);
      if (hasKeys) this.shown.showOutcome(source, id, JSON.stringify(receipt));
      if (isClosing) this.#readAll(node);
    };
    const onError = (error: unknown, source: string): void => {
      if (!(error instanceof RefusedError)) return;
      // Only an error of the command is final for its key. After another refusal, a repetition may take effect.
      if (hasKeys && !error.message.includes(`${id} is not allowed`)) return;
      if (hasKeys) this.shown.showOutcome(source, id, 'an error');
      this.shown.showAbsent(source, id);
    };
    const reply$ = this.cluster.logOn(node).submit$([name, id], { ...CALL_OPTIONS, ...(hasKeys && { idempotencyKey: id }) });
    this.#subscribe(node, 'reply', reply$, onReply, next, onError);
  }

  #read(node: string, next: () => void): void {
    const minLength = this.shown.length;
    const view$ = this.cluster.logOn(node).query$(['view'], CALL_OPTIONS);
    this.#subscribe(node, 'read', view$, (view, source) => this.shown.show(source, view as View, minLength), next);
  }

  #readAll(node: string): void {
    const minLength = this.shown.length;
    this.#subscribe(node, 'read', this.cluster.logOn(node).query$(['entries'], CALL_OPTIONS), (entries, source) => {
      this.shown.showAll(source, entries as string[], minLength);
      this.closed.add(node);
    });
  }

  #watch(node: string, next: () => void): void {
    const minLength = this.shown.length;
    const view$ = watch$(this.cluster.logOn(node), ['view']);
    this.#subscribe(node, 'watch', view$, (view, source) => this.shown.show(source, view as View, minLength), next);
  }

  #followFeed(node: string, next: () => void): void {
    const changes$ = this.cluster.logOn(node).changes$({ begin: this.#random.pick(['first', 'state', 'now'] as const), states: true });
    this.#subscribe(
      node,
      'feed',
      changes$,
      ({ state, result }, source) => this.shown.show(source, (state?.query(['view']) ?? result) as Receipt),
      next,
    );
  }

  /** Runs `act` after each delay while the node is running. `act` calls `next` when it has ended. */
  #repeat(node: string, delayMs: () => number, act: (next: () => void) => void): void {
    const { world } = this.cluster;
    const host = world.host(node);
    const next = (): void => void world.scheduler.schedule(() => (host.running && !host.paused ? act(next) : next()), delayMs());
    next();
  }

  #subscribe<Answer>(
    node: string,
    kind: string,
    answers$: Observable<Answer>,
    onAnswer: (answer: Answer, source: string) => void,
    onEnd: () => void = () => {},
    onError: (error: unknown, source: string) => void = () => {},
  ): void {
    const { cluster, counts } = this;
    const note = (name: string, text: unknown): string => {
      counts[name] = (counts[name] ?? 0) + 1;
      cluster.write?.(node, `${name}: ${JSON.stringify(text)?.slice(0, 160)}`);
      return `the ${kind} on ${node} at ${cluster.world.now()} ms`;
    };
    answers$.pipe(takeUntil(cluster.world.host(node).ended$), finalize(onEnd)).subscribe({
      next: (answer) => onAnswer(answer, note(kind, answer)),
      error: (error: Error & { code?: string }) => onError(error, note(error.code ?? error.name, error.message)),
    });
  }
}
