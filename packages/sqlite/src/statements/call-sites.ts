/**
 * Returns up to `limit` stack frames, starting with the caller's. After an `await`, V8 appends the async functions that wait for the
 * running one. It follows only promises that have a single reaction, so the list may end early.
 */
export const callSites = (limit: number): readonly NodeJS.CallSite[] => {
  const { prepareStackTrace, stackTraceLimit } = Error;
  const holder: { stack?: unknown } = {};
  // Unlike an assignment, `Reflect.set` does not throw if `Error` is frozen.
  Reflect.set(Error, 'prepareStackTrace', (_: unknown, sites: unknown) => sites);
  Reflect.set(Error, 'stackTraceLimit', limit);
  try {
    Error.captureStackTrace(holder, callSites);
    return Array.isArray(holder.stack) ? holder.stack : [];
  } finally {
    Reflect.set(Error, 'prepareStackTrace', prepareStackTrace);
    Reflect.set(Error, 'stackTraceLimit', stackTraceLimit);
  }
};

/** True if `site` is an `await` further down in the function that made `call`. */
export const isAwaitAfter = (site: NodeJS.CallSite, call: NodeJS.CallSite): boolean =>
  site.isAsync() &&
  site.getFileName() === call.getFileName() &&
  site.getEnclosingLineNumber() === call.getEnclosingLineNumber() &&
  site.getEnclosingColumnNumber() === call.getEnclosingColumnNumber() &&
  site.getPosition() > call.getPosition();
