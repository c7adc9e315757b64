// Shows the resource usage of the task or service in the panel. The usage is polled only while the
// panel is open, because each request queries the nodes.

import { ask, repeat } from './server.js';

const PERIOD_MILLIS = 2000;

// Calls `received` with the rows that describe the usage at `path`, until `signal` is aborted.
export function followUsage(path, received, signal) {
  let before = null;
  repeat(PERIOD_MILLIS, async () => {
    const latest = await ask(path, null, signal).catch(() => null);
    if (!signal.aborted) received(latest ? facts(before, latest) : []);
    before = latest;
  }, signal);
}

function facts(before, latest) {
  const seconds = before && !before.missing.length && !latest.missing.length
    ? (Date.parse(latest.at) - Date.parse(before.at)) / 1000 : 0;
  const rate = seconds > 0 ? ((latest.cpu - before.cpu) / seconds).toFixed(2) + ' cores, ' : '';
  return [
    ['CPU', rate + latest.cpu.toFixed(1) + ' s in all'],
    ['memory', latest.memory > 0 && (latest.memory / 2 ** 20).toFixed(1) + ' MiB'],
    ['connections', latest.open + ' open, ' + latest.connections + ' in all'],
    ['not measured', latest.missing.join('; ')],
  ];
}
