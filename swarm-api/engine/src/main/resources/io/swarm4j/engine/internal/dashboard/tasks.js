// Draws tasks as tiles in the colour of their service. Each group of tiles is a single tab stop,
// and the arrow keys move the focus within the group.

import { make, setData, setText, sync } from './dom.js';
import { SYMBOL, describe, shortName, tone } from './words.js';
import { paint } from './colours.js';

export const MAX_LARGE = 24;
const STEPS = { ArrowRight: 1, ArrowDown: 1, ArrowLeft: -1, ArrowUp: -1 };

function create(task) {
  const tile = make('a', '', { class: 'tile', href: '#task/' + task.id, tabindex: '-1' });
  tile.append(make('span'), make('small'));
  return tile;
}

function draw(tile, task, service, small, node) {
  const where = node ? node.name + ' · ' : '';
  if (tile.task === task && tile.small === small && tile.service === service && tile.where === where) return;
  Object.assign(tile, { task, small, service, where });
  const look = tone(task);
  paint(tile, service ? service.name : task.name);
  setData(tile, 'tone', look);
  setData(tile, 'service', task.service);
  const text = task.name + ' — ' + where + describe(task);
  tile.title = text;
  if (small) tile.setAttribute('aria-label', text);
  else tile.removeAttribute('aria-label');
  setText(tile.firstElementChild, SYMBOL[look] + (small ? '' : ' ' + shortName(task)));
  const plain = look === 'good' && !task.health;
  setText(tile.lastElementChild, small ? '' : where + (plain ? task.image : describe(task)));
}

// Draws a group of tasks. More than MAX_LARGE tasks are drawn as small tiles without text. If
// `withNodes` is true, each tile also names the task's node.
export function drawTiles(group, tasks, swarm, withNodes) {
  const small = tasks.length > MAX_LARGE;
  group.classList.toggle('small', small);
  sync(group, tasks, task => task.id, create,
    (tile, task) => draw(tile, task, swarm.services.get(task.service), small,
      withNodes && swarm.nodes.get(task.node)));
  if (group.firstElementChild && !group.querySelector('[tabindex="0"]')) {
    group.firstElementChild.tabIndex = 0;
  }
}

function focusOn(tile) {
  for (const other of tile.parentElement.querySelectorAll('[tabindex="0"]')) other.tabIndex = -1;
  tile.tabIndex = 0;
}

document.addEventListener('focusin', event => {
  if (event.target.matches('.tiles > .tile')) focusOn(event.target);
});

document.addEventListener('keydown', event => {
  const tile = event.target;
  if (!tile.matches || !tile.matches('.tiles > .tile')) return;
  const all = tile.parentElement.children;
  const next = event.key === 'Home' ? all[0] : event.key === 'End' ? all[all.length - 1]
    : all[[...all].indexOf(tile) + STEPS[event.key]];
  if (next && (STEPS[event.key] || event.key === 'Home' || event.key === 'End')) {
    event.preventDefault();
    next.focus();
  }
});
