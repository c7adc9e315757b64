// Classifies task states, and formats states, names and times for display.

const ENDED = new Set(['complete', 'shutdown', 'failed', 'rejected', 'orphaned', 'remove']);
const BAD = new Set(['failed', 'rejected', 'orphaned']);

export const hasEnded = task => ENDED.has(task.state);
export const shallRun = task => !ENDED.has(task.desired);

export const runs = task => task.state === 'running' && !task.away;

// Returns whether a task is shown on its node. An ended task is still shown while its desired state
// is not terminal, because its slot has no other task to show.
export const isWanted = task => shallRun(task) || !hasEnded(task);

// Each tone has a symbol as well as a colour, so that colour is never the only indicator.
export const SYMBOL = { good: '●', busy: '◐', bad: '✖', over: '○' };

export function tone(task) {
  if (BAD.has(task.state) || task.looping) return 'bad';
  if (ENDED.has(task.state)) return 'over';
  if (task.away || task.health === 'unhealthy') return 'bad';
  return task.serving ? 'good' : 'busy';
}

// Returns the error or the reason for a task's state, in the wording of `docker service ps`.
function remark(task) {
  if (task.away && !hasEnded(task)) return 'its node is ' + task.away;
  if (task.looping) return task.error || 'crash loop';
  return task.error || (task.reason && task.state !== 'running' ? task.reason : '');
}

export function describe(task) {
  const why = remark(task);
  return (task.away && !hasEnded(task) ? 'last seen ' : '') + task.state +
    (task.health && task.health !== task.state ? ' (' + task.health + ')' : '') + (why ? ': ' + why : '');
}

// Removes the node id from the name of a global service's task, because it means nothing to
// readers.
export const shortName = task => task.name.replace(/\.[0-9a-z]{25}$/, '');

const collator = new Intl.Collator(undefined, { numeric: true });
export const byName = (a, b) => collator.compare(a.name, b.name);

export const newestFirst = (a, b) => a.at < b.at ? 1 : a.at > b.at ? -1 : 0;

export const plural = (count, one) => count + ' ' + one + (count === 1 ? '' : 's');

// Returns a sentence such as "3 earlier lines are left out.", or an empty string if there are none.
export const leftOut = (count, one) =>
  count > 0 ? plural(count, one) + (count === 1 ? ' is' : ' are') + ' left out.' : '';

// Formats a duration, such as "1.4 s" or "3 h 20 min".
export function span(millis) {
  const seconds = Math.max(0, millis) / 1000;
  if (seconds < 10) return Math.round(seconds * 10) / 10 + ' s';
  if (seconds < 60) return Math.round(seconds) + ' s';
  const minutes = Math.floor(seconds / 60);
  if (minutes < 60) return minutes + ' min ' + Math.round(seconds % 60) + ' s';
  const hours = Math.floor(minutes / 60);
  return hours < 48 ? hours + ' h ' + minutes % 60 + ' min' : Math.floor(hours / 24) + ' days';
}

// Formats a timestamp as a time of day, and includes the date unless it is today.
export function clock(at) {
  const time = new Date(at);
  return time.toDateString() === new Date().toDateString()
    ? time.toLocaleTimeString() : time.toLocaleString();
}
