// Filters the page by the words in the search field. A task matches if each word occurs in its
// name, image, state or node name.

import { describe, isWanted } from './words.js';

export class Filter {
  constructor(text) {
    this.words = text.toLowerCase().split(/\s+/).filter(word => word);
  }

  get isEmpty() {
    return this.words.length === 0;
  }

  hasTask(swarm, task) {
    if (this.isEmpty) return true;
    task.searched ||= [task.name, task.image, describe(task)].join(' ').toLowerCase();
    const node = swarm.nodes.get(task.node);
    return this.words.every(word =>
      task.searched.includes(word) || (node && node.name.toLowerCase().includes(word)));
  }

  hasNode(swarm, node) {
    return this.#has(node.name + ' ' + node.status + ' ' + node.availability) ||
      this.#some(swarm, swarm.perNode.get(node.id));
  }

  hasService(swarm, service) {
    return this.#has(service.name + ' ' + service.image) ||
      this.#some(swarm, swarm.perService.get(service.id));
  }

  #has(text) {
    return this.words.every(word => text.toLowerCase().includes(word));
  }

  #some(swarm, tasks) {
    for (const task of tasks ? tasks.values() : []) {
      if (isWanted(task) && this.hasTask(swarm, task)) return true;
    }
    return false;
  }
}
