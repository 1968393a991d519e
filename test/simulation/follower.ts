import { type LogClient, StoppedError, SynodError } from '@synod/core';
import type { Append, Host, SeededRandom, World } from '@synod/core/simulation';
import { firstValueFrom } from 'rxjs';

type Client = LogClient<Append, number, 'count', number>;

/** The transient errors that a subscriber may receive under faults. It then continues at another node. */
const PASSING = ['UNAVAILABLE', 'OVERLOADED', 'STATE_GONE'];

/**
 * Subscribes to the changes of a list at one node after another, resuming from its last position. Checks that commands arrive in order,
 * once, and without gaps. The result of a command is its index in the list.
 */
export class Follower {
  /** The index of the next command. */
  next = 0;
  /** The number of times that it received the state instead of commands. */
  states = 0;
  /** The number of times that it resumed from a position. */
  resumed = 0;
  violation: string | undefined;
  #position: string | undefined;
  #isOver = false;
  readonly #random: SeededRandom;

  constructor(
    readonly name: string,
    private readonly world: World,
    private readonly nodes: readonly string[],
    private readonly of: (host: Host) => Client,
  ) {
    this.#random = world.random.split(`follower ${name}`);
    void this.#follow();
  }

  stop(): void {
    this.#isOver = true;
  }

  async #follow(): Promise<void> {
    while (!this.#isOver && this.violation === undefined) {
      const host = this.world.host(this.#random.pick(this.nodes));
      if (host.running) await this.#followAt(host);
      await this.#sleep(this.#random.between(1, 300));
    }
  }

  /** Reads a random number of changes from one node, or until that node stops. */
  async #followAt(host: Host): Promise<void> {
    const ended = firstValueFrom(host.ended$).then(() => undefined);
    try {
      const changes = this.of(host).changes({ after: this.#position, states: true });
      if (this.#position !== undefined) this.resumed++;
      for (let left = this.#random.between(1, 200); left > 0; left--) {
        const change = await Promise.race([changes.next(), ended]);
        if (change === undefined || change.done) return;
        const { result, state, position } = change.value;
        if (state === undefined) this.#take(result as number);
        else this.#begin(state.query('count'));
        this.#position = position;
        if (this.#random.chance(20)) await Promise.race([this.#sleep(this.#random.between(1, 1000)), ended]);
      }
      void changes.return();
    } catch (error) {
      const isPassing = error instanceof StoppedError || (error instanceof SynodError && PASSING.includes(error.code));
      if (!isPassing) this.violation = `${this.name} at ${host.id}: ${(error as Error).stack}`;
    }
  }

  #take(place: number): void {
    if (place !== this.next) this.violation ??= `${this.name} received command ${place} where ${this.next} comes next`;
    this.next = place + 1;
  }

  #begin(count: number): void {
    this.states++;
    if (count < this.next) this.violation ??= `${this.name} had ${this.next} commands, and received a state of ${count}`;
    this.next = count;
  }

  #sleep(ms: number): Promise<void> {
    return new Promise((resolve) => {
      this.world.scheduler.schedule(() => resolve(), ms);
    });
  }
}
