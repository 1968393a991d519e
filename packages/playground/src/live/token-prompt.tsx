import { READ_TOKEN_PREFIX } from '@synod/operator/internal/browser';
import { readToken, saveReadToken } from './read-token.js';

const onSubmit = (event: Event): void => {
  event.preventDefault();
  saveReadToken(String(new FormData(event.currentTarget as HTMLFormElement).get('token')).trim());
  location.reload();
};

/** Asks for the read-only token. The page has no encryption, so the form accepts no other credential. */
export const TokenPrompt = () => (
  <form class="token-prompt" onSubmit={onSubmit}>
    <p role="status">
      {readToken() === undefined ? 'This node needs a token.' : 'The node has rejected the token.'} Run <code>synod token</code> with the
      cluster's <code>SYNOD_SECRET</code> or <code>SYNOD_TOKEN</code>, and enter its output.
    </p>
    <label>
      Read-only token{' '}
      <input
        name="token"
        type="password"
        required
        pattern={`\\s*${READ_TOKEN_PREFIX}[0-9a-f]+\\s*`}
        title={`The output of "synod token", which starts with ${READ_TOKEN_PREFIX}`}
      />
    </label>
    <button type="submit">Show the cluster</button>
  </form>
);
