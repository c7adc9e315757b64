// Holds the nodes, services and tasks at one point in time, and tracks which of them need a redraw.

const AWAY = new Set(['down', 'disconnected']);

export class Swarm {
  constructor(snapshot) {
    this.nodes = new Map();
    this.services = new Map();
    this.tasks = new Map();
    this.perNode = new Map();
    this.perService = new Map();
    this.touched = new Set();
    for (const kind of ['nodes', 'services', 'tasks']) {
      for (const item of snapshot[kind]) this.change(kind, item.id, item);
    }
  }

  // Adds or replaces an object, or removes it if `now` is null.
  change(kind, id, now) {
    const before = this[kind].get(id);
    if (now) this[kind].set(id, now);
    else this[kind].delete(id);
    this.touched.add(id);
    if (kind === 'nodes') {
      this.#mark(id, now);
    } else if (kind === 'tasks') {
      if (before) this.#index(before, false);
      if (now) {
        now.away = this.#away(this.nodes.get(now.node));
        this.#index(now, true);
      }
    }
  }

  // Returns the node's status if the node is unreachable, or an empty string otherwise.
  #away(node) {
    return node && AWAY.has(node.status) ? node.status : '';
  }

  // Updates the field `away` of the node's tasks. While a node is unreachable, the last reported
  // state of its tasks may be out of date.
  #mark(id, node) {
    for (const task of this.tasksOn(id)) {
      if (task.away !== this.#away(node)) this.change('tasks', task.id, { ...task, searched: undefined });
    }
  }

  #index(task, there) {
    for (const [index, id] of [[this.perNode, task.node], [this.perService, task.service]]) {
      this.touched.add(id);
      if (!index.has(id)) index.set(id, new Map());
      if (there) index.get(id).set(task.id, task);
      else index.get(id).delete(task.id);
    }
  }

  // Returns the tasks on a node. The empty id selects the tasks that have no node yet.
  tasksOn(node) {
    return [...(this.perNode.get(node) || new Map()).values()];
  }

  tasksOf(service) {
    return [...(this.perService.get(service) || new Map()).values()];
  }

  // Returns the ids of the objects that have changed since the last call.
  takeTouched() {
    const touched = this.touched;
    this.touched = new Set();
    return touched;
  }
}
