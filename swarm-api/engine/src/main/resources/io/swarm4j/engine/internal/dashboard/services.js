// Draws the list of services, with their task counts and their problems. The server has judged each
// service in its `status`, and this file only puts that judgement into words.

import { el, make, setData, setText, sync } from './dom.js';
import { byName, plural } from './words.js';
import { paint } from './colours.js';

const MOVING = new Set(['updating', 'rollback started']);

export const isMoving = service => MOVING.has(service.update);

// Returns the task count of a service, such as "4/5" or "3/3 completed".
function countText({ job, ran, ready, completed, wanted }) {
  if (job && !ran) return 'no run yet';
  if (job || (completed && !ready)) return completed + '/' + wanted + ' completed';
  return ready + '/' + wanted + (completed ? ', ' + completed + ' completed' : '');
}

// Returns the reasons why a service does not match its spec.
export function problems({ looping, account }) {
  return [...looping.length ? ['crash loop of ' + plural(looping.length, 'replica')] : [], ...account.problems];
}

// Returns the problems for the list, without the usual steps of a roll-out.
function trouble(service) {
  const { status } = service;
  if (status.tone !== 'bad') return isMoving(service) ? '' : problems(status).join('; ');
  return problems(status).join('; ') || status.account.doing;
}

export const updateText = service => service.updateMessage || service.update || '';

export function drawProgress(bar, { status }) {
  bar.max = Math.max(status.wanted, 1);
  bar.value = status.current;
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

function draw(item, service) {
  const [, name, count, image, bar, update, problem] = item.firstElementChild.children;
  paint(item, service.name);
  setText(name, service.name);
  setData(item, 'tone', service.status.tone);
  setText(count, countText(service.status));
  setText(image, [service.mode === 'replicated' ? '' : service.mode, service.image, service.ports]
    .filter(part => part).join(' · '));
  bar.hidden = !isMoving(service);
  drawProgress(bar, service);
  setText(update, service.update === 'completed' ? '' : updateText(service));
  setText(problem, trouble(service));
}

export function drawServices(swarm, touched, filter) {
  const shown = [...swarm.services.values()].filter(service => filter.hasService(swarm, service));
  setText(el('no-services'), shown.length || !swarm.frame ? ''
    : swarm.services.size ? 'No service matches the filter.' : 'No services yet.');
  sync(el('services'), shown.sort(byName), service => service.id, create, (item, service) => {
    if (!item.drawn || !touched || touched.has(service.id)) draw(item, service);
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
