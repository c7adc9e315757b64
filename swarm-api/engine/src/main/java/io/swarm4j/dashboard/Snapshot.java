package io.swarm4j.dashboard;

import io.swarm4j.store.View;

/**
 * Serializes a snapshot of the swarm as a single JSON document, which is produced in pieces to
 * limit memory use.
 */
final class Snapshot extends StatePieces<String> {
  private static final int TASKS_PER_PIECE = 200;

  Snapshot(View view) {
    super(view);
  }

  @Override
  String piece(boolean first) {
    StringBuilder piece = new StringBuilder();
    String separator = ",";
    if (first) {
      String rest = StateJson.line(StateJson.withoutTasks(view));
      piece.append(rest, 0, rest.length() - 1).append(",\"tasks\":[");
      separator = "";
    }
    for (int i = 0; i < TASKS_PER_PIECE && tasks.hasNext(); i++) {
      piece.append(separator).append(StateJson.line(StateJson.task(tasks.next(), view, false)));
      separator = ",";
    }
    return tasks.hasNext() ? piece.toString() : piece.append("]}").toString();
  }
}
