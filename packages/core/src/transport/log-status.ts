import type { Logger } from '../actor/logger.js';
import { logEvent } from '../status/events.js';

/** Logs a warning about a status that the transport also reports, unless the program prints that status as an event. */
export const logStatus = (
  logger: Logger,
  status: 'disconnected' | 'unreachable' | 'slow' | 'refused',
  ...line: [message: string, details?: object]
): void => logEvent(logger, `transport:${status}`, ...line);
