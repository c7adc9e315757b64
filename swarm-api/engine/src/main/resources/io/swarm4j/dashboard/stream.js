// Receives the swarm's state and its changes as server-sent events, and shows the connection
// status.

import { el, setData, setText } from './dom.js';
import { Swarm } from './swarm.js';

function connection(text, live) {
  setText(el('connection'), text);
  setData(el('connection'), 'state', live ? 'live' : 'waiting');
}

// Calls `changed(swarm, complete)` after each change. The state of a large swarm arrives in parts,
// and `complete` is true once all parts have arrived. On the first connection, each part is
// reported as it arrives. After a reconnect, only the complete state is reported.
export function follow(changed) {
  let swarm;
  let complete;
  let known = false;
  function tell() {
    if (complete) {
      known = true;
      connection('live', true);
    }
    if (complete || !known) changed(swarm, complete);
  }
  function apply(changes) {
    for (const { kind, id, now } of changes) swarm.change(kind, id, now);
  }
  const stream = new EventSource('stream');
  stream.addEventListener('snapshot', event => {
    const state = JSON.parse(event.data);
    swarm = new Swarm(state);
    complete = !state.more;
    tell();
  });
  stream.addEventListener('changes', event => {
    apply(JSON.parse(event.data));
    tell();
  });
  stream.addEventListener('complete', event => {
    apply(JSON.parse(event.data).changes);
    complete = true;
    tell();
  });
  stream.onerror = () => connection('connection lost, trying again', false);
}
