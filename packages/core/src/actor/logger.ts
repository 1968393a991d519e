import { oneLine } from '../text/sanitize-line.js';
import { stackLinesOf } from '../text/stack-lines.js';

/**
 * Receives a node's log messages for operators. `details` is plain data. `console` and the loggers of pino and winston can be used
 * unchanged.
 */
export interface Logger {
  debug(message: string, details?: object): void;
  info(message: string, details?: object): void;
  warn(message: string, details?: object): void;
  error(message: string, details?: object): void;
}

const noop = (): void => {};

export const silentLogger: Logger = { debug: noop, info: noop, warn: noop, error: noop };

/** Creates the default logger, which writes warnings and errors to the console (stderr where there is one), prefixed with `node`. */
export const consoleLogger = (node: string): Logger => {
  // Pass the message as an argument, or the console would treat a "%s" in it as a placeholder for `details`.
  const line = (message: string, details?: object): unknown[] => {
    const [text, stack] = [`synod, node ${node}: ${message}`, stackLinesOf(details)];
    return details && stack === undefined ? ['%s', text, details] : [text + (stack ?? '')];
  };
  return {
    ...silentLogger,
    warn: (message, details) => console.warn(...line(message, details)),
    error: (message, details) => console.error(...line(message, details)),
  };
};

/** A pino logger, which takes the details first. It is recognized by its extra methods. */
interface PinoLogger extends Record<keyof Logger, (details: object, message: string) => void> {
  bindings(): object;
  child(bindings: object): unknown;
}

const isPinoLogger = (logger: object): logger is PinoLogger =>
  typeof (logger as PinoLogger).bindings === 'function' && typeof (logger as PinoLogger).child === 'function';

/** Adapts the application's logger to Synod's calling convention. Keeps each message on one line, since it may contain caller input. */
export const adaptLogger = (logger: Logger | PinoLogger): Logger => {
  if (logger === silentLogger) return logger;
  if (isPinoLogger(logger))
    return createLogger(
      (level) =>
        (message, details = {}) =>
          logger[level](details, oneLine(message)),
    );
  const adapted = createLogger(
    (level) => (message, details) => (details === undefined ? logger[level](oneLine(message)) : logger[level](oneLine(message), details)),
  );
  // Inherit from the original logger, because the application's services may use its other methods.
  return Object.create(logger, Object.getOwnPropertyDescriptors(adapted)) as Logger;
};

const createLogger = (methodFor: (level: keyof Logger) => Logger['info']): Logger => ({
  debug: methodFor('debug'),
  info: methodFor('info'),
  warn: methodFor('warn'),
  error: methodFor('error'),
});
