/** Belongs to the application. The state machine may use it, because it gives the same answers on every node. */
export class Tariff {
  #fee = 0;

  async load(): Promise<this> {
    this.#fee = await Promise.resolve(1);
    return this;
  }

  afterFee(amount: number): number {
    return amount - this.#fee;
  }

  close(): void {
    console.log('tariff closed');
  }
}

/** Belongs to one node. */
export class Statistics {
  #commands = 0;

  count(name: string, by = 1): void {
    if (name === 'commands.done') this.#commands += by;
  }

  report(): void {
    console.log('commands through this node:', this.#commands);
  }
}
