// The time slider, which shows the swarm as it was at any time that the history covers.

import { el, fill, make, setText } from './dom.js';
import { clock, span } from './words.js';
import { sentence } from './events.js';
import { Swarm } from './swarm.js';

const DELAY = 150;
const STEPS = 1000;

let marks = [];
// The number of milliseconds by which the server's clock is ahead of the browser's clock.
let ahead = 0;
let chosen = null;
let show = () => {};
let loading = null;

// Returns a time just after an event. The server's timestamps are finer than a millisecond, so the
// truncated time could precede the event.
const after = mark => Date.parse(mark.at) + 1;

const now = () => Date.now() + ahead;

function drawLabel() {
  const mark = chosen && marks.find(each => after(each) === chosen);
  const text = !chosen ? 'now' : clock(chosen) + ' (' + span(now() - chosen) + ' ago)' +
    (mark ? ': ' + sentence(mark) : '');
  setText(el('shown-time'), text);
  el('moment').setAttribute('aria-valuetext', text);
  el('now').hidden = !chosen;
  document.documentElement.classList.toggle('past', Boolean(chosen));
}

// Extends the range of the slider to the current time.
function extend() {
  const slider = el('moment');
  slider.max = now();
  slider.step = Math.max(1, Math.round((slider.max - slider.min) / STEPS));
  slider.value = chosen || slider.max;
}

// Updates the slider with the time range of the history, and marks its notable events.
export function drawTime(history) {
  el('time').hidden = !history.first;
  if (!history.first) return;
  ahead = Date.parse(history.now) - Date.now();
  el('moment').min = Date.parse(history.first);
  extend();
  marks = history.marks;
  fill(el('marks'), marks.map(after), () => marks.map(mark => make('option', '', { value: after(mark) })));
}

async function loadState(time) {
  if (loading) loading.abort();
  const request = loading = new AbortController();
  await new Promise(done => setTimeout(done, DELAY));
  if (request.signal.aborted) return;
  const at = new Date(time).toISOString();
  const answer = await fetch('state?at=' + at, { signal: request.signal }).catch(() => null);
  const state = answer && answer.ok ? await answer.json().catch(() => null) : null;
  if (request.signal.aborted) return;
  if (state) show(new Swarm(state), at);
  else setText(el('shown-time'), answer ? await answer.text() : 'the server does not answer');
}

function choose(time) {
  chosen = time < Number(el('moment').max) ? time : null;
  el('moment').value = chosen || el('moment').max;
  drawLabel();
  if (chosen) {
    loadState(chosen);
  } else {
    if (loading) loading.abort();
    show(null, null);
  }
}

function jump(direction) {
  if (!chosen) extend();
  const from = chosen || now();
  const times = marks.map(after)
    .filter(time => direction < 0 ? time < from : time > from);
  if (direction > 0) choose(times.length ? Math.min(...times) : now());
  else if (times.length) choose(Math.max(...times));
}

// Calls `action` with the swarm at the selected time, or with null when the user returns to the
// live view.
export function followTime(action) {
  show = action;
  el('moment').addEventListener('input', () => choose(Number(el('moment').value)));
  el('earlier').addEventListener('click', () => jump(-1));
  el('later').addEventListener('click', () => jump(1));
  el('now').addEventListener('click', () => {
    choose(now());
    el('moment').focus();
  });
  el('time').addEventListener('pointerenter', () => chosen || extend());
}
