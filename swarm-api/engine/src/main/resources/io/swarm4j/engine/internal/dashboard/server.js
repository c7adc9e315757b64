// Sends requests to the server. The page polls and holds no stream open, because a browser allows
// only six connections to a server for all its tabs together.

const MAX_PAUSE = 10000;

export const sleep = millis => new Promise(done => setTimeout(done, millis));

// Returns the response to a request, or null if the server does not know the object. Parameters
// without a value are left out. Other failures are thrown, with the response's `status` if any.
export async function request(path, parameters, signal) {
  const query = new URLSearchParams(Object.entries(parameters || {}).filter(([, value]) => value));
  const answer = await fetch(query.size ? path + '?' + query : path, { signal });
  if (answer.ok) return answer;
  if (answer.status === 404) return null;
  const isJson = answer.headers.get('Content-Type')?.includes('json');
  const text = isJson ? (await answer.json()).message : await answer.text();
  throw Object.assign(new Error(text.trim()), { status: answer.status });
}

// Returns the JSON of a response, like `request`.
export async function ask(path, parameters, signal) {
  const answer = await request(path, parameters, signal);
  return answer && answer.json();
}

// Calls `action` until it returns false or `signal` is aborted. The pause between two calls is at
// least `millis`, grows with the duration of the call, and lasts while the tab is hidden.
export async function repeat(millis, action, signal) {
  while (!signal?.aborted) {
    const begin = performance.now();
    try {
      if (await action() === false) return;
    } catch (failure) {
      if (!signal?.aborted) console.warn(failure);
    }
    await sleep(Math.max(millis, Math.min(MAX_PAUSE, 3 * (performance.now() - begin))));
    if (document.hidden) await new Promise(seen => addEventListener('visibilitychange', seen, { once: true }));
  }
}
