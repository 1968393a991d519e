import type { Address } from '../../../../actor/address.js';
import { type BuiltInEvent, emitEvent } from '../../../../status/events.js';
import type { RepairOthers } from '../../../../wiring/repair-others.js';
import { Kind } from '../../messages/kinds.js';
import type { CopyRequest, CopyResponse } from '../../messages.js';
import type { CatchUpClient } from '../catch-up/catch-up-client.js';
import type { WriteConfirmer } from '../confirmation/write-confirmer.js';
import type { HealthContext } from '../health/health-context.js';
import type { HealthRecord } from '../health/health-record.js';
import type { ReplicaRepair } from '../health/replica-repair.js';
import type { StateSaver } from '../health/state-saver.js';
import type { ReplicaRecovery } from '../replica-recovery.js';
import type { DivergenceHandler } from './divergence-handler.js';
import type { StateAuditor } from './state-auditor.js';

/** Time in ms without progress on any replica after which the command ends. */
const TIMEOUT_MS = 10_000;
/** Log time in ms after which a request is obsolete. A delayed message must not replace a state. */
const REQUEST_TTL_MS = 60_000;
/** Max number of snapshots that a replica fetches and refuses for one command, because it has voted for other writes in their round. */
const MAX_REFUSED_SNAPSHOTS = 3;
/** Time in ms by which the next request may be overdue before a replica takes an unfinished command as ended. */
const REQUEST_TIMEOUT_MS = 2000;

/** Why a replica has not copied the state, by its last response. */
const OBSTACLES: Readonly<Record<Exclude<CopyResponse['stage'], 'copied'> | 'silent', string>> = {
  silent: 'has not responded. Start it',
  copying: 'has not received the state in time',
  unsaved: 'cannot save its own state first. Make room on its disk, or add --discard-unsaved if that state is not needed',
  busy: 'cannot copy a state now. See "synod why"',
};

/** An operator's command on the chosen replica. */
interface Command {
  readonly id: number;
  readonly discardUnsaved: boolean;
  /** The last response of each replica that must copy the state. */
  readonly responses: Map<string, CopyResponse | undefined>;
  /** The replica sends no request until it has executed the slots below this one, because a snapshot must not be older than its receiver. */
  readonly commit: number;
  next: number;
  hasBegun: boolean;
  progressedAt: number;
}

interface ManualRepairParts {
  readonly catchUp: Pick<CatchUpClient, 'abandonSnapshot' | 'commit' | 'fetchedFragments'>;
  readonly saver: Pick<StateSaver, 'isWaitingToRetry' | 'prepare' | 'progress' | 'reset' | 'retryNow'>;
  readonly repair: Pick<ReplicaRepair, 'abandon' | 'noteProgress'>;
  readonly divergence: Pick<DivergenceHandler, 'allies'>;
  readonly confirmer: Pick<WriteConfirmer, 'checkClaims' | 'onChosen' | 'withdraw'>;
  readonly record: Pick<HealthRecord, 'isWriting'>;
  readonly replicaRecovery: Pick<ReplicaRecovery, 'resumeServing'>;
  readonly auditor: Pick<StateAuditor, 'cancel' | 'compareAgain'>;
}

/** The operator's command that makes the other replicas copy one replica's state, on that replica and on the others. (`RULES.md` §13) */
export class ManualRepair {
  /** A command whose replica must first prove that it has all acknowledged writes. Nothing is replaced until then. */
  #candidate: { readonly discardUnsaved: boolean; readonly since: number } | undefined;
  #command: Command | undefined;
  /** The last command of another replica. */
  #request:
    | { readonly id: number; readonly donor: string; readonly discardUnsaved: boolean; isCopied: boolean; refusals: number }
    | undefined;
  /** When the last request of that command arrived. */
  #requestedAt = 0;

  constructor(
    private readonly healthContext: HealthContext,
    private readonly parts: ManualRepairParts,
  ) {}

  /** True while the others are asked to copy this replica's state, which therefore cannot be outvoted. */
  get isChosen(): boolean {
    return this.#command !== undefined;
  }

  /** True while another replica's command allows the loss of this replica's state, if that cannot be saved. */
  get mayDiscard(): boolean {
    return this.#request?.discardUnsaved === true && this.#isCopyRequested;
  }

