import type { ServiceIdentifier } from 'inversify';
import type { TraceHeaders } from '../wire/packets.js';

export interface TurnSpan {
  /** Returns a function that runs `work` with this span active. */
  bind<Result>(work: () => Result): () => Result;
  end(error: (Error & { readonly code: string }) | undefined): void;
}

/** Carries a trace from a caller to the turn. `openTelemetryTracing` binds it. */
export interface CallTracer {
  /** Returns the active trace context, if there is one. */
  inject(): TraceHeaders | undefined;
  startSpan(headers: TraceHeaders, className: string, method: string): TurnSpan;
}

export const CALL_TRACER = Symbol.for('@synod/durable-actors/call-tracer') as ServiceIdentifier<CallTracer>;
