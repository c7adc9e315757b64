package io.swarm4j.model;

import java.util.List;

/** What a {@link Template} consists of once it is read. */
final class TemplateTree {
  private TemplateTree() {}

  /** A part of the text. */
  sealed interface Part {}

  record Text(String text) implements Part {}

  /**
   * What stands in double braces.
   *
   * @param source as it was written
   * @param variables those that get its value, in place of the text
   * @param declares whether they are new
   */
  record Action(String source, List<String> variables, boolean declares, Term value)
      implements Part {}

  /** What lies between {@code if}, {@code with} or {@code range} and its {@code end}. */
  record Block(String keyword, Action head, List<Part> body, List<Part> otherwise)
      implements Part {}

  /** What has a value: a string, a number, a truth value, the labels, or a {@link Group}. */
  sealed interface Term {}

  record Literal(Object value) implements Term {}

  /**
   * A variable, or the dot, and the fields of it.
   *
   * @param path such as {@code Task.Slot}; may be empty
   */
  record Reference(String variable, String path) implements Term {
    static final String DOT = ".";
    static final String ROOT = "$";
  }

  /** A function; in a pipeline, what comes before it is its last argument. */
  record Application(String function, List<Term> arguments) implements Term {}

  /** The fields that begin alike, such as those of {@code Node}; the empty path has all. */
  record Group(String path) {
    static final String LABELS = "Service.Labels";

    static boolean exists(String path) {
      return path.isEmpty()
          || Template.FIELDS.stream().anyMatch(each -> each.startsWith(path + "."));
    }
  }

  /** Why an action cannot be read or carried out; the message says what is expected of it. */
  static final class Mistake extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Fault.Code code;

    Mistake(String expected) {
      this(Fault.Code.INVALID, expected);
    }

    Mistake(Fault.Code code, String expected) {
      super(expected, null, false, false);
      this.code = code;
    }

    static Mistake unknown() {
      return new Mistake(
          Fault.Code.UNKNOWN_REFERENCE,
          "one of the known placeholders, .Service.{ID,Name,Labels,Labels.x},"
              + " .Node.{ID,Hostname,Platform.OS,Platform.Architecture}, .Task.{ID,Name,Slot}; if,"
              + " with or range; or one of the functions "
              + String.join(", ", TemplateFunctions.NAMES));
    }

    /** The same for people. */
    Fault of(String component, String source) {
      return new Fault(code, component, source, String.valueOf(getMessage()));
    }
  }
}
