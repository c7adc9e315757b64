package io.swarm4j;

import io.swarm4j.Convergence.Problem;
import io.swarm4j.internal.explain.Sentences;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Formats the problems of a service or node as text. */
final class ProblemText {
  private static final int MAX_PROBLEMS = 5;

  private ProblemText() {}

  /**
   * Joins the name of a service, its status and its problems into one line, such as {@code web:
   * STATUS; web.3 is waiting: REASON}.
   */
  static String of(String service, String what, List<Problem> problems) {
    List<String> parts = new ArrayList<>(List.of(service.isEmpty() ? what : service + ": " + what));
    parts.addAll(problems(problems));
    return String.join("; ", parts);
  }

  /**
   * Formats each problem as a phrase such as {@code web.3 is waiting: REASON}. Tasks that have the
   * same problem share one phrase, and problems beyond {@link #MAX_PROBLEMS} are only counted.
   */
  static List<String> problems(List<Problem> problems) {
    Map<List<Object>, List<Problem>> alike = new LinkedHashMap<>();
    for (Problem problem : problems) {
      alike
          .computeIfAbsent(List.of(problem.state(), problem.text()), _ -> new ArrayList<>())
          .add(problem);
    }
    List<String> parts =
        new ArrayList<>(
            alike.values().stream().limit(MAX_PROBLEMS).map(ProblemText::sentence).toList());
    if (alike.size() > MAX_PROBLEMS) {
      parts.add("and " + (alike.size() - MAX_PROBLEMS) + " more");
    }
    return parts;
  }

  /** Formats one problem as a phrase such as {@code web.3 is waiting: REASON}. */
  static String of(Problem problem) {
    return sentence(List.of(problem));
  }

  private static String sentence(List<Problem> alike) {
    Problem first = alike.getFirst();
    if (first.task() == null) {
      return first.text();
    }
    int others = alike.size() - 1;
    String subject = others == 0 ? first.name() : first.name() + " and " + others + " more";
    return subject
        + " "
        + Sentences.verb(first.state(), others == 0)
        + (first.text().isEmpty() ? "" : ": " + first.text());
  }

  /**
   * Derives the name of the service from the task name in the first problem, or returns an empty
   * string if there are no problems.
   */
  static String serviceOf(List<Problem> problems) {
    if (problems.isEmpty()) {
      return "";
    }
    String name = problems.getFirst().name();
    int dot = name.lastIndexOf('.');
    return dot < 0 ? name : name.substring(0, dot);
  }
}
