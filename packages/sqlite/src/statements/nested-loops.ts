import type { Instruction } from './statement-bytecode.js';

/** The instructions of a statement or of one trigger, indexed by address. (https://www.sqlite.org/opcode.html) */
type Program = readonly Instruction[];

/** The instructions with which SQLite closes a loop. */
const JUMPS = /^(Next|Prev|SorterNext|VNext|Goto)$/;

/** Maps the first address of each loop to its last. The jump to address 1 only ends a statement's setup. */
const loopsOf = (program: Program): ReadonlyMap<number, number> =>
  new Map(
    program.flatMap(([address, opcode, , target]) => (JUMPS.test(opcode) && target > 1 && target <= address ? [[target, address]] : [])),
  );

const isRecursive = (program: Program): boolean =>
  program.some(([address, opcode]) => opcode === 'Rewind' && program[address + 1]?.[1] === 'NullRow');

const nestsLoops = (program: Program, triggersHaveLoops: boolean): boolean => {
  const loops = loopsOf(program);
  const returns = new Map(program.flatMap(([address, opcode, register]) => (opcode === 'Return' ? [[register, address]] : [])));
  const visitedSubroutines = new Set<number>();
  const runsLoop = (first: number, last: number): boolean => {
    for (let address = first; address <= last; address++) {
      const [, opcode, register, target] = program[address] as Instruction;
      if ((address > first && loops.has(address)) || (opcode === 'Program' && triggersHaveLoops)) return true;
      // `Once` guards code that runs only in the first iteration, such as an uncorrelated subquery.
      if (opcode === 'Once') address = Math.max(address, target - 1);
      if (opcode !== 'Gosub' || visitedSubroutines.has(target)) continue;
      visitedSubroutines.add(target);
      if (loops.has(target) || runsLoop(target, returns.get(register) ?? target)) return true;
    }
    return false;
  };
  return [...loops].some(([first, last]) => runsLoop(first, last));
};

/**
 * True if a statement recurses or runs a loop inside another, given its own program followed by those of its triggers. Any other statement
 * makes a fixed number of scans of its rows, so it ends. This one may not, and neither driver can interrupt it, so it must first run in
 * a process that can be killed.
 */
export const hasNestedLoops = (programs: readonly Program[]): boolean => {
  // The bytecode does not show which trigger an instruction calls, so assume that it can be any.
  const triggersHaveLoops = programs.slice(1).some((trigger) => loopsOf(trigger).size > 0);
  return programs.some((program) => isRecursive(program) || nestsLoops(program, triggersHaveLoops));
};
