// The time slider, which shows the swarm as it was at any time that the history covers. A time is a
// timestamp in the server's format, which is finer than a millisecond. Null stands for the present.

import { notify, putTimeInAddress, timeInAddress } from './address.js';
import { el, make, setText, sync } from './dom.js';
import { sentence } from './events.js';
import { sleep } from './server.js';
import { loadPast, now } from './state.js';
import { clock, span } from './words.js';

const DELAY = 150;
const slider = el('moment');
// The slider's last position is the present, and the others divide the history evenly.
const PRESENT = Number(slider.max);

let first = null;
let last = now();
let marks = [];
let omitsTenants = false;
let dragging = false;
// The two times differ while the chosen one is loading.
let chosen = null;
let shown = null;
let loading = new AbortController();
let show = () => {};

const millis = Date.parse;
const timestamp = time => new Date(time).toISOString();

// Returns a time just after an event, because the event's time in milliseconds could precede it.
const after = mark => timestamp(millis(mark.at) + 1);

const share = time => Math.max(0, Math.min(1, (millis(time) - millis(first)) / (last - millis(first))));

function label() {
  if (!chosen) return 'now';
  if (chosen !== shown) return 'loading ' + clock(chosen) + ' …';
  const mark = marks.findLast(each => millis(after(each)) === millis(shown));
  return clock(shown) + ' (' + span(now() - millis(shown)) + ' ago)' +
    (shown === first ? ': the start of the history' : mark ? ': ' + sentence(mark) : '');
}

// Draws the slider. Its range grows with the clock, except while the user drags it.
export function drawTime() {
  const text = label();
  setText(el('shown-time'), text);
  setText(el('panel-time'), shown ? 'as it was at ' + clock(shown) : '');
  notify('tenants', shown && omitsTenants ? 'The services of tenants are left out in the past.' : '');
  el('shown-time').title = text;
  slider.setAttribute('aria-valuetext', text);
  slider.disabled = el('earlier').disabled = !first;
  el('now').disabled = !chosen;
  document.documentElement.classList.toggle('past', Boolean(chosen));
  document.querySelector('main').setAttribute('aria-busy', chosen !== shown);
  if (dragging || !first) return;
  last = now();
  slider.value = chosen ? Math.min(PRESENT - 1, Math.round(share(chosen) * PRESENT)) : PRESENT;
  sync(el('marks'), marks, mark => mark.revision + mark.id, () => make('i'),
    (tick, mark) => { tick.style.left = (100 * share(mark.at)).toFixed(1) + '%'; });
}

// Takes the start of the history and its notable events from the server's response.
export function setHistory(history) {
  ({ first, marks, omitsTenants } = history);
  drawTime();
}

// Shows a swarm of the past, or the present if `swarm` is null.
function arrive(swarm) {
  chosen = shown = swarm ? swarm.at : null;
  putTimeInAddress(shown);
  drawTime();
  show(swarm);
}

// Shows the swarm at the time that is nearest to `time`, and says so if that is another time.
async function choose(time) {
  loading.abort();
  const { signal } = loading = new AbortController();
  notify('time', '');
  if (!time) return arrive(null);
  chosen = time;
  drawTime();
  await sleep(DELAY);
  let swarm;
  try {
    swarm = await loadPast(time, signal);
  } catch {
    // The failure is reported below, unless another choice has aborted the request.
  }
  if (signal.aborted) return;
  arrive(swarm?.at ? swarm : null);
  if (!swarm) {
    notify('time', 'The state at ' + clock(time) + ' could not be loaded, so this is the present.');
  } else if (!swarm.at) {
    notify('time', clock(time) + ' is in the future, so this is the present.');
  } else if (millis(swarm.at) !== millis(time)) {
    notify('time', 'The history does not reach back to ' + clock(time) + ', so this is its start.');
  }
}

function chooseFromAddress() {
  const text = timeInAddress();
  if (text === null || Number.isNaN(millis(text))) {
    choose(null);
    if (text !== null) notify('time', 'The address has no valid time, so this is the present.');
  } else {
    choose(/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{1,9}Z$/.test(text) ? text : timestamp(millis(text)));
  }
}

function chooseFromSlider() {
  const position = Number(slider.value);
  choose(position === PRESENT ? null : position === 0 ? first
    : timestamp(millis(first) + Math.ceil((last - millis(first)) * position / PRESENT)));
}

// Calls `action` with the swarm at the selected time, or with null for the present.
export function followTime(action) {
  show = action;
  slider.addEventListener('input', chooseFromSlider);
  slider.addEventListener('pointerdown', () => { dragging = true; });
  for (const type of ['pointerup', 'pointercancel']) addEventListener(type, () => { dragging = false; });
  el('earlier').addEventListener('click', () =>
    choose(marks.map(after).findLast(time => !chosen || millis(time) < millis(chosen)) || first));
  el('later').addEventListener('click', () =>
    choose(chosen && marks.map(after).find(time => millis(time) > millis(chosen))));
  el('now').addEventListener('click', () => {
    choose(null);
    slider.focus();
  });
  addEventListener('popstate', () => timeInAddress() === shown || chooseFromAddress());
  chooseFromAddress();
}
