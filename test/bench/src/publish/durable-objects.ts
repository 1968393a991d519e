import { createRequire } from 'node:module';
import { join } from 'node:path';
import { lockedPackages } from '../cache.js';
import { closedLoop, KEYS, type Load, type Measured } from '../closed-loop.js';

const COMPATIBILITY_DATE = '2026-04-01';

/** The part of miniflare's interface that is used here. */
interface Miniflare {
  readonly ready: Promise<unknown>;
  dispatchFetch(url: string, request: { readonly method: string; readonly body: string }): Promise<Response>;
  dispose(): Promise<void>;
}

/** The counterpart of the actor `Cell`, and a worker that runs the same closed loop as a node does. */
const SCRIPT = `
import { DurableObject } from 'cloudflare:workers';

export class Cell extends DurableObject {
  set(value) {
    const { writes = 0 } = this.ctx.storage.kv.get('state') ?? {};
    this.ctx.storage.kv.put('state', { value, writes: writes + 1 });
  }
  async setAsync(value) {
    const { writes = 0 } = (await this.ctx.storage.get('state')) ?? {};
    await this.ctx.storage.put('state', { value, writes: writes + 1 });
  }
}

const KEYS = ${KEYS};
const closedLoop = ${closedLoop};

export default {
  async fetch(request, { CELLS }) {
    const { method, load } = await request.json();
    const value = 'x'.repeat(load.bytes);
    const target = { put: (key) => CELLS.getByName(key)[method](value) };
    return Response.json(await closedLoop(load, new Array(load.clients).fill(target)));
  },
};`;

/** Durable Objects with SQLite storage, on one unreplicated `workerd`. Their callers run in the same process. */
export class DurableObjects {
  private constructor(
    private readonly miniflare: Miniflare,
    /** The version of `workerd`. */
    readonly version: string,
  ) {}

  /** Starts `workerd`, passes it to `measure`, and stops it. */
  static async use<T>(directory: string, measure: (objects: DurableObjects) => Promise<T>): Promise<T> {
    const load = createRequire(join(lockedPackages('miniflare'), 'package.json'));
    const { Miniflare } = load('miniflare') as { readonly Miniflare: new (options: object) => Miniflare };
    const miniflare = new Miniflare({
      modules: true,
      script: SCRIPT,
      compatibilityDate: COMPATIBILITY_DATE,
      durableObjects: { CELLS: { className: 'Cell', useSQLite: true } },
      durableObjectsPersist: directory,
      host: '127.0.0.1',
      // By default, miniflare downloads the data of `request.cf` from Cloudflare.
      cf: false,
    });
    try {
      await miniflare.ready;
      return await measure(new DurableObjects(miniflare, (load('workerd/package.json') as { readonly version: string }).version));
    } finally {
      await miniflare.dispose();
    }
  }

  async run(method: 'set' | 'setAsync', load: Load): Promise<Measured> {
    const response = await this.miniflare.dispatchFetch('http://127.0.0.1/', { method: 'POST', body: JSON.stringify({ method, load }) });
    if (!response.ok) throw new Error(`workerd answered ${response.status}: ${(await response.text()).slice(0, 500)}`);
    return (await response.json()) as Measured;
  }
}
