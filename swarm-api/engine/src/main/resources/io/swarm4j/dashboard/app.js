// The entry point of the dashboard. Subscribes to the swarm's changes and schedules redraws.

import { el, make, setText, sync } from './dom.js';
import { drawEvents } from './events.js';
import { Filter } from './filter.js';
import { drawNodes, whenScrolled } from './nodes.js';
import { drawPanel, showPanel } from './panel.js';
import { drawServices } from './services.js';
import { follow } from './stream.js';
import { drawTime, followTime } from './time.js';
import { plural, runs } from './words.js';

const WARNINGS_MILLIS = 5000;
const MAX_PAUSE = 1000;

let live;
let whole = false;
let past = null;
let drawn;
let filter = new Filter('');
let planned = false;
let pause = 0;

const shown = () => past || live;

function drawSummary(swarm) {
  const running = [...swarm.tasks.values()].filter(runs).length;
  const ready = [...swarm.nodes.values()].filter(node => node.status === 'ready').length;
  setText(el('summary'), ready + ' of ' + plural(swarm.nodes.size, 'node') + ' ready, ' +
    plural(swarm.services.size, 'service') + ', ' + plural(running, 'task') + ' running');
}

function draw() {
  planned = false;
  const swarm = shown();
  if (!swarm) return;
  const begin = performance.now();
  const touched = swarm.takeTouched();
  const changed = drawn === swarm ? touched : null;
  drawn = swarm;
  drawNodes(swarm, changed, filter);
  drawServices(swarm, changed, filter);
  drawPanel(swarm, changed);
  drawSummary(swarm);
  // Pause in proportion to the drawing time, so that the page stays responsive.
  pause = Math.min(MAX_PAUSE, 3 * (performance.now() - begin));
}

function plan() {
  if (planned) return;
  planned = true;
  setTimeout(() => requestAnimationFrame(draw), pause);
}

// Redraws everything without the usual pause, in response to user input.
function drawAll() {
  drawn = null;
  pause = 0;
  plan();
}

// Fetches and shows the deployment warnings. They are polled because they are not part of the
// swarm's state, and even a deployment that changes no object can change them.
async function showWarnings() {
  const answer = await fetch('warnings').catch(() => null);
  if (!answer || !answer.ok) return;
  const warnings = await answer.json();
  el('warnings-section').hidden = warnings.length === 0;
  sync(el('warnings'), warnings, warning => warning.stack + ' ' + warning.text, () => make('li'),
    (item, warning) => setText(item, warning.stack + ': ' + warning.text));
}

el('filter').addEventListener('input', () => {
  filter = new Filter(el('filter').value);
  drawAll();
});
whenScrolled(plan);
addEventListener('hashchange', () => shown() && showPanel(shown()));
follow((swarm, complete) => {
  const first = complete && !whole;
  whole ||= complete;
  live = swarm;
  if (past) return;
  if (first && !el('panel').open) showPanel(live);
  drawEvents(null, drawTime);
  plan();
});
followTime((swarm, at) => {
  past = swarm;
  drawEvents(at, drawTime);
  drawAll();
});
showWarnings();
setInterval(showWarnings, WARNINGS_MILLIS);
