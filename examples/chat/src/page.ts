/** Runs in the browser. The page shows only what the history contains, so all pages show the same conversation. */
import type { ChatEvent, Command, Update } from './protocol.ts';

const RECONNECT_DELAY_MS = 300;

const byId = <Element extends HTMLElement>(id: string): Element => document.getElementById(id) as Element;
const [log, status, problem] = [byId('log'), byId('status'), byId('problem')];
const question = byId<HTMLInputElement>('question');

let socket: WebSocket;
let urls: readonly string[] = [location.origin];
let cursor: string | undefined;
/** The bubble of the unfinished answer. */
let answer: HTMLElement | undefined;

const addBubble = (kind: 'question' | 'answer', text: string): HTMLElement =>
  log.appendChild(Object.assign(document.createElement('p'), { className: kind, textContent: text }));

const show = (event: ChatEvent): void => {
  if (event.type === 'question') {
    addBubble('question', event.text);
    answer = addBubble('answer', '');
    // The question stays in the field until it is committed, so it is not lost with a node.
    if (question.value === event.text) question.value = '';
    return;
  }
  // A trimmed history may begin in the middle of an answer.
  answer ??= addBubble('answer', '… ');
  if (event.type === 'start') {
    // Discard the chunks of the superseded attempt.
    answer.replaceChildren();
    answer.dataset.author = event.attempt === 1 ? event.model : `${event.model}, attempt ${event.attempt}`;
  } else if (event.type === 'chunk') answer.append(event.text);
  else {
    answer.dataset.outcome = event.outcome;
    answer = undefined;
  }
};

const apply = (update: Update): void => {
  if (update.type === 'hello') {
    if (update.urls.length > 0) urls = update.urls;
    status.textContent = `Connected to node ${update.node}`;
    document.body.classList.add('connected');
  } else if (update.type === 'entry') {
    cursor = update.cursor;
    show(update.entry);
  } else if (update.type === 'reset') {
    cursor = answer = undefined;
    log.replaceChildren();
  } else problem.textContent = update.message;
  document.body.classList.toggle('answering', answer !== undefined);
};

/** Connects to a node. When the connection ends, it resumes from the cursor on the next node. */
const connect = (url: string): void => {
  const query = new URLSearchParams(location.search);
  if (cursor !== undefined) query.set('after', cursor);
  socket = new WebSocket(`${url.replace('http', 'ws')}/?${query}`);
  socket.onmessage = ({ data }) => apply(JSON.parse(data));
  socket.onclose = () => {
    status.textContent = 'Reconnecting…';
    document.body.classList.remove('connected');
    setTimeout(connect, RECONNECT_DELAY_MS, urls[(urls.indexOf(url) + 1) % urls.length]);
  };
};

const send = (command: Command): void => {
  const isOpen = socket.readyState === WebSocket.OPEN;
  problem.textContent = isOpen ? '' : 'No node is connected. Try again.';
  if (isOpen) socket.send(JSON.stringify(command));
};

byId('form').onsubmit = (event) => {
  event.preventDefault();
  send({ type: 'ask', text: question.value });
};
byId('stop').onclick = () => send({ type: 'stop' });
byId('clear').onclick = () => send({ type: 'clear' });
connect(location.origin);
