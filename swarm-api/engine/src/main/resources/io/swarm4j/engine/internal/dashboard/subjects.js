// Builds the content of the details panel for a task, a service or a node.

import { addressOf } from './address.js';
import { SYMBOL, byName, clock, hasEnded, isWanted, newestFirst, shallRun, shortName, span, tone } from './words.js';
import { problems } from './services.js';

// Describes an object that the swarm does not have at the time that is shown.
export function absent(swarm, { kind, id }, { name, nearest }) {
  const isToCome = swarm.at && Date.parse(nearest) >= Date.parse(swarm.at);
  return {
    title: name ? shortName({ name }) : kind,
    state: SYMBOL.over + ' this ' + kind + (isToCome ? ' did not exist yet' : ' is gone'),
    tone: 'over',
    colour: id,
    facts: [
      [isToCome ? 'first state' : 'last state', nearest && clock(nearest), addressOf(nearest, location.hash)],
      ['id', id],
    ],
    tasks: [],
    tasksTitle: '',
  };
}

// Returns the rows with the swarm's explanation of an object's state.
function accountOf(account) {
  return account
    ? [['wanted', account.wanted], ['now', account.present], ['why', account.problems.join('; ')],
      ['next', account.doing + (account.since ? ', since ' + clock(account.since) : '')]]
    : [];
}

function task(swarm, now, details) {
  const service = swarm.services.get(now.service);
  const node = swarm.nodes.get(now.node);
  const look = tone(now);
  return {
    title: shortName(now),
    state: SYMBOL[look] + ' ' + (now.away && !hasEnded(now)
      ? 'last seen ' + now.state + '; its node is ' + now.away + ' since ' + clock(node.since)
      : now.state + ' since ' + clock(now.at) + (now.looping ? ', in a crash loop' : '')),
    tone: look,
    colour: service ? service.name : now.name,
    facts: [
      ...accountOf(details?.account),
      ['health', now.health],
      ['service', service && service.name, '#service/' + now.service],
      ['node', node ? node.name : 'none yet', node && '#node/' + now.node],
      ['moved from', now.movedFrom && now.movedFrom + ': ' + now.movedFor],
      ['image', now.image + (now.digest ? ' @ ' + now.digest : '')],
      ['spec version', now.version + (!details ? '' : details.old ? ', old' : ', current')],
      ...Object.entries(details?.placement || {}),
      ['id', now.id],
    ],
    tasks: swarm.tasksOf(now.service).filter(other => other.name === now.name && other.id !== now.id)
      .sort(newestFirst),
    tasksTitle: 'Other tasks of this slot',
  };
}

function policyText({ parallelism, delay, order, onFailure }) {
  return (parallelism ? parallelism + ' at a time' : 'all at once') +
    (delay ? ', ' + span(delay * 1000) + ' apart' : '') + ', ' + order + '; on failure: ' + onFailure;
}

function service(swarm, now) {
  const { status } = now;
  const { account } = status;
  const tasks = swarm.tasksOf(now.id);
  const counted = status.job || (status.completed && !status.ready)
    ? status.completed + ' of ' + status.wanted + ' tasks completed'
    : status.ready + ' of ' + status.wanted + ' tasks ready';
  return {
    title: now.name,
    state: SYMBOL[status.tone] + ' ' + (status.job && !status.ran ? 'no run yet' : counted),
    tone: status.tone,
    colour: now.name,
    service: now,
    facts: [
      // The heading and the roll-out already have the counts.
      ...accountOf({ ...account, present: '', problems: problems(status),
        doing: (status.rolledBack ? 'it keeps its former spec: ' : '') + account.doing }),
      ['mode', now.mode],
      ['image', now.image],
      ['ports', now.ports],
      ['roll-outs', policyText(now.policy)],
      ['spec version', String(now.version)],
      ['id', now.id],
    ],
    tasks: [...tasks.filter(shallRun).sort(byName), ...tasks.filter(each => !shallRun(each)).sort(newestFirst)],
    tasksTitle: 'Tasks',
  };
}

function node(swarm, now, details) {
  const tasks = swarm.tasksOn(now.id);
  const look = now.status !== 'ready' ? 'bad' : now.availability === 'active' ? 'good' : 'busy';
  return {
    title: now.name,
    state: SYMBOL[look] + ' ' + now.status + ', ' + now.availability,
    tone: look,
    colour: now.name,
    facts: [
      ...accountOf(details?.account),
      ['role', now.leader ? 'leader' : now.role],
      ['address', now.address],
      ['CPUs', String(now.cpus)],
      ['memory', (now.memory / 2 ** 30).toFixed(1) + ' GiB'],
      ...Object.entries(now.labels).map(([key, value]) => ['label ' + key, value]),
      ['id', now.id],
    ],
    tasks: [...tasks.filter(isWanted).sort(byName),
      ...tasks.filter(each => !isWanted(each)).sort(newestFirst)],
    tasksTitle: 'Tasks',
  };
}

export const SUBJECTS = { task, service, node };
