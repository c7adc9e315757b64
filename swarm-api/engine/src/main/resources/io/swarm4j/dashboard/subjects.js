// Builds the content of the details panel for a task, a service or a node.

import { SYMBOL, byName, clock, isWanted, newestFirst, remark, shortName, span, tone } from './words.js';
import { account, isMoving, updateText } from './services.js';
import { nodeState } from './nodes.js';

function gone(kind, id) {
  return { title: '', state: SYMBOL.over + ' this ' + kind + ' is gone', tone: 'over', colour: id,
    facts: [['id', id]], tasks: [], tasksTitle: '' };
}

// Returns the rows that explain an object's state. The server explains only the current state, so a
// view of the past shows `trouble` instead, which the page has derived itself.
function accountOf(details, trouble) {
  const account = details && !document.documentElement.classList.contains('past') && details.account;
  return account
    ? [['wanted', account.wanted], ['now', account.present], ['why', account.problems.join('; ')],
      ['next', account.doing + ', since ' + clock(account.since)]]
    : [['why', trouble]];
}

function task(swarm, id, details) {
  const now = swarm.tasks.get(id);
  if (!now) return gone('task', id);
  const service = swarm.services.get(now.service);
  const node = swarm.nodes.get(now.node);
  const look = tone(now);
  return {
    title: shortName(now),
    state: SYMBOL[look] + ' ' + now.state + ' since ' + clock(now.at),
    tone: look,
    colour: service ? service.name : now.name,
    facts: [
      ...accountOf(details, remark(now)),
      ['health', now.health],
      ['service', service && service.name, '#service/' + now.service],
      ['node', node ? node.name : 'none yet', node && '#node/' + now.node],
      ['moved from', now.movedFrom && now.movedFrom + ': ' + now.movedFor],
      ['image', now.image + (now.digest ? ' @ ' + now.digest : '')],
      ['spec version', now.version + (service && service.version !== now.version
        ? ', the service is at ' + service.version : '')],
      ...Object.entries(details && details.placement || {}),
      ['id', id],
    ],
    tasks: swarm.tasksOf(now.service).filter(other => other.name === now.name && other.id !== id)
      .sort(newestFirst),
    tasksTitle: 'Other tasks of this slot',
  };
}

function policyText({ parallelism, delay, order, onFailure }) {
  return (parallelism ? parallelism + ' at a time' : 'all at once') +
    (delay ? ', ' + span(delay * 1000) + ' apart' : '') + ', ' + order + '; on failure: ' + onFailure;
}

function service(swarm, id, details) {
  const now = swarm.services.get(id);
  if (!now) return gone('service', id);
  const { alive, running, tasks, trouble, wanted } = account(swarm, now);
  const look = running >= wanted ? 'good' : trouble ? 'bad' : 'busy';
  return {
    title: now.name,
    state: SYMBOL[look] + ' ' + running + ' of ' + wanted + ' tasks running',
    tone: look,
    colour: now.name,
    service: now,
    facts: [
      ...accountOf(details, trouble),
      ['mode', now.mode],
      ['image', now.image],
      ['ports', now.ports],
      ['last roll-out', isMoving(now) ? '' : updateText(now)],
      ['roll-outs', policyText(now.policy)],
      ['spec version', String(now.version)],
      ['id', id],
    ],
    tasks: [...alive.sort(byName), ...tasks.filter(each => !alive.includes(each)).sort(newestFirst)],
    tasksTitle: 'Tasks',
  };
}

function node(swarm, id, details) {
  const now = swarm.nodes.get(id);
  if (!now) return gone('node', id);
  const tasks = swarm.tasksOn(id);
  const look = now.status !== 'ready' ? 'bad' : now.availability === 'active' ? 'good' : 'busy';
  return {
    title: now.name,
    state: SYMBOL[look] + ' ' + now.status + ', ' + now.availability,
    tone: look,
    colour: now.name,
    facts: [
      ...accountOf(details, ''),
      ['standing', nodeState(now)],
      ['address', now.address],
      ['CPUs', String(now.cpus)],
      ['memory', (now.memory / 2 ** 30).toFixed(1) + ' GiB'],
      ...Object.entries(now.labels).map(([key, value]) => ['label ' + key, value]),
      ['id', id],
    ],
    tasks: [...tasks.filter(isWanted).sort(byName),
      ...tasks.filter(each => !isWanted(each)).sort(newestFirst)],
    tasksTitle: 'Tasks',
  };
}

export const SUBJECTS = { task, service, node };
