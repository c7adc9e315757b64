// Reads and writes the page's address, such as `?at=2026-01-31T12:00:00Z#task/ID`. The query names
// the time that is shown, and the fragment names the object in the panel.

import { setText } from './dom.js';

// A plus sign in the query belongs to the offset of a time zone, and does not stand for a space.
export const timeInAddress = () => new URLSearchParams(location.search.replaceAll('+', '%2B')).get('at');

export const addressOf = (at, hash) => location.pathname + (at ? '?at=' + at : '') + hash;

export function putTimeInAddress(at) {
  history.replaceState(null, '', addressOf(at, location.hash));
}

export function dropObjectFromAddress() {
  history.replaceState(null, '', location.pathname + location.search);
}

// Says how the page differs from what the user has asked for. Each topic has one notice, which an
// empty text removes.
export function notify(topic, text) {
  for (const place of document.querySelectorAll(`[data-notice=${topic}]`)) setText(place, text);
}
