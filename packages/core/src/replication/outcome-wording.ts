/** Pairs of a phrase in replicated outcomes, which must never change, and the wording that callers get instead. */
const REWORDINGS: readonly (readonly [string | RegExp, string])[] = [
  // The outcome quotes the command, which may contain users' data.
  [/^the command .*(?= has an answer that is no data: )/s, 'the command'],
  [' has an answer that is no data: answer', ' returned a result that is not serializable: result'],
  [
    'Allowed are all data: numbers, texts, dates, bigints, Map, Set, typed arrays, and arrays and objects of these. Answer what says the same, such as the message of an error',
    'A result may contain numbers, strings, dates, bigints, Map, Set, typed arrays, and arrays and objects of these. Return an equivalent, such as the message of an error',
  ],
  ['the result is too large to be told', "the result is too large to send: it exceeds the protocol's option resultBytes"],
  ['; what it threw is in the log of each node that executed it', '. Each node that executed it has logged the error'],
];

/** Returns the message for the caller of a call whose outcome has this reason. */
export const rewordOutcome = (reason: string): string => REWORDINGS.reduce((text, [stored, shown]) => text.replace(stored, shown), reason);
