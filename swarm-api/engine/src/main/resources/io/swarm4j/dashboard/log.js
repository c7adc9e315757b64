// Shows the last lines of a task's output, and follows the output while the panel is open.

import { el, make, setText } from './dom.js';
import { clock } from './words.js';

const MAX_LINES = 1000;
const TERMINAL_CODES = /\x1b\[[0-9;?]*[A-Za-z]/g;

let stream = null;

export function stopOutput() {
  if (stream) stream.close();
  stream = null;
  el('output').replaceChildren();
  setText(el('output-note'), '');
}

function add(item) {
  const list = el('output');
  const atEnd = list.scrollHeight - list.scrollTop - list.clientHeight < 30;
  list.append(item);
  if (list.children.length > MAX_LINES) list.firstElementChild.remove();
  if (atEnd) list.scrollTop = list.scrollHeight;
}

export function followOutput(task) {
  if (!task.output) {
    setText(el('output-note'), 'This port does not show what tasks write; that of the Engine API does.');
    return;
  }
  setText(el('output-note'), 'Nothing so far.');
  stream = new EventSource('tasks/' + encodeURIComponent(task.id) + '/output');
  stream.addEventListener('line', event => {
    const line = JSON.parse(event.data);
    const item = make('li', '', { 'data-stream': line.stream });
    item.append(make('time', clock(line.at), { datetime: line.at }), line.text.replace(TERMINAL_CODES, ''));
    setText(el('output-note'), '');
    add(item);
  });
  stream.addEventListener('gap', event => add(make('li', JSON.parse(event.data).text, { 'data-stream': 'gap' })));
  stream.addEventListener('end', () => stream && stream.close());
  // Clear the list, because the server sends the last lines again after a reconnect.
  stream.onopen = () => el('output').replaceChildren();
}
