package io.swarm4j.model.internal;

import io.swarm4j.model.Fault;
import io.swarm4j.model.Template;
import java.util.List;

/** What a {@link Template} consists of once it is read. */
public final class TemplateTree {
  private TemplateTree() {}

  /** A part of the text. */
  public sealed interface Part {}

  public record Text(String text) implements Part {}

  /**
   * What stands in double braces.
   *
   * @param source as it was written
   * @param variables those that get its value, in place of the text
   * @param declares whether they are new
   */
  public record Action(String source, List<String> variables, boolean declares, Term value)
      implements Part {}

  /** What lies between {@code if}, {@code with} or {@code range} and its {@code end}. */
  public record Block(String keyword, Action head, List<Part> body, List<Part> otherwise)
      implements Part {}

  /** What has a value: a string, a number, a truth value, the labels, or a {@link Group}. */
  public sealed interface Term {}

  public record Literal(Object value) implements Term {}

  /**
   * A variable, or the dot, and the fields of it.
   *
   * @param path such as {@code Task.Slot}; may be empty
   */
  public record Reference(String variable, String path) implements Term {
    public static final String DOT = ".";
    public static final String ROOT = "$";
  }

  /** A function; in a pipeline, what comes before it is its last argument. */
  public record Application(String function, List<Term> arguments) implements Term {}

  /** The fields that begin alike, such as those of {@code Node}; the empty path has all. */
  public record Group(String path) {
    public static final String LABELS = "Service.Labels";

    public static boolean exists(String path) {
      return path.isEmpty()
          || Template.FIELDS.stream().anyMatch(each -> each.startsWith(path + "."));
    }
  }

  /** Why an action cannot be read or carried out; the message says what is expected of it. */
  public static final class Mistake extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Fault.Code code;

    public Mistake(String expected) {
      this(Fault.Code.INVALID, expected);
    }

    public Mistake(Fault.Code code, String expected) {
      super(expected, null, false, false);
      this.code = code;
    }

    public static Mistake unknown() {
      return new Mistake(
          Fault.Code.UNKNOWN_REFERENCE,
          "one of the known placeholders, .Service.{ID,Name,Labels,Labels.x},"
              + " .Node.{ID,Hostname,Platform.OS,Platform.Architecture}, .Task.{ID,Name,Slot}; if,"
              + " with or range; or one of the functions "
              + String.join(", ", TemplateFunctions.NAMES));
    }

    /** The same for people. */
    public Fault of(String component, String source) {
      return new Fault(code, component, source, String.valueOf(getMessage()));
    }
  }
}
