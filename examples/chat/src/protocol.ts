/** An entry of a conversation's history. An answer is a `start`, its chunks and an `end`. A further `start` supersedes the chunks so far. */
export type ChatEvent =
  | { readonly type: 'question'; readonly text: string }
  | { readonly type: 'start'; readonly attempt: number; readonly model: string }
  | { readonly type: 'chunk'; readonly text: string }
  | { readonly type: 'end'; readonly outcome: 'complete' | 'stopped' | 'failed' };

/** A WebSocket message from a page. */
export type Command = { readonly type: 'ask'; readonly text: string } | { readonly type: 'stop' } | { readonly type: 'clear' };

/** A WebSocket message to a page. */
export type Update =
  | { readonly type: 'hello'; readonly node: string; readonly urls: readonly string[] }
  | { readonly type: 'entry'; readonly cursor: string; readonly entry: ChatEvent }
  | { readonly type: 'reset' }
  | { readonly type: 'error'; readonly message: string };
