// Shows the progress of a rolling update, with the version that each slot runs.

import { el, make, setData, setText, sync } from './dom.js';
import { SYMBOL, byName, clock, describe, span, tone } from './words.js';
import { account, isMoving, updateText } from './services.js';

const MAX_SLOTS = 400;

// Returns one task per slot, preferring a task of the new version.
function perSlot(tasks, version) {
  const slots = new Map();
  for (const task of tasks) {
    const other = slots.get(task.name);
    if (!other || (task.version === version && other.version !== version)) slots.set(task.name, task);
  }
  return [...slots.values()];
}

// Returns the number of the task's slot, or the name of its node if the service is global.
function slotName(task, service, swarm) {
  const slot = task.name.slice(service.name.length + 1);
  const node = swarm.nodes.get(slot);
  return node ? node.name : slot;
}

export function drawRollout(swarm, service) {
  const shown = Boolean(service && service.update);
  el('rollout').hidden = !shown;
  if (!shown) return;
  const { alive, current, wanted } = account(swarm, service);
  const moving = isMoving(service);
  const begin = new Date(service.updateStartedAt);
  const end = service.updateCompletedAt ? new Date(service.updateCompletedAt) : null;
  setText(el('rollout-state'), updateText(service) + ' · ' + current + ' of ' + wanted +
    ' run version ' + service.version + ' · began at ' + clock(begin) +
    (end ? ', took ' + span(end - begin) : ''));
  el('rollout-bar').max = Math.max(wanted, 1);
  el('rollout-bar').value = current;
  const canaries = new Set((service.canaries || []).map(String));
  const slots = moving || service.update === 'held' || current < wanted ? perSlot(alive, service.version) : [];
  const named = slots.map(task => ({ task, name: slotName(task, service, swarm) })).sort(byName);
  sync(el('rollout-slots'), named.slice(0, MAX_SLOTS), slot => slot.task.name,
    () => { const item = make('li'); item.append(make('a')); return item; },
    (item, { task, name }) => {
      const isNew = task.version === service.version;
      const link = item.firstElementChild;
      link.href = '#task/' + task.id;
      link.title = task.name + ': version ' + task.version + ', ' + describe(task);
      setData(item, 'version', isNew ? 'new' : 'old');
      setData(item, 'tone', tone(task));
      setText(link, SYMBOL[tone(task)] + ' ' + name +
        (canaries.has(name) ? ' canary' : isNew ? ' new' : ' old'));
    });
}
