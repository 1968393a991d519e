import { always, crashes, partitions, rough } from '@synod/core/simulation';
import type { TracedEvent } from '@synod/core/tracing';
import { beforeAll, describe, expect, test } from 'vitest';
import { pauses } from '../../../packages/core/src/simulation/faults/process.js';
import { Nemesis, planFaults } from '../../../packages/core/src/simulation/nemesis.js';
import { cluster } from '../../simulation/cluster.js';

/** Simulates a few seconds of faults under load, with or without a trace sink. */
const simulateFaults = (withSink: boolean) => {
  const { world, clients } = cluster({ seed: 11, network: rough });
  const events: TracedEvent[] = [];
  if (withSink) world.trace.sink = (event) => events.push(event);
  world.boot();
  const faults = [crashes, partitions, pauses];
  const nemesis = new Nemesis(world, faults, planFaults(world.random.split('plan'), { faults, duration: 4000, pause: always(300) }));
  clients();
  world.runFor(4000);
  nemesis.stop();
  world.heal();
  world.runFor(1000);
  return { hash: world.trace.hash, hashed: world.trace.events, executed: world.scheduler.executed, events };
};

describe('the trace of a world', () => {
  let traced: ReturnType<typeof simulateFaults>;
  beforeAll(() => {
    traced = simulateFaults(true);
  });

  test('has the same hash and event count with and without a sink', () => {
    const untraced = simulateFaults(false);
    expect(untraced.events).toEqual([]);
    expect(traced.events.length).toBeGreaterThan(1000);
    expect({ ...traced, events: 0 }).toEqual({ ...untraced, events: 0 });
  });

  test('is one stream of world events and node events, ordered by world time', () => {
    const { events } = traced;
    const names = new Set(events.map(({ event }) => event));
    for (const name of ['boot', 'crash', 'pause', 'cut', 'mend', 'drop', 'fault begun', 'fault ended', 'invoke', 'answer'])
      expect(names).toContain(name);
    for (const name of ['send', 'deliver', 'persist', 'durable', 'promise', 'vote', 'choose', 'apply']) expect(names).toContain(name);
    for (let i = 1; i < events.length; i++) expect(events[i]!.at).toBeGreaterThanOrEqual(events[i - 1]!.at);
    expect(new Set(events.map(({ node }) => node))).toEqual(new Set(['a', 'b', 'c', '*']));
  });

  test('reports a lost frame as the loss of each message in it', () => {
    const { world, leaders } = cluster({ seed: 2 });
    const events: TracedEvent[] = [];
    world.trace.sink = (event) => events.push(event);
    world.boot();
    expect(world.runUntil(() => leaders().length === 1, 5000)).toBe(true);
    const [leader = ''] = leaders();
    const follower = leader === 'a' ? 'b' : 'a';
    world.network.cut(leader, follower);
    world.runFor(500);
    const sent = events.filter(({ event, node, to }) => event === 'send' && node === leader && nodeOf(to) === follower);
    const lost = events.filter(({ event, reason }) => event === 'drop' && reason === 'the link is cut');
    expect(lost.length).toBeGreaterThan(5);
    // A drop event refers to the same message object as its send event.
    for (const { node, message, to } of lost) {
      expect([node, nodeOf(to)]).toEqual([leader, follower]);
      expect(sent.some((send) => send.message === message)).toBe(true);
    }
  });
});

const nodeOf = (address: unknown): string | undefined => (address as { node: string } | undefined)?.node;
