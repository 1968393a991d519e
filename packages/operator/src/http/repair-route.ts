import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Node } from '@synod/core';
import { fieldsOf, json, stringField } from './http-helpers.js';

/** `POST /repair`: makes the other replicas of a group copy this node's state. */
export const repair = async (node: Node, request: IncomingMessage, response: ServerResponse): Promise<void> => {
  const fields = await fieldsOf(request, ['group', 'discardUnsaved']);
  // The cast is safe because the node rejects a missing group.
  const group = stringField(fields, 'group') as string;
  json(response, 200, { group, copied: await node.repairOthers({ group, discardUnsaved: fields.discardUnsaved === true }) });
};
