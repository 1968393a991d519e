import { quorums } from 'synod';
import { type Plugin, plugin } from 'synod/core/multi-paxos';
import { type FastQuorums, fastMajority, type RecoveryRule, recovery } from 'synod/fast-paxos';

/** The nodes of the home site are the fast quorum, so an uncontended command does not wait for a remote site. */
export const homeQuorums =
  (home: readonly string[]): FastQuorums =>
  (members) => {
    const site = home.filter((node) => members.includes(node));
    // With a single home node left, every election would depend on it.
    if (site.length < 2) return fastMajority(members);
    const isMajority = (nodes: ReadonlySet<string>) => members.filter((node) => nodes.has(node)).length > members.length / 2;
    return {
      members,
      isFast: (nodes) => site.every((node) => nodes.has(node)),
      // A new leader must learn what the home site may have chosen.
      isPhase1: (nodes) => isMajority(nodes) && site.some((node) => nodes.has(node)),
      isPhase2: isMajority,
      fingerprint: `home(${[...site].sort()};${[...members].sort()})`,
    };
  };

/** Colliding nodes win in turn, so the node closest to the acceptors cannot win every collision. */
export const roundRobin: RecoveryRule = ({ slot, votes }) => {
  const origins = votes.map(({ value }) => value.origin).sort();
  return votes.find(({ value }) => value.origin === origins[slot % origins.length]);
};

/** The plug-in: one part for a group that runs `fastPaxos()`. */
export const homeSite = (home: readonly string[]): Plugin =>
  plugin({ name: 'home-site/1' }, quorums(homeQuorums(home)), recovery(roundRobin));
