import { injectable, postConstruct, preDestroy } from 'inversify';

/** Belongs to the application. The state machine may use it, because it gives the same answers on every node. */
@injectable()
export class Tariff {
  #fee = 0;

  @postConstruct()
  async load(): Promise<void> {
    this.#fee = await Promise.resolve(1);
  }

  afterFee(amount: number): number {
    return amount - this.#fee;
  }

  @preDestroy()
  close(): void {
    console.log('tariff closed');
  }
}

/** Belongs to one node. */
@injectable()
export class Statistics {
  #commands = 0;

  count(name: string, by = 1): void {
    if (name === 'commands.done') this.#commands += by;
  }

  @preDestroy()
  report(): void {
    console.log('commands through this node:', this.#commands);
  }
}
