import type { CommandContext } from '../replication/command-context.js';
import type { CallHint, NonDataHint } from '../replication/values/non-data-hint.js';
import type { IfNever, NoAsyncCommand, NoAsyncRead, NoPromise } from '../wiring/reject-async.js';

/*
 * Types whose only purpose is the text of a compile error. Each resolves to a sentence where the program has a mistake. A check stands first
 * in its intersection, because the compiler truncates long types.
 */

export type DefinitionHint = 'write { initial, commands }, or { version, before, migrate, commands } for a later version';

type NoArgumentHint = 'this call takes no argument: write undefined before the options';
type UntypedArgumentHint = 'give the argument a type where the function is defined, as in (value, by: number)';
type OneArgumentHint = 'a call takes one argument: write (value, { a, b }: { a: A; b: B })';

/** An alternative to the argument of a call, for a function that takes none or does not declare its type. */
export type ArgumentHint<Argument> = [Argument] extends [never]
  ? UntypedArgumentHint
  : [Argument] extends [undefined]
    ? NoArgumentHint
    : never;

/** Removes `ArgumentHint` from the type of an argument. */
export type WithoutHint<Argument> = Exclude<Argument, NoArgumentHint | UntypedArgumentHint>;

export interface TimeoutHint {
  /** Not an option. Use `deadline`. */
  readonly timeout?: 'write { deadline } in place of { timeout }';
}

type OneArgument<Run, Context extends unknown[]> = Run extends (value: never, argument: never, ...context: Context) => unknown
  ? unknown
  : Run extends (...given: never) => unknown
    ? OneArgumentHint
    : unknown;

type OnlyData<Run> = IfHint<Run, Run extends (value: never, ...rest: infer Rest) => infer Result ? CallHint<Rest[0], Result> : never>;

// `Extract` leaves the keys unchanged, but keeps the compiler from inferring the functions from these types.
export type CheckedCommands<Commands> = {
  readonly [Name in Extract<keyof Commands, PropertyKey>]: NoPromise<Commands[Name], NoAsyncCommand> &
    OneArgument<Commands[Name], [CommandContext]> &
    OnlyData<Commands[Name]>;
};

export type CheckedReads<Reads> = {
  readonly [Name in Extract<keyof Reads, PropertyKey>]: NoPromise<Reads[Name], NoAsyncRead> &
    OneArgument<Reads[Name], []> &
    OnlyData<Reads[Name]>;
};

/** The hint for each part of `Value` whose type the compiler cannot infer from an empty literal. `Depth` limits the recursion. */
type UntypedParts<Value, Path extends string, Depth extends unknown[]> = unknown extends Value
  ? never
  : [Value] extends [null]
    ? `${Path} needs a type: write null as Item | null`
    : [Value] extends [never[]]
      ? // The compiler also takes the first branch for an array of a type parameter.
        unknown[] extends Value
        ? never
        : `${Path} needs a type: write [] as Item[]`
      : [Value, keyof Value, string, Depth] extends [object, never, Value, [unknown, ...unknown[]]]
        ? `${Path} needs a type: write {} as Record<string, Item>`
        : [Value, Depth['length']] extends [Record<string, unknown>, 0 | 1 | 2]
          ? { [Key in keyof Value & string]: UntypedParts<Value[Key], `${Path}.${Key}`, [...Depth, Key]> }[keyof Value & string]
          : never;

type UntypedIn<Run> = Run extends (value: infer Value, ...rest: never) => unknown ? UntypedParts<Value, 'initial', []> : never;

/**
 * Resolves to `Hint`, unless that is `never` or depends on a type parameter (see `NoPromise`). The condition on `Commands` delays the
 * decision until a call is checked.
 */
export type IfHint<Commands, Hint> = IfNever<Commands extends unknown ? () => NeverIfHint<Hint> : never, Hint>;
type NeverIfHint<Hint> = [Hint] extends [never] ? unknown : Hint extends string | object ? never : unknown;

/** Checks the value as the commands see it, because a command that declares the type of its value needs none in `initial`. */
export interface CheckedInitial<State, Commands> {
  readonly initial: IfHint<
    Commands,
    State extends string | number | bigint | boolean
      ? { 'initial must be an object: write { value: 0 }': never }
      : UntypedIn<Commands[keyof Commands]> | NonDataHint<State, 'initial'>
  >;
}

/** Unlike assignability in both directions, it also detects a new optional field. */
type IsIdentical<A, B> = (<T>() => T extends A ? 1 : 2) extends <T>() => T extends B ? 1 : 2 ? true : false;

/** Resolves to `Name` unless the old function takes the same argument as the new one, and its result suits the new one's callers. */
type IfChanged<Old, New, Name> = [Old, New] extends [
  (...given: infer OldParameters) => infer OldResult,
  (...given: infer NewParameters) => infer NewResult,
]
  ? [IsIdentical<OldParameters[0], NewParameters[0]>, OldResult] extends [true, NewResult]
    ? never
    : Name
  : never;

type ChangedNames<OldCalls, NewCalls> = {
  [Name in keyof OldCalls & keyof NewCalls & string]: IfChanged<OldCalls[Name], NewCalls[Name], Name>;
}[keyof OldCalls & keyof NewCalls & string];

type ChangedHint<Missing> = [Missing] extends [never]
  ? unknown
  : { readonly [Name in Missing & string as `${Name} has another signature than before: add '${Name}' to the option changed`]: never };

/** Requires that `Declared` includes each function whose signature differs between two versions. */
export type CheckedSignatures<OldCalls, NewCalls, Declared> = ChangedHint<Exclude<ChangedNames<OldCalls, NewCalls>, Declared>>;
