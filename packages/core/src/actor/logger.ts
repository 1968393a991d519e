import { oneLine } from '../text/one-line.js';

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

const nothing = (): void => {};

export const silentLogger: Logger = { debug: nothing, info: nothing, warn: nothing, error: nothing };

/** Creates the default logger, which writes warnings and errors to the console (stderr where there is one), prefixed with `node`. */
export const consoleLogger = (node: string): Logger => {
  // Pass the message as an argument, or the console would treat a "%s" in it as a placeholder for `details`.
  const line = (message: string, details?: object): unknown[] =>
    details ? ['%s', `synod, node ${node}: ${message}`, details] : [`synod, node ${node}: ${message}`];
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

const wantsDetailsFirst = (logger: object): logger is PinoLogger =>
  typeof (logger as PinoLogger).bindings === 'function' && typeof (logger as PinoLogger).child === 'function';

/** Adapts the application's logger to Synod's calling convention. Keeps each message on one line, since it may contain caller input. */
export const adaptLogger = (logger: Logger | PinoLogger): Logger => {
  if (logger === silentLogger) return logger;
  if (wantsDetailsFirst(logger))
    return levels(
      (level) =>
        (message, details = {}) =>
          logger[level](details, oneLine(message)),
    );
  const own = levels(
    (level) => (message, details) => (details === undefined ? logger[level](oneLine(message)) : logger[level](oneLine(message), details)),
  );
  // Inherit from the original logger, because the application's services may use its other methods.
  return Object.create(logger, Object.getOwnPropertyDescriptors(own)) as Logger;
};

const levels = (say: (level: keyof Logger) => Logger['info']): Logger => ({
  debug: say('debug'),
  info: say('info'),
  warn: say('warn'),
  error: say('error'),
});
