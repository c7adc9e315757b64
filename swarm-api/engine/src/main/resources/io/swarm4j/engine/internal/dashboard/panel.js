// The panel with the details of a task, service or node. The URL's fragment selects the object.

import { dropObjectFromAddress, notify } from './address.js';
import { el, fill, make, setData, setText } from './dom.js';
import { drawRollout } from './rollout.js';
import { drawTiles } from './tasks.js';
import { drawTimeline } from './timeline.js';
import { followOutput } from './log.js';
import { paint } from './colours.js';
import { ask, repeat } from './server.js';
import { SUBJECTS, absent } from './subjects.js';
import { followUsage } from './usage.js';

const MAX_TASKS = 500;
const PERIOD_MILLIS = 500;
const panel = el('panel');

let swarm;
// The object in the panel with all that has been loaded about it, or null if the panel is closed.
let subject = null;

const find = ({ kind, id }) => swarm[kind + 's'].get(id);

// Loads what the swarm's state lacks. The explanation is polled, because it can change with any
// other object and with the clock. The history is loaded again only after the object has changed.
function load(mine) {
  const { kind, id, at, loading: { signal } } = mine;
  const path = kind + 's/' + encodeURIComponent(id);
  let loaded;
  repeat(PERIOD_MILLIS, async () => {
    const due = mine.changes;
    if (loaded === due) return;
    mine.history = await ask(path + '/history', { at }, signal) || {};
    loaded = due;
    if (mine.existed || mine.history.name) draw();
    else refuse(kind);
  }, signal);
  repeat(PERIOD_MILLIS, async () => {
    mine.details = find(mine) && await ask(path, { at }, signal);
    draw();
    return !at;
  }, signal);
  if (kind === 'task') followOutput(path + '/output', at, signal);
  if (kind !== 'node' && !at) {
    followUsage(path + '/usage', facts => {
      mine.usage = facts;
      draw();
    }, signal);
  }
}

function fact([name, value, link]) {
  const text = make('dd', link ? '' : value);
  if (link) text.append(make('a', value, { href: link }));
  return [make('dt', name), text];
}

function draw() {
  if (!subject) return;
  const object = find(subject);
  subject.existed ||= Boolean(object);
  const shown = object ? SUBJECTS[subject.kind](swarm, object, subject.details)
    : absent(swarm, subject, subject.history);
  paint(panel, shown.colour);
  setText(el('panel-title'), shown.title);
  setText(el('panel-state'), shown.state);
  setData(el('panel-state'), 'tone', shown.tone);
  const facts = [...shown.facts, ...subject.usage].filter(([, value]) => value);
  fill(el('panel-facts'), facts, () => facts.flatMap(fact));
  drawRollout(swarm, shown.service, subject.details);
  el('panel-tasks-section').hidden = shown.tasks.length === 0;
  setText(el('panel-tasks-title'), shown.tasksTitle +
    (shown.tasks.length > MAX_TASKS ? ', the first ' + MAX_TASKS + ' of ' + shown.tasks.length : ''));
  drawTiles(el('panel-tasks'), shown.tasks.slice(0, MAX_TASKS), swarm, subject.kind !== 'node');
  drawTimeline(subject.history);
  el('output-section').hidden = subject.kind !== 'task';
}

function forget() {
  subject?.loading.abort();
  subject = null;
}

// Closes the panel, because the address names an object that neither the state nor the history has.
function refuse(kind) {
  forget();
  panel.close();
  dropObjectFromAddress();
  notify('object', 'The address names an unknown ' + kind + ', so this is the whole swarm.');
}

function open(hash) {
  forget();
  const [kind, id] = hash.slice(1).split('/');
  if (!hash || el(hash.slice(1))) return panel.close();
  if (!Object.hasOwn(SUBJECTS, kind) || !id) return refuse('object');
  notify('object', '');
  subject = { hash, kind, id, at: swarm.at, loading: new AbortController(), changes: 0, history: {}, usage: [] };
  load(subject);
  draw();
  if (!panel.open) panel.showModal();
  panel.scrollTop = 0;
  el('panel-close').focus();
}

// Opens, updates or closes the panel, according to the page's address.
export function drawPanel(shown, touched) {
  swarm = shown;
  if (subject?.hash !== location.hash || subject.at !== swarm.at) return open(location.hash);
  if (!touched || touched.has(subject.id)) subject.changes++;
  draw();
}

panel.addEventListener('close', () => {
  if (panel.open) return;
  if (subject?.hash === location.hash) dropObjectFromAddress();
  forget();
});

// A click outside the panel closes it. The second click of a double click is ignored, because it
// was meant for the link that has opened the panel.
panel.addEventListener('click', event => {
  if (event.detail > 1) event.preventDefault();
  else if (event.target === panel && event.clientX < panel.getBoundingClientRect().left) panel.close();
});
