import { group, type MemberChanges, majority, multiPaxos, type Quorums, quorums, register, state } from '@synod/core';
import { type Followed, follow } from '../../../support/follow.js';
import { VirtualCluster } from '../../../support/virtual-cluster.js';

const log = group('log', multiPaxos(), state({ initial: { count: 0 }, apply: () => 0, read: () => 0 }));

/** A cluster with a log, and with registers that follow the log's membership. */
export class MembersCluster extends VirtualCluster {
  readonly #counts;

  constructor(rule: Quorums = majority) {
    const counts = group('counts', register<number>(), quorums(rule));
    super({ parts: [log, counts] });
    this.#counts = counts;
  }

  status(self: string): Readonly<Record<string, unknown>> {
    return this.node(self).status().groups.counts as Readonly<Record<string, unknown>>;
  }

  /** Increments a key. */
  increment(self: string, key: string): Followed<unknown> {
    return follow(this.#client(self).change$(key, (count) => (count ?? 0) + 1));
  }

  /** Sets a key if it is empty. This also works at a node without a proposer. */
  setOnce(self: string, key: string, deadline = 5000): Followed<unknown> {
    return follow(this.#client(self).setOnce$(key, 1, { deadline }));
  }

  remove(self: string, key: string): void {
    const removed = follow(this.#client(self).delete$(key));
    this.runUntil(() => removed.completed);
  }

  read(self: string, key: string): number | undefined {
    const read = follow(this.#client(self).read$(key));
    this.runUntil(() => read.completed || read.error !== undefined);
    if (read.error !== undefined) throw read.error;
    return read.value?.value;
  }

  /** Increments a key continuously. `end` stops, and returns the number of increments. Any error fails the test. */
  keepIncrementing(self: string, key: string): { end(): number } {
    let [done, ended] = [0, false];
    const ask = (): void => {
      if (ended) return;
      this.#client(self)
        .change$(key, (count) => (count ?? 0) + 1)
        .subscribe({
          complete: () => {
            done++;
            this.scheduler.schedule(ask, 5);
          },
        });
    };
    ask();
    return {
      end: () => {
        ended = true;
        this.run(1000);
        return done;
      },
    };
  }

  /** Changes the members, and returns 'done' or the error. */
  change(self: string, changes: MemberChanges): string {
    const changed = follow(this.node(self).of(log).changeMembers$(changes, { deadline: 30_000 }));
    this.runUntil(() => changed.completed || changed.error !== undefined);
    return changed.completed ? 'done' : String(changed.error);
  }

  #client(self: string) {
    return this.node(self).of(this.#counts);
  }
}
