// The entry point of the dashboard. Follows the swarm's state and schedules redraws.

import { el, make, setText, sync } from './dom.js';
import { followEvents, reloadEvents } from './events.js';
import { Filter } from './filter.js';
import { drawNodes, whenScrolled } from './nodes.js';
import { drawPanel } from './panel.js';
import { ask, repeat } from './server.js';
import { drawServices } from './services.js';
import { follow } from './state.js';
import { drawTime, followTime, setHistory } from './time.js';
import { plural, runs } from './words.js';

const WARNINGS_MILLIS = 5000;
const MAX_PAUSE = 1000;

let live;
let frame;
// The swarm at the slider's time. This is null in the present, and undefined until the time in the
// page's address has been loaded.
let past;
let drawn;
let filter = new Filter('');
let planned = false;
let pause = 0;

const shown = () => past === null ? live : past;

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
  if (swarm.frame) drawPanel(swarm, changed);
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
  const warnings = await ask('warnings');
  el('warnings-section').hidden = warnings.length === 0;
  sync(el('warnings'), warnings, warning => warning.stack + ' ' + warning.text, () => make('li'),
    (item, warning) => setText(item, warning.stack + ': ' + warning.text));
}

el('filter').addEventListener('input', () => {
  filter = new Filter(el('filter').value);
  drawAll();
});
whenScrolled(plan);
addEventListener('hashchange', drawAll);
follow(swarm => {
  const changed = swarm.frame !== frame || !swarm.frame;
  frame = swarm.frame;
  live = swarm;
  drawTime();
  if (!changed || past !== null) return;
  reloadEvents();
  plan();
});
followTime(swarm => {
  past = swarm;
  followEvents(swarm && swarm.at, setHistory);
  drawAll();
});
repeat(WARNINGS_MILLIS, showWarnings);
