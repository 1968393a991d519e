import { type ReplicatedClient, watch$ } from '@synod/core';
import type { Append, SeededRandom, World } from '@synod/core/simulation';
import { takeUntil, timer } from 'rxjs';
import type { WatchChecker } from './watch-checker.js';
import type { WatchedQuery } from './watched-query.js';

const MAX_RESUBSCRIBE_DELAY_MS = 400;
/** Longer than most histories, so that many watches outlast several faults. */
const MAX_SUBSCRIPTION_MS = 8000;

export interface WatcherOptions {
  readonly world: World;
  readonly random: SeededRandom;
  readonly checker: WatchChecker;
  readonly node: string;
  listOn(node: string): ReplicatedClient<Append, number, WatchedQuery, number>;
  drawQuery(random: SeededRandom, length: number): WatchedQuery;
  /** Returns true while watches are also ended at random. A new one would otherwise hide a watch that is stuck. */
  isRoaming(): boolean;
}

/** Keeps one watch open on a node, and begins another when it ends. */
export class Watcher {
  constructor(private readonly options: WatcherOptions) {}

  subscribeSoon(): void {
    const { world, random } = this.options;
    world.scheduler.schedule(() => this.#subscribe(), random.between(1, MAX_RESUBSCRIBE_DELAY_MS));
  }

  #subscribe(): void {
    const { world, random, checker, node, listOn, drawQuery, isRoaming } = this.options;
    const host = world.host(node);
    if (!host.running || host.paused) return this.subscribeSoon();
    const watch = checker.begin(node, !world.members.includes(node), drawQuery(random, checker.executedLength));
    // A node ends its watches just before it reports its own failure.
    const onEnd = (error: Error): void => {
      if (!host.running) return;
      timer(0, world.scheduler)
        .pipe(takeUntil(host.ended$))
        .subscribe(() => checker.onError(watch, error));
    };
    const subscription = watch$(listOn(node), watch.query)
      .pipe(takeUntil(host.ended$))
      .subscribe({
        next: (result) => checker.onResult(watch, result),
        error: onEnd,
        complete: () => onEnd(new Error('it completed on a running node')),
      });
    subscription.add(() => {
      checker.end(watch);
      this.subscribeSoon();
    });
    subscription.add(
      timer(random.between(1, MAX_SUBSCRIPTION_MS), world.scheduler).subscribe(() => isRoaming() && subscription.unsubscribe()),
    );
  }
}
