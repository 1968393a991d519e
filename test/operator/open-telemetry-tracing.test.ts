import { context, propagation, SpanStatusCode, trace } from '@opentelemetry/api';
import { InMemorySpanExporter, NodeTracerProvider, SimpleSpanProcessor } from '@opentelemetry/sdk-trace-node';
import type { Part } from '@synod/core';
import { DurableActor, durableActors, remoteActors } from '@synod/durable-actors';
import { openTelemetryTracing } from '@synod/operator';
import { defer } from 'rxjs';
import { expect, onTestFinished, test } from 'vitest';
import { VirtualCluster } from '../support/virtual-cluster.js';

const activeSpanId = (): string | undefined => trace.getActiveSpan()?.spanContext().spanId;

class Probe extends DurableActor {
  now() {
    return activeSpanId();
  }
  async later() {
    await Promise.resolve();
    return activeSpanId();
  }
  observed() {
    return defer(() => [activeSpanId()]);
  }
  tenant() {
    return propagation.getActiveBaggage()?.getEntry('tenant')?.value;
  }
  fail(): void {
    throw Object.assign(new Error('no stock'), { code: 'SOLD_OUT' });
  }
}

const probes = durableActors({ actors: { Probe } });
const remote = remoteActors<typeof probes>();

const start = async (serverParts: Part[] = [openTelemetryTracing()], clientParts: Part[] = [openTelemetryTracing()]) => {
  const cluster = new VirtualCluster({ parts: [probes, ...serverParts] }).startAll().autoAdvance();
  const client = await cluster.startAsync('web', { parts: [remote, ...clientParts] });
  const exporter = new InMemorySpanExporter();
  const provider = new NodeTracerProvider({ spanProcessors: [new SimpleSpanProcessor(exporter)] });
  provider.register();
  onTestFinished(async () => {
    for (const api of [trace, context, propagation]) api.disable();
    await provider.forceFlush();
  });
  const traced = <Result>(call: () => Promise<Result>) =>
    provider.getTracer('web').startActiveSpan('request', async (span) => ({ parent: span.spanContext(), result: await call() }));
  return { cluster, actors: client.of(remote), traced, spans: () => exporter.getFinishedSpans() };
};

test("each of several concurrent calls runs in a child of its own caller's span, and an untraced call in none", async () => {
  const { cluster, actors, traced, spans } = await start();
  const callers = [
    actors.Probe('x'),
    actors.Probe('y', { idempotencyKey: 'k' }),
    ...cluster.running.slice(0, 3).map((id) => cluster.node(id).of(probes).Probe('x')),
  ];
  const check = async (probe: (typeof callers)[number], method: 'now' | 'later' | 'observed') => {
    const [{ parent, result }, untraced] = await Promise.all([traced(() => probe[method]()), actors.Probe('x')[method]()]);
    expect(spans().find((span) => span.spanContext().spanId === result)).toMatchObject({
      name: `Probe.${method}`,
      parentSpanContext: { traceId: parent.traceId, spanId: parent.spanId },
    });
    expect(untraced).toBeUndefined();
  };
  await Promise.all(callers.flatMap((probe) => [check(probe, 'now'), check(probe, 'later'), check(probe, 'observed')]));
});

test('a span reports the error of its method, and baggage survives the crash of an owner', async () => {
  const { cluster, actors, traced, spans } = await start();
  await expect(traced(() => actors.Probe('x').fail())).rejects.toThrow('no stock');
  expect(spans()).toMatchObject([{ status: { code: SpanStatusCode.ERROR }, attributes: { 'error.type': 'SOLD_OUT' } }]);

  const baggage = propagation.setBaggage(context.active(), propagation.createBaggage({ tenant: { value: 'acme' } }));
  const calls = context.with(baggage, () => Array.from({ length: 12 }, (_, i) => actors.Probe(`${i}`, { deadline: 60_000 }).tenant()));
  cluster.crash('a');
  expect(await Promise.all(calls)).toEqual(calls.map(() => 'acme'));
});

test.each([
  ['server', [], undefined],
  ['client', undefined, []],
])('without the part on the %s, a call has no span', async (_, serverParts, clientParts) => {
  const { actors, traced, spans } = await start(serverParts, clientParts);
  expect((await traced(() => actors.Probe('x').now())).result).toBeUndefined();
  expect(spans()).toEqual([]);
});
