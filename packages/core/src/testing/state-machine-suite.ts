import { from, lastValueFrom } from 'rxjs';
import { randomBelow } from '../actor/random.js';
import { Sfc32Random } from '../actor/sfc32-random.js';
import type { Crash } from '../consensus/simulation-observer-types.js';
import type { LogPosition, StateMachine } from '../replication/state-machine.js';
import { check } from './assertions.js';
import { checkCapabilities } from './check-capabilities-preserved.js';
import type { StateMachinePlace, StateMachineUnderTest } from './state-machine-under-test.js';
import type { TestRunner } from './test-runner-interface.js';

/** The timestamp of the first log slot in the tests, in ms since 1970, and its increment per slot. */
const [START_TIME_MS, SLOT_INTERVAL_MS] = [1_800_000_000_000, 137];
/** Max number of commands per slot, so that some commands share a slot. */
const MAX_COMMANDS_PER_SLOT = 3;

const RANDOM_TEST_STEPS = 60;
/** The kinds of step that the randomized test draws from. */
const STEP_KINDS = ['execute', 'execute', 'checkpoint', 'lost checkpoint', 'kill', 'power cut', 'install'] as const;

const atSlot = (index: number): LogPosition => ({ index, time: START_TIME_MS + index * SLOT_INTERVAL_MS });

const copyChunks = (chunks: Iterable<Uint8Array>): readonly Uint8Array[] => Array.from(chunks, (chunk) => chunk.slice());

/** A simulated node: a state machine and its last durable checkpoint. */
class MachineHarness<Command, Result, Query, Answer> {
  readonly place: StateMachinePlace<Command, Result, Query, Answer>;
  machine: StateMachine<Command, Result, Query, Answer>;
  unwrapped: StateMachine<Command, Result, Query, Answer> | undefined;
  next = 0;
  #checkpoint: { readonly next: number; readonly pieces: readonly Uint8Array[] } | undefined;
  /** Command results by slot. Slots that were covered by an installed snapshot have no entry. */
  readonly results: string[] = [];
  /** The state digest after each slot, by slot. */
  readonly digests: string[] = [];

  constructor(private readonly subject: StateMachineUnderTest<Command, Result, Query, Answer>) {
    this.place = subject.create();
    this.machine = this.#open();
  }

