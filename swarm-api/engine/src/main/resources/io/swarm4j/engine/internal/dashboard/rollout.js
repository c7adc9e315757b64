// Shows the progress of a rolling update, and whether the task of each slot is current or old.

import { el, make, setData, setText, sync } from './dom.js';
import { SYMBOL, byName, clock, describe, leftOut, span, tone } from './words.js';
import { drawProgress, isMoving, updateText } from './services.js';

// Returns the number of the task's slot, or the name of its node if the service is global.
function slotName(task, service, swarm) {
  const slot = task.name.slice(service.name.length + 1);
  const node = swarm.nodes.get(slot);
  return node ? node.name : slot;
}

export function drawRollout(swarm, service, details) {
  const shown = Boolean(service && service.update);
  el('rollout').hidden = !shown;
  if (!shown) return;
  const { current, wanted } = service.status;
  const begin = new Date(service.updateStartedAt);
  const end = service.updateCompletedAt ? new Date(service.updateCompletedAt) : null;
  setText(el('rollout-state'), updateText(service) + ' · ' + current + ' of ' + wanted +
    (current === 1 ? ' is' : ' are') + ' current · began at ' + clock(begin) +
    (end ? ', took ' + span(end - begin) : ''));
  drawProgress(el('rollout-bar'), service);
  const unfinished = details && (isMoving(service) || service.update === 'held' || current < wanted);
  const slots = (unfinished ? details.slots : [])
    .map(slot => ({ age: slot.age, task: swarm.tasks.get(slot.task) })).filter(slot => slot.task)
    .map(slot => ({ ...slot, name: slotName(slot.task, service, swarm) })).sort(byName);
  setText(el('rollout-more'), leftOut(unfinished ? details.moreSlots : 0, 'more slot'));
  sync(el('rollout-slots'), slots, slot => slot.task.name,
    () => { const item = make('li'); item.append(make('a')); return item; },
    (item, { task, name, age }) => {
      const link = item.firstElementChild;
      link.href = '#task/' + task.id;
      link.title = task.name + ': version ' + task.version + ', ' + describe(task);
      setData(item, 'version', age === 'old' ? 'old' : 'new');
      setData(item, 'tone', tone(task));
      setText(link, SYMBOL[tone(task)] + ' ' + name + ' ' + age);
    });
}
