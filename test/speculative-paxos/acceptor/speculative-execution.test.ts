import { silentLogger } from '@synod/core';
import { codecsOf, type Effect, Effects } from '@synod/core/consensus';
import { expect, test } from 'vitest';
import { valueMachine } from '../../../packages/core/src/replication/values/value-machine.js';
import { SpeculativeLog } from '../../../packages/speculative-paxos/src/acceptor/speculative-log.js';
import { UPGRADE } from '../../../packages/speculative-paxos/src/command.js';
import { withDefaults } from '../../../packages/speculative-paxos/src/options.js';
import { commandsOf } from '../acceptors.js';

const counter = (checkpoint?: Iterable<Uint8Array>, perform: (effect: Effect) => void = () => {}) => {
  const machine = valueMachine<{ bytes: Uint8Array }, unknown, void, void, number | undefined>(
    {
      initial: { bytes: new Uint8Array(1) },
      apply: ({ bytes }) => void bytes.fill((bytes[0] as number) + 1),
      undo({ bytes }) {
        const before = bytes.slice();
        return () => bytes.set(before);
      },
      query: ({ bytes }) => bytes[0],
    },
    () => {},
  );
  const context = { recovered: { records: [], ...(checkpoint && { checkpoint }) }, tracing: false, gauges: {}, logger: silentLogger };
  const log = new SpeculativeLog(context, new Effects(perform), { ...withDefaults({}), logBytes: 1 }, machine, codecsOf(machine), true);
  return { machine, log };
};

test('a pending snapshot contains the writes of its commands, even if they were undone to serve another node', () => {
  const checkpoints: Uint8Array[][] = [];
  const { log } = counter(undefined, (effect) => {
    if (effect.effect === 'checkpoint') checkpoints.push([...effect.state]);
  });
  log.append(UPGRADE);
  log.markChosen(1);
  log.checkpointed();
  for (const command of commandsOf('a')) log.append(command);
  log.freeze();
  log.markChosen(2);
  expect(checkpoints).toHaveLength(2);
  const restarted = counter(checkpoints[1]);
  restarted.log.start();
  expect(restarted.machine.query()).toBe(1);
});
