/** Each timeout's default in ms, and the min number of round trips that it must span. */
const TIMEOUTS = {
  retry: { defaultMs: 300, roundTrips: 1.5 },
  election: { defaultMs: 400, roundTrips: 2 },
  fastRound: { defaultMs: 100, roundTrips: 1.5 },
  epaxosRetry: { defaultMs: 200, roundTrips: 1.5 },
  epaxosRecovery: { defaultMs: 500, roundTrips: 4 },
} as const;

/** Returns the options of a protocol. They raise each timeout whose default is too short for the distances. */
export const optionsOf = ({ protocol, roundTripMs = 0 }: { readonly protocol: string; readonly roundTripMs?: number }) => {
  const raised = (name: keyof typeof TIMEOUTS): number | undefined => {
    const ms = Math.ceil(TIMEOUTS[name].roundTrips * roundTripMs);
    return ms > TIMEOUTS[name].defaultMs ? ms : undefined;
  };
  const isEPaxos = protocol === 'epaxos';
  const retry = raised(isEPaxos ? 'epaxosRetry' : 'retry');
  const election = isEPaxos ? undefined : raised('election');
  const recovery = isEPaxos ? raised('epaxosRecovery') : undefined;
  const fastRound = protocol === 'fastPaxos' ? raised('fastRound') : undefined;
  return {
    ...(retry && { retry }),
    ...(election && { election: { min: election } }),
    ...(recovery && { timeout: recovery }),
    ...(fastRound && { fast: { timeout: fastRound } }),
  };
};