  /** True while another replica's command asks this one to copy its state. */
  get #isCopyRequested(): boolean {
    const { context, retryMs } = this.healthContext;
    return this.#request?.isCopied === false && context.now() < this.#requestedAt + REQUEST_TIMEOUT_MS + retryMs;
  }

  onRepairOthers({ discardUnsaved }: RepairOthers): void {
    if (this.isChosen || this.#candidate !== undefined) return;
    this.#candidate = { discardUnsaved, since: this.healthContext.context.now() };
    this.onCopyRequestTimer();
  }

  #checkCandidate(discardUnsaved: boolean, since: number): void {
    const { context, effects, retryMs, self } = this.healthContext;
    const refusal = this.#refusal;
    if (refusal !== undefined) return this.#end('refused', refusal);
    const claims = this.parts.confirmer.checkClaims(since);
    if (claims === 'included') return this.#begin(discardUnsaved);
    if (claims === 'superseded') return this.#end('refused', 'another repair or a tie-break is choosing a state. Wait for its outcome');
    if (context.now() < since + TIMEOUT_MS) return effects.startTimer('copyRequest', retryMs, { kind: Kind.copyRequestTimer });
    this.#end('refused', `${self} has not been able to verify that it has all acknowledged writes. ${LOSS_ADVICE}`);
  }

  #begin(discardUnsaved: boolean): void {
    const { healthContext } = this;
    const { catchUp, saver, divergence, replicaRecovery } = this.parts;
    const { context, replica } = healthContext;
    this.#candidate = undefined;
    const { allies } = divergence;
    const responses = new Map(healthContext.peers.filter((node) => !allies.includes(node)).map((node) => [node, undefined]));
    this.#command = {
      id: context.random.uint32(),
      discardUnsaved,
      responses,
      commit: catchUp.commit,
      next: replica.next,
      hasBegun: false,
      progressedAt: context.now(),
    };
    context.logger.warn(
      `the operator has chosen the state of this node, and ${[...responses.keys()].join(', ') || 'no node'} must copy it`,
    );
    this.parts.auditor.cancel();
    if (!replica.health.isServing) {
      catchUp.abandonSnapshot();
      saver.reset();
      replica.health.report({ kind: 'chosen' });
      replicaRecovery.resumeServing();
    }
    this.onCopyRequestTimer();
  }

  get #refusal(): string | undefined {
    const { replica, membershipView, self } = this.healthContext;
    const { status, record, source } = replica.health.current;
    if (!membershipView.learners.includes(self) || replica.next === 0) return `${self} has no state of this group. Choose another node`;
    if (replica.guardsWrites && (status.cause === 'outvoted' || status.cause === 'replay differs'))
      return `the state of ${self} differs from the acknowledged one: ${status.reason}. ${LOSS_ADVICE}`;
    if (status.state === 'serving' || status.cause === 'tied' || (status.state === 'checking' && status.cause === 'outvoted'))
      return undefined;
    // The hooks cannot be reverted, and after a restart the state may be only an older checkpoint.
    const isIntact = replica.repair === undefined && replica.next >= ((record ?? source)?.next ?? 0);
    if (status.state === 'repairing' && status.cause === 'outvoted' && isIntact) return undefined;
    return `the replica of ${self} is ${status.state}: ${status.reason}. Choose another node`;
  }

  onCopyRequestTimer(): void {
    if (this.#candidate !== undefined) return this.#checkCandidate(this.#candidate.discardUnsaved, this.#candidate.since);
    const command = this.#command;
    if (command === undefined) return;
    const { healthContext } = this;
    const { context, effects, replica, retryMs } = healthContext;
    const isBehind = replica.next < command.commit;
    if (isBehind && replica.next > command.next) [command.next, command.progressedAt] = [replica.next, context.now()];
    if (!isBehind && !command.hasBegun) this.parts.confirmer.onChosen();
    command.hasBegun ||= !isBehind;
    const waiting = [...command.responses].flatMap(([node, response]) => (isFinal(response) ? [] : [node]));
    if (waiting.length === 0 || context.now() - command.progressedAt >= TIMEOUT_MS) return this.#finish(command, isBehind);
    const { id, discardUnsaved } = command;
    if (!isBehind) healthContext.sendToLearners({ kind: Kind.copyRequest, id, time: Math.floor(replica.time), discardUnsaved }, waiting);
    effects.startTimer('copyRequest', retryMs, { kind: Kind.copyRequestTimer });
  }

  onCopyResponse(response: CopyResponse, { node }: Address): void {
    const command = this.#command;
    const last = command?.responses.get(node);
    if (command?.id !== response.id || !command.responses.has(node) || isFinal(last)) return;
    if (response.progress !== last?.progress) command.progressedAt = this.healthContext.context.now();
    command.responses.set(node, response);
  }

  #finish({ responses }: Command, isBehind: boolean): void {
    const { self } = this.healthContext;
    if (isBehind)
      return this.#end('refused', `${self} cannot catch up with the log, so the others cannot copy its state. ${RESTORE_ADVICE}`);
    const obstacles = [...responses].flatMap(([node, response]) =>
      response?.stage === 'copied' ? [] : [`Node ${node} ${OBSTACLES[response?.stage ?? 'silent']}`],
    );
    if (obstacles.length === 0) this.#end('repaired');
    else this.#end('incomplete', `not every replica has copied the state of ${self}. ${obstacles.join('. ')}. Then repeat the repair`);
  }

  #end(outcome: BuiltInEvent<'repair ended'>['outcome'], reason?: string): void {
    const { healthContext } = this;
    const copied = [...(this.#command?.responses ?? [])].flatMap(([node, response]) => (response?.stage === 'copied' ? [node] : []));
    const hasRun = this.isChosen;
    this.#command = this.#candidate = undefined;
    this.parts.confirmer.withdraw();
    emitEvent(healthContext.effects, { event: 'repair ended', outcome, copied, ...(reason && { reason }) });
    if (hasRun) this.parts.auditor.compareAgain();
  }

  onCopyRequest({ id, time, discardUnsaved = false }: CopyRequest, { node: donor }: Address): void {
    const { healthContext } = this;
    const { catchUp, saver, repair, record } = this.parts;
    const { health } = healthContext.replica;
    if (!healthContext.peers.includes(donor) || healthContext.replica.time > time + REQUEST_TTL_MS) return;
    const respond = (stage: CopyResponse['stage']): void =>
      healthContext.sendToLearners({ kind: Kind.copyResponse, id, stage, progress: saver.progress + catchUp.fetchedFragments }, [donor]);
    if (this.isChosen) return respond('busy');
    const isNew = this.#request?.id !== id;
    // Two commands at once would otherwise cancel each other's transfers, which count as progress.
    if (this.#isCopyRequested && this.#request?.donor !== donor) return respond('busy');
    this.#requestedAt = healthContext.context.now();
    if (isNew) this.#request = { id, donor, discardUnsaved, isCopied: false, refusals: 0 };
    if (isNew) saver.retryNow();
    if (this.#request?.isCopied) return respond(record.isWriting ? 'copying' : 'copied');
    if (this.#request?.refusals === MAX_REFUSED_SNAPSHOTS) return respond('busy');
    if (!this.#isCopyingFrom(donor)) {
      health.report({ kind: 'overruled', donor });
      if (!this.#isCopyingFrom(donor)) return respond('busy');
      this.parts.auditor.cancel();
      catchUp.abandonSnapshot();
    }
    repair.noteProgress();
    respond(saver.prepare() || !saver.isWaitingToRetry ? 'copying' : 'unsaved');
  }

  /** Call when the snapshot of `donor` has replaced the state, before the replica serves again. */
  afterInstall(donor: string): void {
    // Another replica than the chosen one may have joined the command's round with a state that differs.
    if (this.#request?.donor === donor && this.healthContext.replica.health.needsSnapshot) this.#request.isCopied = true;
    if (this.isChosen) this.#end('incomplete', `${this.healthContext.self} has replaced its own state to catch up. ${RESTORE_ADVICE}`);
  }

  /** Call when a fetched snapshot may not replace the state. Each transfer counts as progress, so no timeout would end their repetition. */
  onSnapshotRefused(): void {
    const { replica } = this.healthContext;
    const { repair } = this.parts;
    if (this.#request === undefined || replica.health.current.status.cause !== 'tied') return;
    if (++this.#request.refusals === MAX_REFUSED_SNAPSHOTS) repair.abandon();
  }

  #isCopyingFrom(donor: string): boolean {
    return this.healthContext.replica.health.current.source?.donors.join() === donor;
  }
}

const LOSS_ADVICE =
  'Nothing was replaced. Start the nodes that are down, or choose another node. Only a restore can give up acknowledged writes (docs/backup.md)';

const RESTORE_ADVICE =
  'Restore its saved state instead, after making room if it could not save that (docs/troubleshooting.md#undo-a-repair)';

const isFinal = (response: CopyResponse | undefined): boolean => response?.stage === 'copied' || response?.stage === 'unsaved';
