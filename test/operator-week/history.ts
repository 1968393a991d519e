import type { MemberRole } from '@synod/core';

/** A quorum rule by its shape, which `quorumRuleFor` fits to a set of voters. */
export type QuorumShape = 'majority' | 'small writes' | 'small elections' | 'weighted' | 'two thirds';

export interface GroupSpec {
  readonly name: string;
  /** Default: Multi-Paxos. `variant` is Multi-Paxos under a name of its own, whose previous program knows only majority quorums. */
  readonly protocol?: 'fast' | 'variant';
  /** The argument of `initialMembers`. */
  readonly members?: readonly string[];
  readonly election?: readonly string[];
  readonly quorums?: QuorumShape;
}

export interface Deployment {
  /** The initial nodes. */
  readonly nodes: readonly string[];
  /** The roles of the initial nodes that lack some. */
  readonly roles?: Readonly<Record<string, readonly MemberRole[]>>;
  readonly groups: readonly GroupSpec[];
  readonly clients?: readonly string[];
  /** False for a development setup, whose nodes found a cluster by themselves. */
  readonly needsInit?: boolean;
  readonly seeds?: readonly string[];
  readonly autoJoin?: boolean;
  /** Compacts the logs every few commands, so that a node that was down needs a snapshot. */
  readonly shortLogs?: boolean;
  /** Gives each link one of several delays. */
  readonly slowLinks?: boolean;
}

/** An edit of a group's program that adds `fastPaxos({ startedAs })`. */
export interface ProtocolEdit {
  /** The argument of `quorums(…)`, if there is such a part. `home site` is a custom rule. */
  readonly quorums?: QuorumShape | 'home site';
  /** The rule has no fast quorums. */
  readonly classic?: boolean;
  /** A mistake in the group's identity. Only the machines of one roll get it. */
  readonly slip?: 'no startedAs' | 'other startedAs' | 'other initialQuorums';
}

export type Resource = 'memory' | 'disk';

/** An input of a restore: a node's current volume, the volume that was unmounted last, or its snapshot. */
export interface CopySpec {
  readonly node: string;
  readonly of: 'volume' | 'unmounted' | 'snapshot';
}

/** The arguments of each step. `steps.ts` describes and performs them. */
export interface StepArguments {
  wait: { ms: number };
  start: { nodes: readonly string[] };
  crash: { nodes: readonly string[] };
  stop: { nodes: readonly string[] };
  interrupt: { node: string; afterEvents: number };
  partition: { nodes: readonly string[] };
  heal: object;
  fill: { nodes: readonly string[]; resource: Resource };
  loseVolume: { nodes: readonly string[] };
  unmount: { nodes: readonly string[] };
  remount: { nodes: readonly string[] };
  snapshot: { nodes: readonly string[] };
  mountSnapshot: { nodes: readonly string[] };
  forgetJoin: { node: string };
  rollBack: { node: string };
  provision: { node: string };
  change: {
    /** Default: all groups. */
    group?: string;
    add?: readonly string[];
    remove?: readonly string[];
    replace?: readonly string[];
    roles?: Readonly<Record<string, readonly MemberRole[]>>;
    quorums?: QuorumShape;
    /** The operator continues without waiting for the result. */
    inBackground?: boolean;
    /** The operator leaves the removed nodes running. */
    keepsRunning?: boolean;
  };
  rollingRestart: { nodes: readonly string[] };
  roll: {
    /** Default: all groups. */
    group?: string;
    /** Default: the group's first program. */
    to?: ProtocolEdit;
    /** The members and clients that get the program. */
    nodes: readonly string[];
    /** They restart together, instead of one by one. */
    atOnce?: boolean;
    /** The operator goes back in two rolls if `synod why` advises that. */
    followsAdvice?: boolean;
  };
  deploy: { group: GroupSpec };
  backup: object;
  restore: { copies: readonly CopySpec[]; withBackup?: boolean };
  restoreInPlace: { restored: readonly string[]; emptied: readonly string[]; order: readonly string[]; pauseMs: number };
  check: object;
  repair: object;
}

export type Step = { [Name in keyof StepArguments]: Readonly<{ do: Name } & StepArguments[Name]> }[keyof StepArguments];

/** A deployment and its operator's steps, as plain JSON. Any list of steps is valid: a step that does not apply does nothing. */
export interface History {
  /** Determines the timing of the nodes and links. */
  readonly seed: number;
  readonly deployment: Deployment;
  readonly steps: readonly Step[];
}

/** Returns JSON with one step per line. */
export const formatHistory = ({ seed, deployment, steps }: History): string =>
  `{"seed":${seed},"deployment":${JSON.stringify(deployment)},"steps":[\n${steps.map((step) => `  ${JSON.stringify(step)}`).join(',\n')}\n]}`;