  #open(): StateMachine<Command, Result, Query, Answer> {
    this.unwrapped = this.place.open();
    return this.subject.wrap?.(this.unwrapped) ?? this.unwrapped;
  }

  /** Executes the given number of slots. Checks that a replayed slot produces the same results and digest as before. */
  execute(slots: number): void {
    const { commands } = this.subject;
    for (const end = this.next + slots; this.next < end; this.next++) {
      const batch = Array.from(
        { length: 1 + (this.next % MAX_COMMANDS_PER_SLOT) },
        (_, i) => commands[(this.next * MAX_COMMANDS_PER_SLOT + i) % commands.length] as Command,
      );
      const results = JSON.stringify(batch.map((command) => this.#result(command)));
      const before = this.results[this.next];
      this.results[this.next] = results;
      check(
        before === undefined || before === results,
        () => `a command that is replayed after a restart must return the same result: slot ${this.next} had ${before}, and has ${results}`,
      );
      const digest = this.machine.digest?.() ?? '';
      const expectedDigest = this.digests[this.next] || digest;
      this.digests[this.next] = expectedDigest;
      check(
        digest === '' || digest === expectedDigest,
        () =>
          `a digest must be empty or describe the state after the last applied slot: after slot ${this.next} it was ${expectedDigest}, and is ${digest}`,
      );
    }
  }

  #result(command: Command): unknown {
    const result = this.machine.apply(command, atSlot(this.next));
    const codec = this.machine.codecs?.result;
    return codec === undefined ? result : codec.decode(codec.encode(result).slice());
  }

  get answers(): string {
    return JSON.stringify(this.subject.queries.map((query) => this.machine.query(query)));
  }

  /** Takes a checkpoint. With `isLost`, the machine produces the checkpoint, but a crash prevents it from becoming durable. */
  async checkpoint(isLost = false): Promise<void> {
    const { next } = this;
    const { onDisk } = this.machine;
    const chunks = copyChunks(onDisk === undefined ? this.machine.snapshot() : onDisk.checkpoint());
    if (isLost) return;
    if (onDisk?.sync !== undefined) await lastValueFrom(from(onDisk.sync()), { defaultValue: undefined });
    this.#checkpoint = { next, pieces: chunks };
    onDisk?.saved();
  }

  /** Crashes the node, restores the last checkpoint and replays the log after it. Calls `meanwhile` halfway through the replay. */
  async crashAndReplay(how: Crash = 'kill', meanwhile?: () => unknown): Promise<void> {
    const end = this.next;
    this.place.crash(how);
    this.machine = this.#open();
    this.next = this.#checkpoint?.next ?? 0;
    if (this.#checkpoint !== undefined) this.machine.restore(this.#checkpoint.pieces);
    if (meanwhile !== undefined) {
      this.execute(Math.floor((end - this.next) / 2));
      await meanwhile();
    }
    this.execute(end - this.next);
  }

  /** Installs the snapshot of another node: chunk by chunk if the machine supports that, otherwise all at once. */
  installSnapshot({ next, pieces: chunks }: { readonly next: number; readonly pieces: Iterable<Uint8Array> }): void {
    const state = this.machine.restoring?.();
    if (state === undefined) this.machine.restore(copyChunks(chunks));
    for (const chunk of state === undefined ? [] : chunks) state?.add(chunk.slice());
    state?.finish();
    this.next = next;
  }

  end(): void {
    this.machine.onDisk?.close();
    this.place.remove();
  }
}

/**
 * Conformance suite for a `StateMachine`, including one that keeps its own state on disk. Registers a `describe` block with one test for
 * each rule that the machine must follow:
 *
 *     stateMachineSuite({ describe, it }, { name: 'mine', create: () => new MyPlace(), commands, queries });
 */
export const stateMachineSuite = <Command, Result, Query, Answer>(
  runner: TestRunner,
  subject: StateMachineUnderTest<Command, Result, Query, Answer>,
): void => {
  type Tested = MachineHarness<Command, Result, Query, Answer>;
  const rule = (name: string, body: (one: Tested, other: Tested) => unknown): void =>
    runner.it(name, async () => {
      const nodes = [new MachineHarness(subject), new MachineHarness(subject)] as const;
      try {
        await body(...nodes);
      } finally {
        for (const node of nodes) node.end();
      }
    });
  const checkSame = (one: Tested, other: Tested, when: string): void => {
    const [first, second] = [one.answers, other.answers];
    for (const [slot, result] of one.results.entries()) {
      const another = other.results[slot] ?? result;
      check(
        (result ?? another) === another,
        () => `a command must have the same result at all nodes: in slot ${slot} it had ${result} at one, and ${another} at another`,
      );
    }
    const [digest, otherDigest] = [one, other].map((node) => node.digests.at(-1));
    check(
      !digest || !otherDigest || digest === otherDigest,
      () => `two nodes with the same log must have the same digest ${when}: ${digest}, and ${otherDigest}`,
    );
    check(
      first === second,
      () => `two nodes with the same log must have the same state ${when}: one answers ${first}, the other ${second}`,
    );
  };

  runner.describe(`the state machine ${subject.name}`, () => {
    rule('reaches the same state from the same commands', (one, other) => {
      for (const node of [one, other]) node.execute(60);
      checkSame(one, other, 'at any time');
    });

    rule('keeps its optional capabilities behind wrappers and after a restart', async (one) => {
      const first = one.unwrapped as StateMachine;
      checkCapabilities(first, one.machine as StateMachine, 'behind its wrapper');
      one.execute(10);
      await one.checkpoint();
      await one.crashAndReplay();
      checkCapabilities(first, one.machine as StateMachine, 'after a restart');
    });

    rule('is unchanged by a crash at any moment', async (one, other) => {
      for (let slots = 1; slots < 12; slots++) {
        for (const node of [one, other]) node.execute(slots);
        if (slots % 3 === 0) await one.checkpoint();
        if (slots % 4 === 0) await one.checkpoint(true);
        await one.crashAndReplay(slots % 2 === 0 ? 'kill' : 'power cut', slots % 4 === 2 ? () => one.checkpoint() : undefined);
        if (slots % 5 === 0) await one.checkpoint(true);
        // Crash again, so that the machine replays commands that it has already replayed once.
        if (slots % 2 === 1) await one.crashAndReplay();
        checkSame(one, other, `after a crash at slot ${one.next}`);
      }
    });

    rule('is unchanged by a power cut after commands that arrived while a checkpoint became durable', async (one, other) => {
      one.execute(10);
      const saving = one.checkpoint();
      one.execute(7);
      await saving;
      await one.crashAndReplay('power cut');
      other.execute(17);
      checkSame(one, other, 'after a power cut');
    });

    rule('is unchanged by a second crash, after a checkpoint among the replayed commands', async (one, other) => {
      one.execute(10);
      await one.checkpoint();
      one.execute(20);
      await one.checkpoint(true);
      await one.crashAndReplay('kill', () => one.checkpoint());
      one.execute(1);
      await one.checkpoint(true);
      await one.crashAndReplay();
      other.execute(31);
      checkSame(one, other, 'after two crashes');
    });

    rule('is unchanged by a start that fails before the checkpoint is read', async (one, other) => {
      for (const node of [one, other]) node.execute(10);
      await one.checkpoint();
      one.place.crash('kill');
      one.place.open().onDisk?.close();
      await one.crashAndReplay();
      checkSame(one, other, 'after a start that failed');
    });

    rule('is unchanged by a status request after its node has stopped', async (one, other) => {
      for (const node of [one, other]) node.execute(10);
      await one.checkpoint();
      const { machine } = one;
      const status = (): string => JSON.stringify([machine.versions?.inForce, machine.engine, machine.digest?.()]);
      const before = status();
      machine.onDisk?.close();
      check(status() === before, () => `a closed machine must keep reporting its last status: it was ${before}, and is ${status()}`);
      await one.crashAndReplay();
      checkSame(one, other, 'after a stop');
    });

    rule('is unchanged by crashes, checkpoints and snapshots from another node in any order', async (one, other) => {
      const random = new Sfc32Random(1, 0);
      const step = async (depth: number): Promise<void> => {
        const [node, another] = randomBelow(random, 2) === 0 ? [one, other] : [other, one];
        const what = STEP_KINDS[randomBelow(random, STEP_KINDS.length)] as (typeof STEP_KINDS)[number];
        if (what === 'execute') node.execute(1 + randomBelow(random, 8));
        else if (what === 'checkpoint' || what === 'lost checkpoint') await node.checkpoint(what === 'lost checkpoint');
        else if (what !== 'install') await node.crashAndReplay(what, depth < 2 ? () => steps(3, depth + 1) : undefined);
        else if (another.next > node.next) node.installSnapshot({ next: another.next, pieces: another.machine.snapshot() });
      };
      const steps = async (count: number, depth: number): Promise<void> => {
        for (let i = 0; i < count; i++) await step(depth);
      };
      await steps(RANDOM_TEST_STEPS, 0);
      const end = Math.max(one.results.length, other.results.length) + 1;
      for (const node of [one, other]) node.execute(end - node.next);
      checkSame(one, other, 'after the whole sequence');
    });

    rule('transfers a consistent snapshot to another node while commands continue', async (one, other) => {
      one.execute(30);
      const before = one.answers;
      const state = { next: one.next, pieces: one.machine.snapshot() };
      one.execute(20);
      await one.checkpoint();
      other.execute(5);
      other.installSnapshot(state);
      check(
        other.answers === before,
        () => `a snapshot that is read later must hold the state of its slot: it was ${before}, and is ${other.answers}`,
      );
      other.execute(20);
      checkSame(one, other, 'after one installed a snapshot of the other');
      await one.checkpoint();
      one.execute(20);
      await one.crashAndReplay('kill', () => other.installSnapshot({ next: one.next, pieces: copyChunks(one.machine.snapshot()) }));
      other.execute(one.next - other.next);
      checkSame(one, other, 'after one installed a snapshot that the other took during replay');
    });

    rule('reverts to its own log if it crashes between installing a snapshot and the next checkpoint', async (one, other) => {
      for (const node of [one, other]) node.execute(10);
      await other.checkpoint();
      one.execute(30);
      const end = other.next;
      other.installSnapshot({ next: one.next, pieces: one.machine.snapshot() });
      other.next = end;
      await other.crashAndReplay();
      other.execute(30);
      checkSame(one, other, 'after commands were executed again');
      other.installSnapshot({ next: one.next, pieces: one.machine.snapshot() });
      await other.checkpoint();
      await other.crashAndReplay();
      checkSame(one, other, 'after a checkpoint of an installed snapshot');
    });
  });
};
