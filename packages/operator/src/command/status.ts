import { setTimeout as sleep } from 'node:timers/promises';
import { CliError, EXIT, type Exit } from './cli-error.js';
import { type ClusterView, viewOf } from './cluster/cluster-view.js';
import { fetchStatuses } from './cluster/fetch-statuses.js';
import type { StatusResult } from './cluster/status-result.js';
import type { Command, Invocation } from './command.js';
import { findingsOf, hasProblems } from './diagnosis/diagnosis.js';
import { interruptible } from './interrupt.js';
import { statusText } from './status-text.js';

/** Polling interval of `--watch`, in ms. */
const WATCH_INTERVAL_MS = 1_000;

/** `synod status`: prints the nodes, the groups and their problems. */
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
  allows: ['token'],
  words: 0,
  run: (call) => (call.values.watch ? interruptible((interrupted) => watch(call, interrupted)) : once(call)),
};

const once = async ({ places, values, say }: Invocation): Promise<Exit> => {
  const { view, findings, lines } = shown(await fetchStatuses(places));
  if (values.json) say(jsonOf(view, findings, 2));
  else for (const line of lines) say(line);
  return hasProblems(findings) ? EXIT.wrong : EXIT.well;
};

const shown = (answers: readonly StatusResult[]) => {
  const view = viewOf(answers);
  const findings = findingsOf(view);
  return { view, findings, lines: statusText(view, findings) };
};

/** Polls and prints the status until interrupted. On a terminal it redraws in place; otherwise it appends each report. */
const watch = async ({ places, values, say }: Invocation, interrupted: AbortSignal): Promise<Exit> => {
  const { isTTY } = process.stdout;
  while (!interrupted.aborted) {
    const { json, lines } = await fetchStatuses(places, interrupted).then(
      (answers) => {
        const { view, findings, lines } = shown(answers);
        return { json: jsonOf(view, findings), lines };
      },
      (error) => {
        if (error instanceof CliError)
          return { json: JSON.stringify({ error: { code: error.code, message: error.message } }), lines: [error.message] };
        throw error;
      },
    );
    if (interrupted.aborted) break;
    if (values.json) say(json);
    else if (isTTY) process.stdout.write(`\x1b[H${lines.flatMap((line) => line.split('\n')).join('\x1b[K\n')}\x1b[K\n\x1b[J`);
    else for (const line of [...lines, '']) say(line);
    await sleep(WATCH_INTERVAL_MS, undefined, { signal: interrupted }).catch(() => undefined);
  }
  return EXIT.well;
};

const jsonOf = ({ nodes, groups, silent }: ClusterView, findings: ReturnType<typeof findingsOf>, indent?: number): string =>
  JSON.stringify(
    {
      well: !hasProblems(findings),
      nodes: nodes.map(({ place, clock: _, ...node }) => ({ ...node, ...(place && { at: place.text }) })),
      groups: groups.map(({ told: _, behind, ...group }) => ({ ...group, behind: Object.fromEntries(behind) })),
      silent: silent.map(({ place, problem }) => ({ at: place.text, code: problem.code, reason: problem.message })),
      findings,
    },
    undefined,
    indent,
  );
