import type { IncomingMessage, ServerResponse } from 'node:http';
import { type MemberChanges, type Node, RefusedError } from '@synod/core';
import { finalize } from 'rxjs';
import { parseQuorumRule, QUORUM_RULE_SYNTAX } from '../parse-quorum-rule.js';
import { errorBodyOf, fieldsOf, json, line, numberField, stringArrayField, stringField, stringListsField } from './http-helpers.js';

type Action = (node: Node, request: IncomingMessage, response: ServerResponse) => Promise<void>;

/** `POST /init`: lets a node without data found its cluster. */
export const init: Action = async (node, request, response) => {
  await fieldsOf(request, []);
  json(response, 200, { isInitialVoter: node.init() });
};

/** `POST /transfer`: transfers leadership from this node to another. */
export const transfer: Action = async (node, request, response) => {
  const fields = await fieldsOf(request, ['to', 'groups', 'deadline']);
  const to = stringField(fields, 'to');
  const groups = stringArrayField(fields, 'groups');
  const deadline = numberField(fields, 'deadline');
  const leaders = await node.transferLeadership({
    ...(to !== undefined && { to }),
    ...(groups && { groups }),
    ...(deadline && { deadline }),
  });
  json(response, 200, { leaders: Object.fromEntries(leaders) });
};

/**
 * `POST /clocks`: advances the replicated clock (log time) to the wall clocks, in the groups that this node leads. With this request the
 * operator confirms that the wall clocks are right.
 */
export const resyncLogTime: Action = async (node, request, response) => {
  const fields = await fieldsOf(request, ['groups', 'deadline']);
  const groups = stringArrayField(fields, 'groups');
  const deadline = numberField(fields, 'deadline');
  const forward = await node.resyncLogTime({ ...(groups && { groups }), ...(deadline && { deadline }) });
  json(response, 200, { forward: Object.fromEntries(forward) });
};

/** `POST /upgrade`: switches the groups that this node leads to the newest log format. */
export const switchFormat: Action = async (node, request, response) => {
  const groups = stringArrayField(await fieldsOf(request, ['groups']), 'groups');
  json(response, 200, { switched: await node.switchFormat(groups && { groups }) });
};

/**
 * `POST /members`: changes the membership. This can take arbitrarily long, so the response streams JSON lines: progress reports that say
 * what the change is waiting for, and then the outcome. Closing the connection does not cancel the change.
 */
export const changeMembers: Action = async (node, request, response) => {
  const fields = await fieldsOf(request, ['add', 'remove', 'replace', 'roles', 'quorums', 'force', 'deadline']);
  const rule = stringField(fields, 'quorums');
  const quorums = rule === undefined ? undefined : parseQuorumRule(rule);
  if (rule !== undefined && quorums === undefined) throw new RefusedError('BAD_CHANGE', `"quorums" must be ${QUORUM_RULE_SYNTAX}`);
  // The cast is safe because the node validates the role names.
  const roles = stringListsField(fields, 'roles') as MemberChanges['roles'];
  const changes: MemberChanges = {
    ...Object.fromEntries(['add', 'remove', 'replace'].map((field) => [field, stringArrayField(fields, field) ?? []])),
    ...(roles && { roles }),
    ...(quorums && { quorums }),
    force: fields.force === true,
    ...(request.url?.endsWith('?automatic') && { isApprovedJoin: true }),
  };
  const deadline = numberField(fields, 'deadline');
  response.writeHead(200, { 'content-type': 'application/x-ndjson', 'cache-control': 'no-store' });
  // Send the headers now, because the first progress line may take long.
  response.flushHeaders();
  await new Promise<void>((resolve) => {
    const subscription = node.members
      .change$(changes, deadline === undefined ? {} : { deadline })
      .pipe(finalize(() => resolve()))
      .subscribe({
        next: (progress) => response.write(`${line(progress)}\n`),
        error: (error) => response.end(`${line({ error: errorBodyOf(error) })}\n`),
        complete: () => response.end(`${line({ done: true, members: node.members.list() })}\n`),
      });
    response.once('close', () => subscription.unsubscribe());
  });
};

/**
 * `POST /skip`: cancels a batch of commands that this node has quarantined (stopped executing the log at), by recording in the log that it
 * has no effect.
 */
export const skip: Action = async (node, request, response) => {
  const fields = await fieldsOf(request, ['group', 'slot', 'commands', 'force']);
  // The casts are safe because the node rejects missing or malformed values.
  const [group, slot] = [stringField(fields, 'group') as string, numberField(fields, 'slot') as number];
  const commands = fields.commands as readonly number[] | undefined;
  await node.skip({ group, slot, ...(commands !== undefined && { commands }), force: fields.force === true });
  json(response, 200, { group, slot });
};
