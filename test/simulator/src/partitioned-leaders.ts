import { between, leaderOf, type World } from '@synod/core/simulation';

/** How long a leader is away, ms: longer than the outcome of a command may be unknown. */
const AWAY = between(7000, 10_000);
/** How long the next one is away after that, ms: until there is another. */
const REPLACED = 1500;
/** How long a client waits for an answer, ms: a new leader has begun by then. */
const PATIENCE = 1000;
/** What a client does between two operations, ms: what is seldom asked for overwrites no old votes. */
const SELDOM = between(500, 4000);
/** Commands that a leader is handed when nobody hears it any more: as many as its window has slots. */
const UNDER_WAY = 8;
/** Between two of them, ms: each has a slot of its own. */
const APART = 3;
/** ms: by then a leader has a session for a command, or has voted for it. */
const SOON = 100;

/**
 * Leaders are cut off with commands under way, for which they alone have voted, and come back when their successor goes: so elections find votes that
 * are seconds old. Some die meanwhile, and their clients give up at once.
 */
export const cutOffLeaders = (world: World): (() => void) => {
  const random = world.random.split('operator');
  const others = (leader: string): readonly string[] => world.options.nodes.filter((id) => id !== leader);
  const ends = new Set(world.clients.map((clients) => clients.hurry(PATIENCE, SELDOM)));
  let ended = false;
  const after = (ms: number, act: () => void): void => {
    world.scheduler.schedule(() => {
      if (!ended) act();
    }, ms);
  };
  const ask = (node: string): void => {
    if (world.host(node).up) world.clients[0]?.ask(node);
  };
  /** Takes the leader away, once there is one. Returns it to `then` with what brings it back. */
  const takeAway = (then: (leader: string, bringBack: () => void) => void): void => {
    const leader = leaderOf(world);
    if (leader === undefined) return after(SOON, () => takeAway(then));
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
    after(SOON, () =>
      takeAway((leader, bringBack) => {
        for (let i = 0; i < UNDER_WAY; i++) after(i * APART, () => ask(leader));
        if (random.chance(500)) after(SOON, () => world.crash(leader, 'kill'));
        after(AWAY(random), () => {
          bringBack();
          takeAway((_successor, bringBackToo) =>
            after(REPLACED, () => {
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
