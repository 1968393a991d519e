import { allFaults, rough, simulate } from '@synod/core/simulation';
import { describe, expect, test } from 'vitest';
import { subjectOf } from '../simulator/src/campaign.js';
import { PROTOCOLS } from '../simulator/src/protocols.js';
import { byTier, seeds } from '../support/tier.js';

const OVERLOADED = Object.keys(PROTOCOLS).filter((name) => name.includes('-overload-'));

// In CI, the control runs of the planted bugs cover the commands, reads and links of Multi-Paxos.
describe.each(byTier(['fast-paxos-overload-mixed'], OVERLOADED))('%s', (protocol) => {
  test.each(seeds(1, 6))('serves every call within 10 s after a surge, seed %i', (seed) => {
    const { verdict } = simulate({ ...subjectOf(protocol, 3), seed, duration: byTier(4000, 10_000), recovery: 10_000 });
    expect(verdict).toEqual({ verdict: 'passed' });
  });

  test.each(seeds(1, 6))('holds every invariant and recovers from a surge under all faults, seed %i', (seed) => {
    const { verdict } = simulate({ ...subjectOf(protocol, 3), seed, duration: byTier(4000, 10_000), faults: allFaults, network: rough });
    expect(verdict).toEqual({ verdict: 'passed' });
  });
});
