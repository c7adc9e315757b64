// Loads the swarm's state, and shows the connection status. The server sends a frame, which is the
// state at one time, as lines of JSON. The first line describes the frame. The others have all its
// objects, or those that have changed since the frame that the page already has.

import { el, setData, setText } from './dom.js';
import { repeat, request } from './server.js';
import { Swarm } from './swarm.js';

const PERIOD_MILLIS = 500;

// The number of milliseconds by which the server's clock is ahead of the browser's clock.
let ahead = 0;

export const now = () => Date.now() + ahead;

async function* lines(answer) {
  const reader = answer.body.pipeThrough(new TextDecoderStream()).getReader();
  let rest = '';
  for (let piece = await reader.read(); !piece.done; piece = await reader.read()) {
    const texts = (rest + piece.value).split('\n');
    rest = texts.pop();
    for (const text of texts) yield JSON.parse(text);
  }
}

// Reads a frame, and returns its swarm. That is `known` if the frame has only changes. `grown` is
// called with the swarm after each line of a whole frame, because a large swarm takes time to load.
async function read(answer, known, grown) {
  const frame = lines(answer);
  const head = (await frame.next()).value;
  ahead = Date.parse(head.now) - Date.now();
  const swarm = head.whole ? new Swarm(head.at) : known;
  const changes = [];
  for await (const line of frame) {
    changes.push(...line.changes);
    if (head.whole) {
      swarm.apply(changes.splice(0));
      grown?.(swarm);
    }
  }
  swarm.apply(changes);
  swarm.frame = head.frame;
  return swarm;
}

// Returns the swarm at the time that is nearest to `at`, or null if there is no history.
export async function loadPast(at, signal) {
  const answer = await request('state', { at }, signal);
  return answer && read(answer);
}

function connection(text, state) {
  setText(el('connection'), text);
  setData(el('connection'), 'state', state);
}

// Calls `received` with the present swarm after each poll, and while the first frame is arriving.
export function follow(received) {
  let swarm;
  repeat(PERIOD_MILLIS, async () => {
    try {
      swarm = await read(await request('state', { after: swarm?.frame }), swarm, swarm ? null : received);
    } catch {
      connection('connection lost', 'waiting');
      return;
    }
    connection('live', 'live');
    received(swarm);
  });
}
