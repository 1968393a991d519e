import { randomInt } from 'node:crypto';
import { renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const PRELOAD = new URL('virtual-host.mjs', import.meta.url).href;

/** Named hosts for the processes of a `ProcessCluster`. Like containers, each has all ports to itself: on Linux, 127.0.0.0/8 is loopback. */
export class VirtualHosts {
  readonly #file: string;
  /** Random, so that concurrent tests do not share addresses. */
  readonly #network = `127.${randomInt(1, 255)}.${randomInt(1, 255)}`;
  readonly #addresses: Record<string, string> = {};
  #count = 0;

  /** Keeps its table of names in `directory`. */
  constructor(directory: string, names: Iterable<string>) {
    this.#file = join(directory, 'hosts.json');
    for (const name of names) this.assignAddress(name);
  }

  /** Gives a host a new address. */
  assignAddress(name: string): void {
    this.#addresses[name] = `${this.#network}.${++this.#count}`;
    // Running programs may read the file at any moment.
    writeFileSync(`${this.#file}.new`, JSON.stringify(this.#addresses));
    renameSync(`${this.#file}.new`, this.#file);
  }

  addressOf(name: string): string {
    const address = this.#addresses[name];
    if (address === undefined) throw new Error(`there is no host ${name}`);
    return address;
  }

  /** Returns the environment variables that put a Node process on a host. */
  environmentOf(name: string): NodeJS.ProcessEnv {
    const NODE_OPTIONS = `${process.env.NODE_OPTIONS ?? ''} --import ${PRELOAD}`;
    return { MACHINE_ADDRESS: this.addressOf(name), MACHINE_HOSTS: this.#file, NODE_OPTIONS };
  }
}
