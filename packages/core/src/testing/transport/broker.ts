import { bytesOf } from '../bytes.js';
import type { Broker } from '../transport-under-test.js';
import type { Probe } from './probe.js';
import type { TransportCases, TransportFixture } from './transport-fixture.js';

export const brokerOf = ({ network }: TransportFixture): Broker => {
  if (network.broker === undefined) throw new Error('the subject declares `broker`, but its network has no `broker`');
  return network.broker;
};

/** Waits until the transport reports `unreachable`. Keeps sending in the meantime, as a real node would. */
const awaitUnreachable = (trial: TransportFixture, node: Probe, to: string, what: string): Promise<void> =>
  trial.waiting.until(
    `${what} is reported as \`unreachable\` on status$`,
    () => node.told.some(({ status }) => status === 'unreachable'),
    () => node.transport.send(to, bytesOf('is anybody there?')),
  );

/** Registers the transport conformance tests for broker failures. */
export const brokerCases = (transportCases: TransportCases): void => {
  if (transportCases.subject.broker !== true) return;
  const nodes = ['a', 'b'];

  transportCases.rule('tells that its broker has ended, and goes on once it is there again', { nodes }, async (trial) => {
    const [a, b] = (await trial.ups('a', 'b')) as [Probe, Probe];
    await trial.meet(a, b, 'frames arrive');
    const restart = await brokerOf(trial).kill();
    await awaitUnreachable(trial, a, 'b', 'a broker that ended');
    await restart();
    await trial.meet(a, b, 'once the broker is back frames arrive');
  });

  transportCases.rule('tells that its broker stands still, and goes on once it does', { nodes }, async (trial) => {
    const [a, b] = (await trial.ups('a', 'b')) as [Probe, Probe];
    await trial.meet(a, b, 'frames arrive');
    const resume = await brokerOf(trial).stall();
    await awaitUnreachable(trial, a, 'b', 'a broker that hangs');
    await resume();
    await trial.meet(a, b, 'once the broker resumes frames arrive');
  });

  transportCases.rule('waits with its start for a broker that is absent, and tells so', { nodes }, async (trial) => {
    const restart = await brokerOf(trial).kill();
    const a = trial.life('a');
    const started = trial.start(a);
    // Prevents an unhandled rejection. The `await` below reports the failure.
    started.catch(() => {});
    await Promise.race([awaitUnreachable(trial, a, 'b', 'a broker that is absent at the start'), started]);
    await restart();
    await started;
    await trial.meet(a, await trial.up('b'), 'once the broker is there frames arrive');
  });

  transportCases.rule('stops while its broker stands still', { nodes }, async (trial) => {
    const [a, b] = (await trial.ups('a', 'b')) as [Probe, Probe];
    await trial.meet(a, b, 'frames arrive');
    const resume = await brokerOf(trial).stall();
    for (let i = 0; i < 100; i++) a.transport.send('b', new Uint8Array(10_000));
    try {
      await trial.stop(a);
    } finally {
      await resume();
    }
    await trial.meet(await trial.up('a'), b, 'the next incarnation is reached');
  });
};
