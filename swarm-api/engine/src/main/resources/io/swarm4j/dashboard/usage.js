// Shows the resource usage of the task or service in the panel. The usage is polled only while the
// panel is open, because each request queries the nodes.

const PERIOD_MILLIS = 2000;

let timer;
let following = null;
let before = null;
let latest = null;

export function stopUsage() {
  clearTimeout(timer);
  following = before = latest = null;
}

export function followUsage(path, changed) {
  const mine = following = {};
  async function poll() {
    const answer = document.hidden ? null
      : await fetch(path).then(got => got.ok ? got.json() : null).catch(() => null);
    if (following !== mine) return;
    before = latest;
    latest = answer;
    changed();
    timer = setTimeout(poll, PERIOD_MILLIS);
  }
  poll();
}

export function usageFacts() {
  if (!latest || document.documentElement.classList.contains('past')) return [];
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
