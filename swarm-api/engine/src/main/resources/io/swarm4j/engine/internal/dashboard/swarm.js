// Holds the nodes, services and tasks at one point in time, and tracks which of them need a redraw.

const AWAY = new Set(['down', 'disconnected']);

export class Swarm {
  // `at` is the time of a past state, or null for the present.
  constructor(at) {
    this.at = at;
    // The id of the server's frame. It is null until all objects have arrived.
    this.frame = null;
    this.nodes = new Map();
    this.services = new Map();
    this.tasks = new Map();
    this.perNode = new Map();
    this.perService = new Map();
    this.touched = new Set();
  }

  apply(changes) {
    for (const { kind, id, now } of changes) this.#change(kind, id, now);
  }

  // Adds or replaces an object, or removes it if `now` is null.
  #change(kind, id, now) {
    const before = this[kind].get(id);
    if (now) this[kind].set(id, now);
    else this[kind].delete(id);
    this.touched.add(id);
    if (kind !== 'tasks') {
      this.#inherit(kind === 'nodes' ? this.tasksOn(id) : this.tasksOf(id));
      return;
    }
    if (before) this.#index(before, false);
    if (now) this.#index(Object.assign(now, this.#inherited(now)), true);
  }

  // Returns the fields that a task gets from its node and its service. `away` is the status of an
  // unreachable node, whose last report may be out of date. `looping` marks a crash loop.
  #inherited(task) {
    const status = this.nodes.get(task.node)?.status;
    return {
      away: AWAY.has(status) ? status : '',
      looping: Boolean(this.services.get(task.service)?.status.looping.includes(task.id)),
    };
  }

  #inherit(tasks) {
    for (const task of tasks) {
      const { away, looping } = this.#inherited(task);
      if (task.away !== away || task.looping !== looping) {
        this.#change('tasks', task.id, { ...task, searched: undefined });
      }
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
