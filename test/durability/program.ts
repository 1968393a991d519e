// The program that runs under strace. Its arguments are the name of a workload and an empty directory.
import { writeSync } from 'node:fs';
import { WORKLOADS, type WorkloadName } from './workloads/index.js';

const [name, directory] = process.argv.slice(2) as [WorkloadName, string];
await WORKLOADS[name].run(directory, (acknowledgment) => void writeSync(1, `${JSON.stringify(acknowledgment)}\n`));
