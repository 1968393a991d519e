import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Node } from '@synod/core';
import { fieldsOf, json, numberField, stringField } from './http-helpers.js';

/**
 * `POST /skip`: cancels a batch of commands that this node has quarantined (stopped executing the log at), by recording in the log that it
 * has no effect.
 */
export const skip = async (node: Node, request: IncomingMessage, response: ServerResponse): Promise<void> => {
  const fields = await fieldsOf(request, ['group', 'slot', 'commands', 'force']);
  // The casts are safe because the node rejects missing or malformed values.
  const [group, slot] = [stringField(fields, 'group') as string, numberField(fields, 'slot') as number];
  const commands = fields.commands as readonly number[] | undefined;
  await node.skip({ group, slot, ...(commands !== undefined && { commands }), force: fields.force === true });
  json(response, 200, { group, slot });
};
