import { colocated, msgpack, type StateMachine, silentLogger } from '@synod/core';
import { type ActorContext, type Effect, Effects, type TraceEvent } from '@synod/core/consensus';
import { Learner } from '@synod/core/multi-paxos';
import { DEFAULTS } from '../../../../../packages/core/src/consensus/multi-paxos/shared/options.js';
import { type Placement, placementOf } from '../../../../../packages/core/src/consensus/multi-paxos/shared/role-placement.js';
import { encodeCommands } from '../../../../../packages/core/src/replication/log/batch-encoding.js';
import { barrierEntry, type Entry, EntryType, emptyEntry, NEWEST_FORMAT } from '../../../../../packages/core/src/replication/log/entry.js';
import { NONCE_BYTES } from '../../../../../packages/core/src/replication/log/session-table.js';
import { Replica } from '../../../../../packages/core/src/replication/replica.js';
import { addressOf } from '../../fixtures.js';
import { ListMachine } from '../../list-machine.js';

export const CODECS = { command: msgpack(), result: msgpack(), query: msgpack(), answer: msgpack() };
export const MEBIBYTE = 1024 * 1024;

interface Setting {
  readonly now?: () => number;
  /** Whether its state machine throws at a command. */
  readonly isBad?: (command: string) => boolean;
  readonly placed?: Placement;
  /** Whether its state can be compared with that of others. */
  readonly comparable?: boolean;
  readonly learnerClass?: typeof Learner;
}

/** Runs a learner in isolation, and records its messages, its running timers and the number of snapshots that it starts. */
export const learning = ({
  now = () => 0,
  isBad,
  placed = placementOf(colocated(['a', 'b', 'c'])),
  comparable = false,
  learnerClass = Learner,
}: Setting = {}) => {
  const sent: { kind: string }[] = [];
  /** The delay of each running timer, by name. */
  const timers = new Map<string, number>();
  const traced: TraceEvent[] = [];
  const gauges: Record<string, unknown> = {};
  const snapshots = { begun: 0 };
  const context: ActorContext = {
    self: addressOf('a', 'learner'),
    generation: 'first',
    random: { uint32: () => 0 },
    logger: silentLogger,
    tracing: true,
    recovered: { records: [] },
    gauges,
    now,
    wallClock: () => 0,
    address: (role, node = 'a') => addressOf(node, role),
  };
  const perform = (effect: Effect): void => {
    if (effect.effect === 'send') sent.push(effect.message);
    if (effect.effect === 'trace') traced.push(effect.event);
    if (effect.effect === 'startTimer') timers.set(effect.name, effect.delay);
    if (effect.effect === 'stopTimer') timers.delete(effect.name);
    if (effect.effect === 'checkpoint') snapshots.begun++;
  };
  const machine = new ListMachine(isBad);
  const another = comparable ? () => new Replica(new ListMachine() as StateMachine, CODECS, DEFAULTS.sessions) : undefined;
  const replica = new Replica(machine as StateMachine, CODECS, DEFAULTS.sessions, undefined, undefined, undefined, another);
  const learner = new learnerClass(context, new Effects(perform), placed, DEFAULTS, replica);
  learner.start();
  // The peers answer the request for their commit index.
  for (const node of placed.learners)
    learner['synod:catchUpResponse'](
      { kind: 'synod:catchUpResponse', first: 0, entries: [], commit: 0, nonce: 0 },
      addressOf(node, 'learner'),
    );
  sent.splice(0, sent.length, ...sent.filter(({ kind }) => kind !== 'synod:catchUpRequest'));
  return { learner, sent, timers, traced, gauges, machine, snapshots };
};

export const noop = emptyEntry(EntryType.Noop, 0);

/** Returns the first entry that the leader of a ballot proposes. */
export const begun = (ballot: string, format = NEWEST_FORMAT): Entry => barrierEntry(0, ballot, format);
/** In slot 1, this entry opens session 1. */
export const opened: Entry = { ...noop, type: EntryType.Open, origin: 'b', firstBallot: '1.a', payload: new Uint8Array(NONCE_BYTES) };
export const command = (words: string, seq = 1): Entry => ({
  ...opened,
  type: EntryType.Batch,
  session: 1,
  seq,
  payload: encodeCommands(words.split(' ').map((word) => msgpack().encode(word))),
});
