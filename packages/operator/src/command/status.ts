import { setTimeout as sleep } from 'node:timers/promises';
import { findingsOf, hasProblems } from '../diagnosis/diagnosis.js';
import { CliError, EXIT, type Exit } from '../view/cli-error.js';
import { type ClusterView, viewOf } from '../view/cluster-view.js';
import { fetchStatuses } from '../view/fetch-statuses.js';
import type { StatusResult } from '../view/status-result.js';
import type { Command, Invocation } from './command-interface.js';
import { interruptible } from './interrupt.js';
import { statusText } from './status-text.js';

/** Polling interval of `--watch`, in ms. */
const WATCH_INTERVAL_MS = 1_000;

export const status: Command = {
  usage: 'status [--watch]',
  summary: 'shows the nodes and groups, and their problems',
  help: `STATE is "unreachable" if no other node can reach the node, and "hung" if it accepts connections but does not respond. READY shows whether it can
take requests, and BEHIND how many entries it has not executed. SYNC and SLOWEST are its mean and max disk sync time in the last minute; FREE is
its free disk space.

  synod status
  synod status --at 10.0.0.1:7300,10.0.0.2:7300,10.0.0.3:7300 --watch
  synod status --json | jq '.nodes[].name'`,
  options: ['at', 'watch', 'json', 'help'],
  hiddenOptions: ['token'],
  words: 0,
  run: (call) => (call.values.watch ? interruptible((interrupted) => watch(call, interrupted)) : printOnce(call)),
};

const printOnce = async ({ places: addresses, values, print }: Invocation): Promise<Exit> => {
  const { findings, json, lines } = buildReport(await fetchStatuses(addresses), 2);
  if (values.json) print(json);
  else for (const line of lines) print(line);
  return hasProblems(findings) ? EXIT.failure : EXIT.well;
};

/** `indent` is that of the JSON text. */
const buildReport = (answers: readonly StatusResult[], indent?: number) => {
  const view = viewOf(answers);
  const findings = findingsOf(view);
  return { findings, json: jsonOf(view, findings, indent), lines: statusText(view, findings) };
};

/** Polls and prints the status until interrupted. On a terminal it redraws in place; otherwise it appends each report. */
const watch = async ({ places: addresses, values, print }: Invocation, interrupted: AbortSignal): Promise<void> => {
  const { isTTY } = process.stdout;
  while (!interrupted.aborted) {
    const { json, lines } = await fetchStatuses(addresses, interrupted).then(buildReport, (error) => {
      if (error instanceof CliError)
        return { json: JSON.stringify({ error: { code: error.code, message: error.message } }), lines: [error.message] };
      throw error;
    });
    if (interrupted.aborted) break;
    if (values.json) print(json);
    else if (isTTY) process.stdout.write(`\x1b[H${lines.flatMap((line) => line.split('\n')).join('\x1b[K\n')}\x1b[K\n\x1b[J`);
    else for (const line of [...lines, '']) print(line);
    await sleep(WATCH_INTERVAL_MS, undefined, { signal: interrupted }).catch(() => undefined);
  }
};

const jsonOf = ({ nodes, groups, silent }: ClusterView, findings: ReturnType<typeof findingsOf>, indent?: number): string =>
  JSON.stringify(
    {
      well: !hasProblems(findings),
      nodes: nodes.map(({ place: address, clock: _, ...node }) => ({ ...node, ...(address && { at: address.text }) })),
      groups: groups.map(({ reports: _, behind, ...group }) => ({ ...group, behind: Object.fromEntries(behind) })),
      silent: silent.map(({ place: address, problem }) => ({ at: address.text, code: problem.code, reason: problem.message })),
      findings,
    },
    undefined,
    indent,
  );
