// DOM helpers. Strings are always inserted as text and never as markup, because they can contain
// user input.

export const el = id => document.getElementById(id);

export function make(tag, text, attributes) {
  const node = document.createElement(tag);
  if (text !== undefined && text !== '') node.textContent = text;
  for (const [name, value] of Object.entries(attributes || {})) node.setAttribute(name, value);
  return node;
}

export function setText(node, text) {
  if (node.textContent !== text) node.textContent = text;
}

export function setData(node, name, value) {
  if (node.dataset[name] !== value) node.dataset[name] = value;
}

// Updates the children of `parent` to match `items`. Elements are reused by key, so that the focus
// and the scroll position survive a redraw.
export function sync(parent, items, key, create, update) {
  const old = new Map();
  for (const child of parent.children) old.set(child.itemKey, child);
  let place = parent.firstElementChild;
  for (const item of items) {
    const id = key(item);
    let child = old.get(id);
    old.delete(id);
    if (!child) {
      child = create(item);
      child.itemKey = id;
    }
    update(child, item);
    if (child !== place) parent.insertBefore(child, place);
    else place = place.nextElementSibling;
  }
  for (const child of old.values()) child.remove();
}

// Rebuilds the children of an element if `source` has changed since the last call.
export function fill(node, source, build) {
  const text = JSON.stringify(source);
  if (node.madeFrom === text) return;
  node.madeFrom = text;
  node.replaceChildren(...build());
}
