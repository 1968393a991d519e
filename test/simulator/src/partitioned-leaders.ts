import { between } from '@synod/core/internal/simulation';
import type { World } from '@synod/core/simulation';
import { leaderOf } from '../../../packages/core/dist/simulation/faults/partial-partitions.js';

/** The length in ms of a leader's partition. It exceeds the expiry of a command. */
const PARTITION_MS = between(7000, 10_000);
/** The length in ms of the successor's partition, which is enough to elect another leader. */
const SUCCESSOR_PARTITION_MS = 1500;
/** The client timeout in ms, which is enough to elect a new leader. */
const CLIENT_TIMEOUT_MS = 1000;
/** The think time of clients in ms. Infrequent commands do not overwrite old votes. */
const THINK_MS = between(500, 4000);
/** The number of commands that a partitioned leader receives, which equals the size of its window. */
const UNDER_WAY = 8;
/** The time in ms between these commands, so that each gets its own slot. */
const COMMAND_INTERVAL_MS = 3;
/** The time in ms within which a leader has opened a session for a command, or has voted for it. */
const SETTLE_MS = 100;

/**
 * Partitions leaders that have pending commands with only their own votes, and reconnects them when their successor is partitioned.
 * Elections then recover votes that are seconds old. Some leaders crash meanwhile, so that their clients give up at once.
 */
export const cutOffLeaders = (world: World): (() => void) => {
  const random = world.random.split('operator');
  const others = (leader: string): readonly string[] => world.options.nodes.filter((id) => id !== leader);
  const ends = new Set(world.clients.map((clients) => clients.shortenTimeouts(CLIENT_TIMEOUT_MS, THINK_MS)));
  let ended = false;
  const after = (ms: number, act: () => void): void => {
    world.scheduler.schedule(() => {
      if (!ended) act();
    }, ms);
  };
  const ask = (node: string): void => {
    if (world.host(node).up) world.clients[0]?.invokeOnce(node);
  };
  /** Partitions the leader once there is one, and passes it to `then` with a function that reconnects it. */
  const takeAway = (then: (leader: string, bringBack: () => void) => void): void => {
    const leader = leaderOf(world);
    if (leader === undefined) return after(SETTLE_MS, () => takeAway(then));
    const mend = world.network.partition([leader], others(leader));
    ends.add(mend);
    then(leader, () => {
      mend();
      world.restart(leader);
    });
  };
  const next = (): void => {
    const first = leaderOf(world);
    if (first !== undefined) ask(first);
    after(SETTLE_MS, () =>
      takeAway((leader, bringBack) => {
        for (let i = 0; i < UNDER_WAY; i++) after(i * COMMAND_INTERVAL_MS, () => ask(leader));
        if (random.chance(500)) after(SETTLE_MS, () => world.crash(leader, 'kill'));
        after(PARTITION_MS(random), () => {
          bringBack();
          takeAway((_successor, bringBackToo) =>
            after(SUCCESSOR_PARTITION_MS, () => {
              bringBackToo();
              next();
            }),
          );
        });
      }),
    );
  };
  after(1000, next);
  return () => {
    ended = true;
    for (const end of ends) end();
  };
};
