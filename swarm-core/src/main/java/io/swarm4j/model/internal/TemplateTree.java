package io.swarm4j.model.internal;

import io.swarm4j.model.Fault;
import java.util.List;

/** The node types of the syntax tree of a parsed {@link Template}. */
public final class TemplateTree {
  private TemplateTree() {}

  /** An element of a template, which is literal text, an action or a block. */
  public sealed interface Part {}

  public record Text(String text) implements Part {}

  /**
   * An expression in double braces, whose value is either written to the output or assigned to
   * variables.
   *
   * @param source the original text, for error messages
   * @param variables the variables that receive the value, or an empty list if the value is written
   *     to the output
   * @param declares whether the action declares the variables with {@code :=}, rather than
   *     assigning to existing ones
   */
  public record Action(String source, List<String> variables, boolean declares, Term value)
      implements Part {}

  /**
   * An {@code if}, {@code with} or {@code range} block, with its body and its {@code else} branch.
   */
  public record Block(String keyword, Action head, List<Part> body, List<Part> otherwise)
      implements Part {}

  /**
   * A template expression. It evaluates to a string, a number, a boolean, the map of labels, or a
   * {@link Group}.
   */
  public sealed interface Term {}

  public record Literal(Object value) implements Term {}

  /**
   * A reference to a variable or to the current value {@code .}, optionally followed by a field
   * path.
   *
   * @param path the field path, such as {@code Task.Slot}, which may be empty
   */
  public record Reference(String variable, String path) implements Term {
    public static final String DOT = ".";
    public static final String ROOT = "$";
  }

  /**
   * A call to a template function. In a pipeline, the result of the preceding command is the last
   * argument.
   */
  public record Application(String function, List<Term> arguments) implements Term {}

  /**
   * A template value that represents a group of fields. For example, the path {@code Node}
   * represents all fields whose names start with {@code Node.}. The empty path represents all
   * fields.
   */
  public record Group(String path) {
    public static final String LABELS = "Service.Labels";

    public static boolean exists(String path) {
      return path.isEmpty()
          || Template.FIELDS.stream().anyMatch(each -> each.startsWith(path + "."));
    }
  }

  /**
   * Thrown when a template action cannot be parsed or evaluated. The message describes what was
   * expected instead.
   */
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

    /**
     * Converts this error to a validation fault.
     *
     * @param component the path of the field that contains the template
     * @param source the template text that the fault quotes
     */
    public Fault of(String component, String source) {
      return new Fault(code, component, source, String.valueOf(getMessage()));
    }
  }
}
