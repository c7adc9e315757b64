// Shows the last lines of a task's output, and follows the output while the panel is open. The
// lines stay when the swarm deletes the task.

import { el, make, setText } from './dom.js';
import { ask, repeat } from './server.js';
import { clock, leftOut } from './words.js';

const PERIOD_MILLIS = 500;
const TERMINAL_CODES = /\x1b\[[0-9;?]*[A-Za-z]/g;
const list = el('output');

function line({ stream, at, text, linesBefore }) {
  const item = make('li', '', { 'data-stream': stream });
  if (at) item.append(make('time', clock(at), { datetime: at }));
  item.append(text.replace(TERMINAL_CODES, ''));
  item.linesBefore = linesBefore;
  return item;
}

// Appends entries, and then drops all but the last `kept` entries, as the server has done.
function add(entries, kept) {
  const atEnd = list.scrollHeight - list.scrollTop - list.clientHeight < 30;
  list.append(...entries.map(line));
  while (list.children.length > kept) list.firstElementChild.remove();
  if (atEnd) list.scrollTop = list.scrollHeight;
}

function note(text) {
  const before = list.firstElementChild?.linesBefore;
  setText(el('output-note'), (leftOut(before, 'earlier line') + ' ' + text).trim());
}

// Shows the output at `path` until `signal` is aborted. If `at` is a time, the output ends there.
export function followOutput(path, at, signal) {
  let position = {};
  list.replaceChildren();
  note('');
  repeat(PERIOD_MILLIS, async () => {
    let news;
    try {
      news = await ask(path, { at, ...position }, signal);
    } catch (failure) {
      if (failure.status) note('The output is not available: ' + failure.message + '.');
      return failure.status !== 403;
    }
    if (!news) {
      note('The swarm has deleted this task and its output' + (list.children.length ? ', so later lines may be missing.' : '.'));
      return false;
    }
    // A new reader sends all entries again, and they then replace the old ones.
    position = { reader: news.reader, seen: news.seen };
    if (news.entries.length) add(news.entries, news.kept);
    note(list.children.length ? '' : news.ended ? 'Nothing.' : 'Nothing so far.');
    return !news.ended;
  }, signal);
}
