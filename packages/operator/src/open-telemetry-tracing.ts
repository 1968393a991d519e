import { context, propagation, ROOT_CONTEXT, SpanKind, SpanStatusCode, type Tracer, trace } from '@opentelemetry/api';
import type { CallTracer } from '@synod/durable-actors/internal';
import { ContainerModule, type ServiceIdentifier } from 'inversify';

/** The token is repeated here, so that a program without actors does not load their package. */
const CALL_TRACER = Symbol.for('@synod/durable-actors/call-tracer') as ServiceIdentifier<CallTracer>;

/**
 * A node part that continues a caller's OpenTelemetry trace in the method of a durable actor. Give it to the callers and to the servers.
 * `tracer` defaults to a tracer of the global provider, which the program may register before or after the node starts.
 */
export const openTelemetryTracing = (tracer?: Tracer): ContainerModule =>
  new ContainerModule(({ bind }) => {
    bind(CALL_TRACER).toConstantValue({
      inject() {
        const headers: Record<string, string> = {};
        propagation.inject(context.active(), headers);
        return Object.keys(headers).length === 0 ? undefined : headers;
      },
      startSpan(headers, className, method) {
        const parent = propagation.extract(ROOT_CONTEXT, headers);
        const options = { kind: SpanKind.SERVER, attributes: { 'rpc.system': 'synod', 'rpc.service': className, 'rpc.method': method } };
        const span = (tracer ?? trace.getTracer('synod')).startSpan(`${className}.${method}`, options, parent);
        return {
          bind: (work) => () => context.with(trace.setSpan(parent, span), work),
          end(error) {
            if (error !== undefined)
              span.setAttribute('error.type', error.code).setStatus({ code: SpanStatusCode.ERROR, message: error.message });
            span.end();
          },
        };
      },
    });
  });
