import { once } from 'node:events';
import { createWriteStream, type WriteStream } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createGunzip, createGzip, type Gzip } from 'node:zlib';
import { KIND, type TraceHeader } from '../../recorder/format.js';
import { fileTimeText } from '../../text/format.js';
import { linesOf } from '../../view/admin-http-client.js';
import { type CliError, failure } from '../../view/cli-error.js';

/** Traces written within this many ms of each other belong to the same incident, since some nodes notice it later than others. */
const INCIDENT_WINDOW_MS = 60_000;

/** An output file with the traces that several nodes recorded of the same incident. */
interface IncidentFile {
  readonly file: string;
  /** Time of the incident in ms since the epoch; undefined for the file of current traces. */
  readonly time: number | undefined;
  readonly why: string;
  readonly nodes: Set<string>;
  readonly text: Gzip;
  readonly written: WriteStream;
  readonly done: Promise<void>;
}

/** Sorts the traces of nodes into files: one per incident, and one for the current traces. */
export class IncidentFiles {
  readonly #files: IncidentFile[] = [];

  constructor(private readonly folder: string) {}

  /** Adds a node's traces. `gzipped` is their compressed concatenation. Rejects with `CliError`. */
  async addTraces(node: string, gzipped: AsyncIterable<Uint8Array>): Promise<void> {
    let incident: IncidentFile | undefined;
    const sort = async (lines: AsyncIterable<string>): Promise<void> => {
      for await (const line of lines) {
        if (line.startsWith(HEADER_PREFIX)) incident = await this.#fileFor(JSON.parse(line) as TraceHeader);
        if (incident === undefined || incident.text.write(`${line}\n`)) continue;
        await (incident.text.destroyed ? incident.done : once(incident.text, 'drain'));
      }
    };
    await pipeline(Readable.from(gzipped), createGunzip(), linesOf, sort).catch((error: NodeJS.ErrnoException) => {
      if (error.code === 'ENOSPC' || error.syscall === 'open') throw cannotWrite(this.folder, error);
      throw failure(`node ${node} closed the connection: ${error.message}`, 'NOBODY_ANSWERS');
    });
  }

  /** Closes all files, and resolves with their descriptions, oldest first, once they are written. */
  async end(): Promise<
    readonly { readonly file: string; readonly nodes: readonly string[]; readonly why: string; readonly bytes: number }[]
  > {
    for (const { text, done } of this.#files) {
      text.end();
      await done.catch((error) => {
        throw cannotWrite(this.folder, error);
      });
    }
    const times = this.#files.sort((a, b) => (a.time ?? Number.POSITIVE_INFINITY) - (b.time ?? Number.POSITIVE_INFINITY));
    return times.map(({ file, nodes, why, written }) => ({ file, nodes: [...nodes], why, bytes: written.bytesWritten }));
  }

  async #fileFor({ node, why, clock: { time } }: TraceHeader): Promise<IncidentFile> {
    const existing = this.#files.find((incident) =>
      why === undefined ? incident.time === undefined : incident.time !== undefined && Math.abs(incident.time - time) < INCIDENT_WINDOW_MS,
    );
    existing?.nodes.add(node);
    if (existing !== undefined) return existing;
    const name = why === undefined ? 'now' : fileTimeText(time);
    const file = join(this.folder, `${name}.trace.gz`);
    await mkdir(this.folder, { recursive: true });
    const [text, written] = [createGzip(), createWriteStream(file, { mode: 0o600 })];
    const done = pipeline(text, written);
    // Avoid an unhandled rejection. Writers await `done` too, and report the error.
    done.catch(() => {});
    const incident = { file, time: why === undefined ? undefined : time, why: why ?? 'now', nodes: new Set([node]), text, written, done };
    this.#files.push(incident);
    return incident;
  }
}

const HEADER_PREFIX = `{"kind":"${KIND}"`;

const cannotWrite = (folder: string, { code, message }: NodeJS.ErrnoException): CliError =>
  failure(code === 'ENOSPC' ? `the disk of ${folder} is full` : `${folder} cannot be written: ${message}`, 'CANNOT_WRITE');
