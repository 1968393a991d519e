import type { Quorums } from '@synod/core';
import { ruleReference } from '@synod/core/internal';

export const QUORUM_RULE_SYNTAX = `the name of a rule, with any arguments as JSON, such as fastMajority or 'fastCounts({"fast":4})'`;

/** Parses a quorum rule for a membership change. Returns undefined if the syntax is invalid. */
export const parseQuorumRule = (text: string): Quorums | undefined => {
  const [, name, json] = /^(\w+)(?:\((.+)\))?$/s.exec(text) ?? [];
  if (name === undefined) return undefined;
  try {
    return ruleReference({ name, given: json === undefined ? undefined : JSON.parse(json) });
  } catch {
    return undefined;
  }
};
