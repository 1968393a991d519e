import { defer, interval, map, type Observable } from 'rxjs';
import { type NatsConnection, socketOf } from './nats-client-api.js';

export const TICKS_PER_HEARTBEAT = 4;
/** The silence after which a server is reported, and the silence after which even a server that is only slow is dropped. */
export const REPORT_AFTER_TICKS = 5 * TICKS_PER_HEARTBEAT;
export const MAX_SILENT_TICKS = 30 * TICKS_PER_HEARTBEAT;

/**
 * Emits at every tick for how many ticks the server has sent nothing, and pings a quiet server. Node.js reads its sockets between any two
 * ticks, so a blocked event loop adds one tick at most.
 */
export const silentTicks$ = (connection: NatsConnection, heartbeatMs: number): Observable<number> =>
  defer(() => {
    let ticks = 0;
    let pongs = 0;
    let lastProgress = -1;
    let isPinging = false;
    const ping = async (): Promise<void> => {
      isPinging = true;
      try {
        await connection.flush();
        pongs++;
      } catch {
        // The connection was lost, which the client reports separately.
      }
      isPinging = false;
    };
    return interval(heartbeatMs / TICKS_PER_HEARTBEAT).pipe(
      map(() => {
        const progress = pongs + (socketOf(connection)?.bytesRead ?? 0);
        ticks = progress === lastProgress ? ticks + 1 : 0;
        lastProgress = progress;
        if (ticks > 0 && !isPinging) void ping();
        return ticks;
      }),
    );
  });
