// Draws the list of services, with their running and desired task counts and their main problem.

import { el, make, setData, setText, sync } from './dom.js';
import { byName, describe, hasEnded, newestFirst, runs, shallRun, tone } from './words.js';
import { paint } from './colours.js';

const MOVING = new Set(['updating', 'rollback started']);

export const isMoving = service => MOVING.has(service.update);

export function account(swarm, service) {
  const tasks = swarm.tasksOf(service.id);
  const alive = tasks.filter(shallRun);
  const running = alive.filter(runs);
  return {
    tasks,
    alive,
    running: running.length,
    current: running.filter(task => task.version === service.version).length,
    wanted: service.wanted === undefined ? alive.length : service.wanted,
    trouble: trouble(tasks, alive),
  };
}

// Returns the most common problem among the tasks that should be running, followed by the last
// failure if that differs. Returns an empty string if no task has a problem.
function trouble(tasks, alive) {
  const counts = new Map();
  for (const task of alive) {
    const text = describe(task);
    if (tone(task) !== 'good' && text !== task.state) counts.set(text, (counts.get(text) || 0) + 1);
  }
  if (counts.size === 0) return '';
  const [text, count] = [...counts].sort((a, b) => b[1] - a[1])[0];
  const failed = tasks.filter(task => tone(task) === 'bad' && hasEnded(task)).sort(newestFirst)[0];
  return (count > 1 ? count + ' × ' : '') + text +
    (failed && describe(failed) !== text ? '; last time ' + describe(failed) : '');
}

export function updateText(service) {
  if (service.update === 'held') return service.updateMessage;
  return service.update
    ? service.update + (service.updateMessage ? ' — ' + service.updateMessage : '') : '';
}

function create(service) {
  const item = make('li');
  const link = make('a', '', { class: 'service', href: '#service/' + service.id });
  link.append(make('i', '', { class: 'swatch' }), make('b'), make('span', '', { class: 'count' }),
    make('small'), make('progress', '', { 'aria-label': 'roll-out of ' + service.name }),
    make('small', '', { class: 'update' }), make('small', '', { class: 'trouble' }));
  item.append(link);
  return item;
}

function draw(item, service, swarm) {
  const [, name, count, image, bar, update, problem] = item.firstElementChild.children;
  const now = account(swarm, service);
  paint(item, service.name);
  setText(name, service.name);
  setText(count, now.running + '/' + now.wanted);
  setData(count, 'short', now.running < now.wanted ? 'yes' : '');
  setText(image, [service.mode === 'replicated' ? '' : service.mode, service.image, service.ports]
    .filter(part => part).join(' · '));
  bar.hidden = !isMoving(service);
  bar.max = Math.max(now.wanted, 1);
  bar.value = now.current;
  setText(update, service.update === 'completed' ? '' : updateText(service));
  setText(problem, now.trouble);
}

export function drawServices(swarm, touched, filter) {
  const shown = [...swarm.services.values()].filter(service => filter.hasService(swarm, service));
  el('services').dataset.drawn = '';
  sync(el('services'), shown.sort(byName), service => service.id, create, (item, service) => {
    if (!item.drawn || !touched || touched.has(service.id)) draw(item, service, swarm);
    item.drawn = true;
  });
}

// While a service is hovered over or has the keyboard focus, the tasks of other services are
// dimmed.
const sheet = new CSSStyleSheet();
document.adoptedStyleSheets = [sheet];
let pointed = '';

function pointOut(event) {
  const link = event.target.closest && event.target.closest('.service');
  const meant = link && event.type !== 'focusout' && event.pointerType !== 'touch' &&
    (event.type !== 'focusin' || link.matches(':focus-visible'));
  const id = meant ? link.hash.split('/')[1] : '';
  if (id === pointed) return;
  pointed = id;
  sheet.replaceSync(id ? `#nodes .tile:not([data-service="${CSS.escape(id)}"]) { opacity: .25 }` : '');
}
for (const type of ['pointerover', 'focusin', 'focusout']) document.addEventListener(type, pointOut);
