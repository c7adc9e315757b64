// Shows the most recent events from the swarm's history, with their causes.

import { el, fill, make, setText } from './dom.js';
import { ask, repeat } from './server.js';
import { clock, shortName } from './words.js';

const LEAST_PAUSE = 1000;

let following = new AbortController();
let changes = 0;
let shown = [];

export function sentence({ kind, name, text, cause, count }) {
  const who = count ? name.slice(0, name.lastIndexOf('.')) + ' (' + count + ' tasks)'
    : kind === 'task' ? shortName({ name }) : kind + ' ' + name;
  return who + ' ' + text + (cause ? ', because ' + cause : '');
}

function line(entry) {
  const item = make('li');
  const by = entry.actor && entry.kind !== 'task' ? ' (by ' + entry.actor + ')' : '';
  item.append(make('time', clock(entry.at), { datetime: entry.at }),
    make('a', sentence(entry) + by, { href: '#' + entry.kind + '/' + entry.id }));
  return item;
}

function draw(events) {
  shown = events;
  fill(el('events'), events, () => events.map(line));
}

// Draws the events up to the time `at`, or follows the latest events if `at` is null. `received`
// gets the server's whole response, which also describes the time range of the history.
export function followEvents(at, received) {
  following.abort();
  const { signal } = following = new AbortController();
  // Later events must not stay beneath an earlier time until the server has answered.
  if (at) draw(shown.filter(entry => Date.parse(entry.at) <= Date.parse(at)));
  let loaded;
  repeat(LEAST_PAUSE, async () => {
    const due = changes;
    if (loaded === due) return;
    const history = await ask('history', { at }, signal);
    loaded = due;
    draw(history.events);
    el('events').dataset.drawn = '';
    setText(el('events-more'), history.full
      ? 'These are the last ' + history.events.length + ' events. Move the slider back for earlier ones.' : '');
    received(history);
  }, signal);
}

export function reloadEvents() {
  changes++;
}
