import { ConfigurationError, majority, type QuorumSystem, type Quorums } from '@synod/core';
import { quorumsOf, refuse } from '@synod/core/consensus';
import { nameOf, type ProgramQuorums, type QuorumRule, RULES, ruleKey, ruleOf, type VotersAndRule, votersOf } from '@synod/core/internal';
import { FAST_RULES, fastMajority, fastQuorumsOf, isFastSystem } from '../quorums.js';

/** Max number of voters for which the log stores a custom rule as lists of nodes. Their number grows exponentially. */
const MAX_LISTED_VOTERS = 9;

/** Builds the quorums of a rule of either protocol. Throws `ConfigurationError` (`BAD_QUORUMS`). */
const eitherQuorumsOf = (voters: readonly string[], rule: Quorums): QuorumSystem =>
  (isFastSystem(rule(voters)) ? fastQuorumsOf : quorumsOf)(voters, rule);

/** Returns the minimal sets of `members` that satisfy `isQuorum`, in an order that is the same on all nodes. */
const minimalSets = (members: readonly string[], isQuorum: (nodes: ReadonlySet<string>) => boolean): readonly (readonly string[])[] => {
  const sorted = [...members].sort();
  const subsets = Array.from({ length: 2 ** sorted.length }, (_, bits) => sorted.filter((_node, i) => bits & (1 << i)));
  const holds = (nodes: readonly string[]): boolean => isQuorum(new Set(nodes));
  return subsets.filter((nodes) => holds(nodes) && !nodes.some((node) => holds(nodes.filter((other) => other !== node))));
};

/**
 * Returns a rule in the form that the log stores, or the reason why it does not fit the voters. A custom rule is stored as its quorums, so
 * that no change or removal of a plug-in changes the meaning of old votes.
 */
const describe = (voters: readonly string[], rule: Quorums): QuorumRule | string => {
  try {
    const system = eitherQuorumsOf(voters, rule);
    const named = nameOf(rule);
    if (named !== undefined) return named;
    if (voters.length > MAX_LISTED_VOTERS) refuse(`a group can switch to a custom rule only with up to ${MAX_LISTED_VOTERS} voters`);
    const given = {
      phase1: minimalSets(voters, (nodes) => system.isPhase1(nodes)),
      phase2: minimalSets(voters, (nodes) => system.isPhase2(nodes)),
    };
    if (!isFastSystem(system)) return { name: 'sets', given };
    return { name: 'fastSets', given: { ...given, fast: minimalSets(voters, (nodes) => system.isFast(nodes)) } };
  } catch (error) {
    return error instanceof ConfigurationError ? error.message : `the quorum rule threw ${error}`;
  }
};

/** Returns `describe` for one rule, with a cache, because a leader asks at each heartbeat. */
const describer = (rule: Quorums): ((configuration: VotersAndRule) => QuorumRule | string) => {
  const cache = new WeakMap<VotersAndRule['members'], QuorumRule | string>();
  return (configuration) => {
    return cache.getOrInsertComputed(configuration.members, () => describe(votersOf(configuration), rule));
  };
};

const isFastRule = ({ name }: QuorumRule): boolean => Object.hasOwn(FAST_RULES, name);

const fits = (configuration: VotersAndRule, named: QuorumRule): boolean => {
  try {
    eitherQuorumsOf(votersOf(configuration), ruleOf(named, { ...RULES, ...FAST_RULES }));
    return true;
  } catch {
    return false;
  }
};

/** Returns the quorums of a program with `startedAs`. `rule` is that of its `quorums(…)` part. */
export const programQuorums = (startedFast: boolean, initial: Quorums, rule: Quorums | undefined, isInherited = false): ProgramQuorums => {
  const [describeInitial, describeWanted] = [describer(initial), describer(rule ?? fastMajority)];
  return {
    wanted(configuration) {
      const { quorums } = configuration;
      // A program without a rule of its own leaves an operator's choice among the fast rules alone.
      if ((rule === undefined || isInherited) && quorums !== undefined && !quorums.byProgram && isFastRule(quorums)) return quorums;
      // In release 0.13, a later version of a value inherited no rule, and so switched its group to the default. The stored rule wins.
      if (isInherited && quorums?.name === 'fastMajority') return quorums;
      const wanted = describeWanted(configuration);
      return typeof wanted === 'string' ? wanted : { ...wanted, byProgram: true };
    },
    active(configuration) {
      const active = configuration.quorums ?? describeInitial(configuration);
      return typeof active === 'string' ? { name: 'custom' } : active;
    },
    fits,
    successor({ quorums }, next) {
      if (quorums !== undefined && ruleKey(quorums) === ruleKey(next)) return quorums;
      if (isFastRule(next) === startedFast) return next;
      return { ...next, replaces: quorums?.replaces !== undefined ? quorums.replaces : (quorums ?? nameOf(initial) ?? null) };
    },
    rollback(configuration) {
      const replaced = configuration.quorums?.replaces ?? describeInitial(configuration);
      if (typeof replaced !== 'string' && fits(configuration, replaced)) return { rule: replaced, isFallback: false };
      return { rule: nameOf(startedFast ? fastMajority : majority) as QuorumRule, isFallback: true };
    },
  };
};
