import { createHmac, randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { TOKEN_FILE } from '@synod/core/internal/text';

const TOKEN_BYTES = 32;
const FILE_HEADER = 'synod-token-file';
const PROOF_HEADER = 'synod-token-proof';

/**
 * The token of a node that has no other credentials. It is new at each start, and kept in a file that only the node's user can read, so
 * access to the operator port follows access to the data.
 *
 * A refusal names that file. It also proves that the server at that very address knows the token, because another user's server could
 * name the same file to obtain it. Tor's control port authenticates its cookie file for the same reason.
 */
export class LocalToken {
  readonly value = randomBytes(TOKEN_BYTES).toString('hex');
  /** The paths to try in turn. The temporary directory serves a node that has no data directory, or whose disk is full. */
  readonly #paths: readonly string[];
  #path: string | undefined;

  constructor(private readonly directory: string | undefined) {
    const temporary = join(tmpdir(), `synod-${randomBytes(8).toString('hex')}-${TOKEN_FILE}`);
    this.#paths = directory === undefined ? [temporary] : [resolve(directory, TOKEN_FILE), temporary];
  }

  /** Writes the file. Never throws, because the node can serve without operators. */
  start(): void {
    const { directory } = this;
    if (directory !== undefined) succeeds(() => makeDirectory(directory));
    this.#write();
  }

  stop(): void {
    const path = this.#path;
    if (path !== undefined && this.#isWritten) succeeds(() => rmSync(path));
  }

  /** Names the file in the refusal of a request. */
  offer({ socket }: IncomingMessage, response: ServerResponse): void {
    // A cleaner may have deleted the file, or a second process may have replaced it before it failed to lock the directory.
    if (!this.#isWritten) this.#write();
    if (this.#path === undefined) return;
    response.setHeader(FILE_HEADER, encodeURIComponent(this.#path));
    response.setHeader(PROOF_HEADER, proofOf(this.value, socket.localAddress, socket.localPort));
  }

  get #isWritten(): boolean {
    return this.#path !== undefined && tokenIn(this.#path) === this.value;
  }

  #write(): void {
    this.#path = this.#paths.find((path) =>
      succeeds(() => {
        // Only a new file is certain to have this mode, and not to be a link.
        rmSync(path, { force: true });
        writeFileSync(path, `${this.value}\n`, { flag: 'wx', mode: 0o600 });
      }),
    );
  }
}

/** The file that a node's refusal names. `token` is undefined unless this process can read it, and it belongs to that node. */
export interface OfferedToken {
  readonly file: string;
  readonly token: string | undefined;
}

export const offeredTokenOf = ({ headers, socket }: IncomingMessage): OfferedToken | undefined => {
  let file = '';
  succeeds(() => (file = decodeURIComponent(String(headers[FILE_HEADER]))));
  // Windows sends the user's login to the host of a UNC path.
  if (!file.endsWith(TOKEN_FILE) || /^[\\/]{2}/.test(file)) return undefined;
  const token = tokenIn(file);
  const isProven = token !== undefined && headers[PROOF_HEADER] === proofOf(token, socket.remoteAddress, socket.remotePort);
  return { file, token: isProven ? token : undefined };
};

const proofOf = (token: string, address = '', port = 0): string =>
  createHmac('sha256', token)
    .update(`${address.replace(/^::ffff:/, '')} ${port}`)
    .digest('hex');

const tokenIn = (path: string): string | undefined => {
  try {
    // The size rules out a pipe or a device, which could block.
    return statSync(path).size === 2 * TOKEN_BYTES + 1 ? readFileSync(path, 'utf8').trim() : undefined;
  } catch {
    return undefined;
  }
};

/** Node's recursive `mkdir` loops forever where no directory can be created, such as below `/proc`. */
const makeDirectory = (path: string): void => {
  if (path === dirname(path) || existsSync(path)) return;
  succeeds(() => makeDirectory(dirname(path)));
  mkdirSync(path, 0o700);
};

const succeeds = (action: () => unknown): boolean => {
  try {
    action();
    return true;
  } catch {
    return false;
  }
};
