// Shows the most recent events from the swarm's history, with their causes.

import { el, fill, make } from './dom.js';
import { clock, shortName } from './words.js';

const LEAST_PAUSE = 1000;

let upTo = null;
let running = false;
let again = false;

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

async function load(heard) {
  const time = upTo;
  const answer = await fetch(time ? 'history?upTo=' + time : 'history').catch(() => null);
  if (!answer || !answer.ok || time !== upTo) return;
  const history = await answer.json();
  const entries = time ? history : history.events;
  fill(el('events'), entries, () => entries.map(line));
  el('events').dataset.drawn = '';
  if (!time) heard(history);
}

// Loads and draws the events up to `time`, or the latest events if `time` is null. Calls that
// arrive during a request are merged into one further request, and the pause between requests grows
// with their duration. If `time` is null, `heard` receives the server's whole response, which also
// describes the time range of the history.
export async function drawEvents(time, heard) {
  upTo = time;
  again = true;
  if (running) return;
  running = true;
  while (again) {
    again = false;
    if (document.hidden) await new Promise(seen => addEventListener('visibilitychange', seen, { once: true }));
    const begin = performance.now();
    const asked = upTo;
    await load(heard);
    const end = performance.now();
    const next = end + Math.max(LEAST_PAUSE, 10 * (end - begin));
    while (asked === upTo && performance.now() < next) await new Promise(done => setTimeout(done, 100));
  }
  running = false;
}
