import { colocated, group, multiPaxos, type SkipOptions, state } from '@synod/core';
import { counters } from '../../../support/counters.js';
import { follow } from '../../../support/follow.js';
import { VirtualCluster } from '../../../support/virtual-cluster.js';

export const ALL = ['a', 'b', 'c'];

/** A replicated list whose nodes crash in the middle of certain commands. Every replica runs them, as in log format 11. */
export class Fragile {
  readonly cluster: VirtualCluster;
  /** The nodes that die at a command that begins with "poison". */
  readonly vulnerable: Set<string>;
  readonly deaths: Record<string, number> = {};
  readonly #groups = new Map<string, ReturnType<Fragile['groupOf']>>();

  constructor(
    readonly names = ALL,
    private readonly protocol = multiPaxos({ format: 11 }),
  ) {
    this.cluster = new VirtualCluster({ topology: colocated(names) });
    this.vulnerable = new Set(names);
    for (const name of names) this.start(name);
    this.cluster.run(2000);
    this.submit('a', 'first');
  }

  groupOf(name: string) {
    const apply = (list: string[], command: string): number => {
      if (command.startsWith('poison') && this.vulnerable.has(name) && this.isUp(name)) this.#die(name);
      if (command.startsWith('throw')) {
        if (command === 'throw and die' && this.deaths[name] === undefined) this.#die(name);
        throw new Error('no');
      }
      return list.push(command);
    };
    return group('list', this.protocol, state({ initial: [] as string[], apply, read: (list: readonly string[], _: 'all') => [...list] }));
  }

  #die(name: string): void {
    this.deaths[name] = (this.deaths[name] ?? 0) + 1;
    this.kill(name);
  }

  start(name: string): void {
    const list = this.groupOf(name);
    this.#groups.set(name, list);
    this.cluster.start(name, { parts: [counters, list] });
  }

  kill(name: string): void {
    this.cluster.crash(name);
  }

  /** Stops a node gracefully, and starts it again. */
  restartGracefully(name: string): void {
    this.cluster.stopGracefully(name).run(2000);
    this.start(name);
  }

  isUp(name: string): boolean {
    return this.cluster.node(name).status().state === 'running';
  }

  /** Restarts whichever of these nodes has died, for 15 s. */
  supervise(names = this.names): void {
    for (let i = 0; i < 30; i++) {
      for (const name of names) if (!this.isUp(name)) this.start(name);
      this.cluster.run(500);
    }
  }

  #client(name: string) {
    return this.cluster.node(name).of(this.#groups.get(name) as ReturnType<Fragile['groupOf']>);
  }

  submit(name: string, command: string, wait = 500) {
    const outcome = follow(this.#client(name).submit$(command, { deadline: 60_000 }));
    this.cluster.run(wait);
    return outcome;
  }

  /** Submits commands in one batch. */
  submitTogether(name: string, commands: readonly string[]) {
    const outcomes = commands.map((command) => follow(this.#client(name).submit$(command, { deadline: 600_000 })));
    this.cluster.run(500);
    return outcomes;
  }

  lists(names = this.names): unknown[] {
    const answers = names.map((name) => follow(this.#client(name).query$('all')));
    this.cluster.run(3000);
    return answers.map(({ value }) => value);
  }

  quarantined(name: string) {
    return this.cluster.node(name).status().groups.list?.quarantined;
  }

  /** Resolves with 'skipped', 'no reply', or the code of the error. */
  skip(name: string, options: Partial<SkipOptions> = {}): Promise<string> {
    const skipped = this.cluster.node(name).skip({ group: 'list', slot: this.quarantined(name)?.slot ?? 1, ...options });
    this.cluster.run(11_000);
    const outcome = skipped.then(
      () => 'skipped',
      ({ code }) => code,
    );
    // A crashed node never replies.
    return Promise.race([outcome, new Promise<string>((resolve) => setImmediate(resolve, 'no reply'))]);
  }
}

export const poisoned = (...given: ConstructorParameters<typeof Fragile>): Fragile => {
  const fragile = new Fragile(...given);
  fragile.submit('a', 'poison');
  fragile.supervise();
  return fragile;
};
