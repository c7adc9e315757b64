// Shows the history of a task, service or node, with the time that passed between its events.

import { el, fill, make, setText } from './dom.js';
import { clock, leftOut, span } from './words.js';

function step({ at, text, cause, actor }, before) {
  const item = make('li');
  item.append(make('time', clock(at), { datetime: at }), make('strong', text),
    make('span', cause ? 'because ' + cause : ''),
    make('small', [before ? '+' + span(new Date(at) - new Date(before.at)) : '', actor ? 'by ' + actor : '']
      .filter(part => part).join(' · ')));
  return item;
}

export function drawTimeline({ steps = [], earlier }) {
  setText(el('timeline-more'), leftOut(earlier, 'earlier step'));
  el('timeline-section').hidden = steps.length === 0;
  fill(el('timeline'), steps, () => steps.map((each, i) => step(each, steps[i - 1])));
}
