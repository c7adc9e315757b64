// Draws each node as a column of tasks. Only the columns near the viewport are drawn, which keeps
// the page fast with thousands of nodes.

import { el, make, setData, setText, sync } from './dom.js';
import { byName, hasEnded, isWanted, leftOut, plural, runs } from './words.js';
import { MAX_LARGE, drawTiles } from './tasks.js';

const MAX_TILES = 240;
const MAX_MILLIS = 50;
const RESOURCES = [['cpus', 'CPUs', 1], ['memory', 'GiB', 2 ** 30]];

let inSight = new Set();
let redraw = () => {};

const sight = new IntersectionObserver(entries => {
  for (const entry of entries) {
    if (entry.isIntersecting) inSight.add(entry.target);
    else inSight.delete(entry.target);
  }
  redraw();
}, { rootMargin: '600px' });

// Registers the callback to run when visible columns may need to be drawn.
export function whenScrolled(action) {
  redraw = action;
}

function create(node) {
  const item = make('li', '', { class: 'node' });
  const title = make('h3');
  title.append(make('a', '', { href: '#node/' + node.id }));
  item.append(title, make('p'), make('div', '', { class: 'reserved' }),
    make('div', '', { class: 'tiles', role: 'group' }), make('a', '', { class: 'more', href: '#node/' + node.id }));
  sight.observe(item);
  return item;
}

// Draws the CPUs and memory that the node's tasks have reserved, as text and as a bar.
function drawReserved(place, node, tasks) {
  const holding = tasks.filter(task => !hasEnded(task));
  const used = RESOURCES.map(([what, unit, scale]) =>
    ({ what, unit, scale, sum: holding.reduce((sum, task) => sum + task[what], 0) }))
    .filter(each => each.sum > 0);
  const round = value => value < 10 ? Math.round(value * 100) / 100 : Math.round(value);
  sync(place, used, each => each.what,
    each => {
      const line = make('label');
      line.append(make('span'), make('meter', '', { 'aria-label': 'reserved ' + each.unit }));
      return line;
    },
    (line, each) => {
      const all = node[each.what];
      setText(line.firstElementChild, round(each.sum / each.scale) + ' of ' +
        round(all / each.scale) + ' ' + each.unit);
      line.lastElementChild.max = Math.max(all, each.sum);
      line.lastElementChild.value = each.sum;
    });
}

function nodeState(node) {
  return [node.leader ? 'leader' : node.role,
    node.status === 'ready' ? '' : node.status,
    node.availability === 'active' ? '' : node.availability,
    node.message].filter(part => part).join(' · ');
}

function draw(item, node, swarm, filter) {
  const [title, facts, reserved, tiles, more] = item.children;
  const all = swarm.tasksOn(node.id).filter(isWanted);
  const tasks = all.filter(task => filter.hasTask(swarm, task)).sort(byName);
  setText(title.firstElementChild, node.name);
  setText(facts, [nodeState(node), all.filter(runs).length + ' running',
    ...Object.entries(node.labels).filter(([key]) => !key.startsWith('swarm4j.'))
      .map(([key, value]) => key + '=' + value)].join(' · '));
  drawReserved(reserved, node, all);
  tiles.setAttribute('aria-label', 'Tasks on ' + node.name);
  drawTiles(tiles, tasks.slice(0, MAX_TILES), swarm);
  setText(more, tasks.length > MAX_TILES ? plural(tasks.length - MAX_TILES, 'more task') : '');
}

// Gives an undrawn column its estimated height. Otherwise many empty columns would fit into the
// viewport, and all of them would be drawn.
function reserveRoom(item, count) {
  item.style.minHeight = 60 + (count > MAX_LARGE ? Math.ceil(count / 7) * 26 : count * 45) + 'px';
}

export function drawNodes(swarm, touched, filter) {
  const nodes = [...swarm.nodes.values()].sort((a, b) =>
    a.role === b.role ? byName(a, b) : a.role === 'manager' ? -1 : 1);
  const end = performance.now() + MAX_MILLIS;
  let later = false;
  sync(el('nodes'), nodes, node => node.id, create, (item, node) => {
    item.hidden = !filter.hasNode(swarm, node);
    setData(item, 'status', node.status);
    setData(item, 'availability', node.availability);
    item.stale = item.stale !== false || !touched || touched.has(node.id);
    const due = item.stale && !item.hidden && inSight.has(item);
    if (due && performance.now() < end) {
      draw(item, node, swarm, filter);
      item.stale = false;
      item.style.minHeight = '';
    } else if (due || !item.isConnected) {
      reserveRoom(item, filter.isEmpty ? Math.min(swarm.tasksOn(node.id).length, MAX_TILES) : 0);
      later ||= due;
    }
  });
  setText(el('no-nodes'), filter.isEmpty || el('nodes').querySelector('.node:not([hidden])')
    ? '' : 'No node matches the filter.');
  // Draw the remaining columns later. The columns just drawn may push them out of the viewport.
  if (later) setTimeout(redraw);
  inSight = new Set([...inSight].filter(item => item.isConnected));
  if (touched && !touched.has('')) return;
  const waiting = swarm.tasksOn('').filter(isWanted).filter(task => filter.hasTask(swarm, task));
  el('waiting-section').hidden = waiting.length === 0;
  setText(el('waiting-more'), leftOut(waiting.length - MAX_TILES, 'more waiting task'));
  drawTiles(el('waiting'), waiting.sort(byName).slice(0, MAX_TILES), swarm);
}
