import type { RuntimeContext } from './runtime-context.js';

const loggedByNode = new WeakMap<RuntimeContext, Set<string>>();

/** Logs a warning, unless this node has already logged one on the same topic. A topic must not contain keys or other unbounded data. */
export const warnOnce = (context: RuntimeContext, topic: string, detail = '', ...details: [object?]): void => {
  const logged = loggedByNode.get(context) ?? new Set();
  if (logged.has(topic)) return;
  loggedByNode.set(context, logged.add(topic));
  context.logger.warn(topic + detail, ...details);
};
