import { between } from '@synod/core/internal/simulation';
import type { World } from '@synod/core/simulation';

/** The time in ms between two batches. */
const INTERVAL_MS = between(100, 500);
/** The time in ms from sending a batch until its node stops receiving. The batch is then often chosen, but not answered. */
const CUT_DELAY_MS = between(0, 10);
/** The timeout in ms of the commands, and the length of the cut. */
const TIMEOUT_MS = between(50, 300);
/** The time in ms before a caller retries. Retries are far enough apart that one often ends before the next begins. */
const RETRY_PAUSE_MS = between(0, 600);
const COMMANDS_PER_BATCH = 3;

/**
 * Repeatedly sends several commands from one node at the same instant, so that they share a batch, and drops the frames to that node until
 * they time out. Each caller then retries at a different time.
 */
export const retryBatches = (world: World): (() => void) => {
  const random = world.random.split('retried batches');
  let ended = false;
  let heal = (): void => {};
  const after = (ms: number, act: () => void): void => void world.scheduler.schedule(() => ended || act(), ms);
  const next = (): void => {
    const node = random.pick(world.options.nodes);
    const { up, paused } = world.host(node);
    if (!up || paused) return after(INTERVAL_MS(random), next);
    const deadline = Math.ceil(TIMEOUT_MS(random));
    for (let i = 0; i < COMMANDS_PER_BATCH; i++)
      world.clients[0]?.invokeOnce(node, undefined, { deadline, retries: 2, pause: RETRY_PAUSE_MS(random) });
    after(CUT_DELAY_MS(random), () => {
      heal = world.network.sever(world.options.nodes.flatMap((from) => (from === node ? [] : [[from, node] as const])));
      after(deadline, () => {
        heal();
        heal = () => {};
        after(INTERVAL_MS(random), next);
      });
    });
  };
  after(INTERVAL_MS(random), next);
  return () => {
    ended = true;
    heal();
  };
};
