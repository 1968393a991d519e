import { compareBallots, type Step, type VoteEvent } from '@synod/core/consensus';
import { between } from '@synod/core/internal/simulation';
import type { Coverage, World } from '@synod/core/simulation';
import { leaderOf } from '../../../packages/core/dist/simulation/faults/partial-partitions.js';

/** The time in ms from one reconnection to the next partition, which lets the fast path open again. */
const INTERVAL_MS = between(300, 700);
/** The interval in ms at which the operator checks for a new leader. */
const POLL_MS = 10;
/** The number of commands that a partitioned leader receives, which equals the size of its window. */
const COMMANDS = 8;
/** The time in ms between these commands, so that each gets its own slot. */
const COMMAND_INTERVAL_MS = 3;
/** The think time of clients in ms. It is long, so that the slots with old votes are still free when the fast path opens again. */
const THINK_MS = between(50, 400);
const CLIENT_TIMEOUT_MS = 1000;

/**
 * Repeatedly partitions the leader, makes its node cast fast votes that no other node receives, and reconnects it as soon as it has a
 * successor. The next ballot then uses the same slots, while a learner still has the old votes.
 */
export const interruptFastVotes = (world: World): (() => void) => {
  const random = world.random.split('interrupted fast votes');
  const restoreTimings = world.clients.map((clients) => clients.shortenTimeouts(CLIENT_TIMEOUT_MS, THINK_MS));
  let ended = false;
  let heal = (): void => {};
  const after = (ms: number, act: () => void): void => void world.scheduler.schedule(() => ended || act(), ms);
  const healOnceReplaced = (leader: string): void => {
    const isReplaced = world.up.some((id) => id !== leader && world.host(id).node?.status().groups.list?.phase === 'active');
    if (!isReplaced && random.chance(990)) return after(POLL_MS, () => healOnceReplaced(leader));
    heal();
    heal = () => {};
    after(INTERVAL_MS(random), next);
  };
  const next = (): void => {
    const leader = leaderOf(world);
    if (leader === undefined) return after(INTERVAL_MS(random), next);
    const others = world.options.nodes.filter((id) => id !== leader);
    heal = world.network.partition([leader], others);
    for (let i = 0; i < COMMANDS; i++)
      after(i * COMMAND_INTERVAL_MS, () => {
        const { up, paused } = world.host(leader);
        if (up && !paused) world.clients[0]?.invokeOnce(leader);
      });
    after(POLL_MS, () => healOnceReplaced(leader));
  };
  after(INTERVAL_MS(random), next);
  return () => {
    ended = true;
    heal();
    for (const restore of restoreTimings) restore();
  };
};

/** An acceptor casts fast votes in one slot at two ballots. */
export const fastVotesAtTwoBallots: Coverage = {
  name: 'ballot change during a fast vote',
  watch: (seen) => {
    const lastVotes = new Map<string, Step>();
    return {
      traces: ['vote'],
      traced: (node, event) => {
        const { ballot, first, entries } = event as VoteEvent;
        if (ballot.step === undefined) return;
        for (let slot = first; slot < first + entries.length; slot++) {
          const before = lastVotes.get(`${node} ${slot}`);
          if (before !== undefined && compareBallots(before, ballot) < 0) seen();
          lastVotes.set(`${node} ${slot}`, ballot);
        }
      },
    };
  },
};
