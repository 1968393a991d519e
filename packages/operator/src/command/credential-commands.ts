import { randomBytes } from 'node:crypto';
import { usageError } from '../view/cli-error.js';
import type { Command } from './command-interface.js';
import { credentialsFrom } from './token.js';

const SECRET_BYTES = 32;

export const secret: Command = {
  usage: 'secret',
  summary: 'prints a new random value for SYNOD_SECRET',
  help: `Give the same value to all nodes and clients of one cluster, and to this command. Anyone who has it can read and change all data.

  export SYNOD_SECRET=$(synod secret)
  (umask 077; synod secret > secret)      for SYNOD_SECRET_FILE`,
  options: ['help'],
  words: 0,
  run: async ({ print }) => {
    print(randomBytes(SECRET_BYTES).toString('hex'));
  },
};

/** `synod token`: prints the read-only token. */
export const readToken: Command = {
  usage: 'token',
  summary: 'prints the read-only token that the live page asks for',
  help: `The token shows the status and events of all nodes, but allows no change, and no access to the data. It is derived from
SYNOD_SECRET, or else from SYNOD_TOKEN, and is valid for as long as the nodes accept that. No node is contacted.

  curl -H "Authorization: Bearer $(synod token)" 10.0.0.1:7300/status`,
  options: ['token', 'help'],
  words: 0,
  run: async ({ token, env, print }) => {
    const [first] = credentialsFrom(token, env).readTokens;
    if (first === undefined)
      throw usageError('token: set SYNOD_SECRET or SYNOD_TOKEN, or its _FILE form, to the value that the nodes have');
    print(first);
  },
};
