#!/usr/bin/env node
import { run } from './run-cli.js';

let isOutputBinary = false;

// Exit silently once the reader has closed the pipe, as with `| head`. A command that writes a backup reports that as a failure.
for (const stream of [process.stdout, process.stderr])
  stream.on('error', (error: NodeJS.ErrnoException) => {
    if (isOutputBinary && stream === process.stdout) return;
    if (error.code !== 'EPIPE') throw error;
    process.exit(0);
  });

process.exitCode = await run(process.argv.slice(2), process.env, {
  print: (line) => void process.stdout.write(`${line}\n`),
  output: () => {
    isOutputBinary = true;
    return process.stdout;
  },
  printError: (line) => void process.stderr.write(`${line}\n`),
});
