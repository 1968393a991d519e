import type { HeldMessageView } from '../history/held-messages.js';

interface Props {
  readonly messages: readonly HeldMessageView[];
  readonly deliver: (message: HeldMessageView) => void;
}

/** Lists the held messages as buttons, for users who cannot click them in the diagram. */
export const Waiting = ({ messages, deliver }: Props) => (
  <section class="messages" aria-label="undelivered messages">
    {messages.map((message) => (
      <button key={`${message.from} ${message.to} ${message.what}`} type="button" onClick={() => deliver(message)}>
        {message.from} → {message.to} {message.text}
      </button>
    ))}
  </section>
);
