// The panel with the details of a task, service or node. The URL's fragment selects the object.

import { el, fill, make, setData, setText } from './dom.js';
import { drawRollout } from './rollout.js';
import { drawTiles } from './tasks.js';
import { drawTimeline } from './timeline.js';
import { followOutput, stopOutput } from './log.js';
import { paint } from './colours.js';
import { SUBJECTS } from './subjects.js';
import { followUsage, stopUsage, usageFacts } from './usage.js';
import { shortName } from './words.js';

const MAX_TASKS = 500;
const PAUSE_MILLIS = 500;
const panel = el('panel');

let subject = null;
let details = {};
let swarm;
let stale = false;
let reloading = false;

const ask = path => fetch(path).then(answer => answer.ok ? answer.json() : null).catch(() => null);

// Fetches the explanation and the history of the selected object, which the change stream lacks.
async function load() {
  const { kind, id } = subject;
  const path = kind + 's/' + encodeURIComponent(id);
  const [facts, steps] = await Promise.all([ask(path), ask(path + '/history')]);
  if (!subject || subject.id !== id) return;
  if (kind === 'task' && facts && !details.facts) followOutput(facts);
  details = { facts, steps: steps || [] };
  draw();
}

// Reloads the details after a change. Reloads are throttled, because changes can be very frequent.
async function reload() {
  stale = true;
  if (reloading) return;
  reloading = true;
  while (stale && subject) {
    stale = false;
    await load();
    await new Promise(done => setTimeout(done, PAUSE_MILLIS));
  }
  reloading = false;
}

function fact([name, value, link]) {
  const text = make('dd', link ? '' : value);
  if (link) text.append(make('a', value, { href: link }));
  return [make('dt', name), text];
}

function draw() {
  const shown = SUBJECTS[subject.kind](swarm, subject.id, details.facts);
  const [first] = details.steps || [];
  paint(panel, shown.colour);
  setText(el('panel-title'), shown.title || (first ? shortName(first) : subject.kind));
  setText(el('panel-state'), shown.state);
  setData(el('panel-state'), 'tone', shown.tone);
  const facts = [...shown.facts, ...usageFacts()].filter(([, value]) => value);
  fill(el('panel-facts'), facts, () => facts.flatMap(fact));
  drawRollout(swarm, shown.service);
  el('panel-tasks-section').hidden = shown.tasks.length === 0;
  setText(el('panel-tasks-title'), shown.tasksTitle +
    (shown.tasks.length > MAX_TASKS ? ', the first ' + MAX_TASKS + ' of ' + shown.tasks.length : ''));
  drawTiles(el('panel-tasks'), shown.tasks.slice(0, MAX_TASKS), swarm, subject.kind !== 'node');
  drawTimeline(details.steps || []);
  el('output-section').hidden = subject.kind !== 'task' || !details.facts;
}

export function drawPanel(shown, touched) {
  swarm = shown;
  if (!subject || (touched && !touched.has(subject.id) && !touched.has(subject.service))) return;
  draw();
  reload();
}

export function showPanel(shown) {
  swarm = shown;
  const [kind, id] = location.hash.slice(1).split('/');
  stopOutput();
  stopUsage();
  details = {};
  subject = Object.hasOwn(SUBJECTS, kind) && id ? { kind, id } : null;
  if (!subject) {
    panel.close();
    return;
  }
  const task = swarm.tasks.get(subject.id);
  subject.service = task && task.service;
  draw();
  load();
  if (kind !== 'node') followUsage(kind + 's/' + encodeURIComponent(id) + '/usage', draw);
  if (!panel.open) panel.showModal();
  panel.scrollTop = 0;
  el('panel-close').focus();
}

panel.addEventListener('close', () => {
  if (subject) history.replaceState(null, '', location.pathname + location.search);
  subject = null;
  stopOutput();
  stopUsage();
});

// A click outside the panel closes it.
panel.addEventListener('click', event => {
  if (event.target === panel && event.clientX < panel.getBoundingClientRect().left) panel.close();
});
