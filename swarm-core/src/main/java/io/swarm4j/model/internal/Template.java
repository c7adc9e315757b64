package io.swarm4j.model.internal;

import io.swarm4j.model.Fault;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.internal.TemplateTree.Action;
import io.swarm4j.model.internal.TemplateTree.Application;
import io.swarm4j.model.internal.TemplateTree.Block;
import io.swarm4j.model.internal.TemplateTree.Group;
import io.swarm4j.model.internal.TemplateTree.Literal;
import io.swarm4j.model.internal.TemplateTree.Mistake;
import io.swarm4j.model.internal.TemplateTree.Part;
import io.swarm4j.model.internal.TemplateTree.Reference;
import io.swarm4j.model.internal.TemplateTree.Term;
import io.swarm4j.model.internal.TemplateTree.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A text with placeholders that are expanded for each task. The syntax is that of Go templates, as
 * in Docker. Examples are {@code {{.Service.Name}}}, {@code {{index .Service.Labels "team"}}},
 * {@code {{secret "password"}}} and {@code {{if eq .Task.Slot "1"}}primary{{else}}replica{{end}}}.
 *
 * <p>Conditions, loops, variables and pipelines are supported, but named templates are not. A
 * hyphen directly inside the braces trims the adjacent white space. Instances are immutable. See
 * {@code docs/secrets.md} in the manual.
 */
public final class Template {
  /**
   * The names of the service, node and task fields that a template can refer to, apart from the
   * service's labels.
   */
  public static final Set<String> FIELDS =
      Set.of(
          "Service.ID",
          "Service.Name",
          "Node.ID",
          "Node.Hostname",
          "Node.Platform.OS",
          "Node.Platform.Architecture",
          "Task.ID",
          "Task.Name",
          "Task.Slot");

  private static final int MAX_FAULTS = 100;

  private final List<Part> parts;
  private final List<Map.Entry<String, Mistake>> mistakes = new ArrayList<>();
  private final boolean secret;
  private final int length;

  /**
   * A call from a template to a function that looks up a value by name.
   *
   * @param function the name of the function, which is {@code secret}, {@code config} or {@code
   *     env}
   * @param argument the name of the secret, config or environment variable
   */
  public record Call(String function, String argument) {}

  private Template(String text, boolean secret) {
    this.secret = secret;
    this.length = text.length();
    this.parts =
        TemplateReader.read(
            text,
            (source, why) -> {
              if (mistakes.size() < MAX_FAULTS) {
                mistakes.add(Map.entry(source, why));
              }
            });
  }

  /** Supplies the values of a template's placeholders for one task. */
  public interface Values {

    /**
     * {@return the value of a field}
     *
     * @param name one of the names in {@link Template#FIELDS}, such as {@code Task.Slot}
     */
    String field(String name);

    /** {@return the labels of the task's service} */
    Map<String, String> labels();

    /**
     * Looks up a secret, config or environment variable.
     *
     * @param call the function and the name to look up
     * @return the value, or null if nothing with that name exists
     */
    @Nullable String call(Call call);
  }

  /**
   * Limits the total work and output of expanding all templates of one task. Each expansion
   * consumes a part of the budget. This class is not thread-safe.
   *
   * @since 0.3.0
   */
  public static final class Budget {
    /**
     * The maximum total number of characters to which the template placeholders of one task may
     * expand. This limit applies when a new service spec is validated.
     */
    public static final int OUTPUT = 4 << 20;

    /**
     * The limit on the cost of evaluating all templates of a task while a new spec is validated.
     * The cost is the number of characters that are read or computed, plus a fixed amount for each
     * evaluation step.
     */
    public static final int WORK = 20_000_000;

    /**
     * The factor by which the limits for expanding templates on a node exceed the limits for
     * validating a new spec. A node needs more because validation uses sample values, and the real
     * values can be longer. In addition, version 0.2.0 limited each template separately, so a spec
     * that it accepted can exceed the limit for all templates together.
     */
    private static final int HEADROOM = 5;

    private final long mostWork;
    private final long mostOutput;
    private long work;
    private long output;

    /**
     * Creates the budget that a node uses when it expands a task's templates. Its limits are five
     * times {@link #WORK} and five times {@link #OUTPUT}, which are the limits for validating a new
     * spec.
     */
    public Budget() {
      this((long) HEADROOM * WORK, (long) HEADROOM * OUTPUT);
    }

    /**
     * Creates a budget with the given limits.
     *
     * @param mostWork the maximum work, in characters
     * @param mostOutput the maximum output, in characters
     */
    public Budget(long mostWork, long mostOutput) {
      this.mostWork = mostWork;
      this.mostOutput = mostOutput;
    }

    /**
     * {@return how much of this budget's work limit the template expansions have used so far} Work
     * is measured in characters that are read or computed, plus a fixed amount for each evaluation
     * step.
     */
    public long spent() {
      return work;
    }

    /**
     * {@return whether this budget is used up} That is the case once template expansion has
     * processed or produced more characters than the budget allows. The expansion then fails.
     */
    public boolean isExhausted() {
      return work > mostWork || output > mostOutput;
    }

    /**
     * Charges work and output to this budget, and throws a {@link Mistake} if that exhausts it.
     *
     * @param moreWork the additional work, in characters
     * @param moreOutput the additional output, in characters
     */
    void spend(long moreWork, long moreOutput) {
      work += moreWork;
      output += moreOutput;
      if (isExhausted()) {
        throw new Mistake(
            output > mostOutput
                ? "at most " + mostOutput + " characters from all placeholders of a task together"
                : "fewer loops and shorter texts; all templates of a task together may process at"
                    + " most "
                    + mostWork
                    + " characters");
      }
    }
  }

  /**
   * Parses a template. Syntax errors do not cause an exception here, but are reported by {@link
   * #faults}.
   *
   * @param text the text of the template
   * @return the parsed template
   */
  public static Template of(String text) {
    return new Template(text, false);
  }

  /**
   * Parses a template whose text is confidential, so that its faults do not quote the placeholders.
   *
   * @param text the text of the template
   * @return the parsed template
   */
  public static Template ofSecret(String text) {
    return new Template(text, true);
  }

  /**
   * {@return whether this template is valid and constant, so that its output does not depend on the
   * task}
   */
  public boolean isPlain() {
    return mistakes.isEmpty()
        && parts.stream().noneMatch(Block.class::isInstance)
        && unconditionalTerms().allMatch(Literal.class::isInstance);
  }

  /**
   * {@return the keys of the service labels that this template always requires} Labels that are
   * read only conditionally or through {@code index} are not included.
   */
  public List<String> labels() {
    String prefix = Group.LABELS + ".";
    return unconditionalTerms()
        .flatMap(term ->
            term instanceof Reference field
                    && field.variable().equals(Reference.ROOT)
                    && field.path().startsWith(prefix)
                ? Stream.of(field.path().substring(prefix.length()))
                : Stream.empty())
        .toList();
  }

  /**
   * {@return the lookups of secrets, configs and environment variables that this template always
   * performs} Lookups that are conditional or have a computed name are not included.
   */
  public List<Call> calls() {
    return unconditionalTerms()
        .flatMap(term ->
            term instanceof Application call
                    && TemplateFunctions.LOOK_UPS.contains(call.function())
                    && call.arguments().size() == 1
                    && call.arguments().getFirst() instanceof Literal name
                ? Stream.of(new Call(call.function(), name.value().toString()))
                : Stream.empty())
        .toList();
  }

  /** Returns the terms that are evaluated in every expansion, regardless of any condition. */
  private Stream<Term> unconditionalTerms() {
    return parts.stream()
        .filter(part -> !(part instanceof Text))
        .flatMap(part ->
            unconditionalTerms(
                (part instanceof Block block ? block.head() : (Action) part).value()));
  }

  private static Stream<Term> unconditionalTerms(Term term) {
    if (!(term instanceof Application call)) {
      return Stream.of(term);
    }
    boolean lazy = call.function().equals("and") || call.function().equals("or");
    return Stream.concat(
        Stream.of(term),
        call.arguments().stream()
            .limit(lazy ? 1 : Long.MAX_VALUE)
            .flatMap(Template::unconditionalTerms));
  }

  /**
   * {@return the errors that were found while parsing this template, or an empty list if there are
   * none}
   *
   * @param component the path of the field that contains the template, for use in the faults
   */
  public List<Fault> faults(String component) {
    return mistakes.stream().map(each -> fault(component, each.getKey(), each.getValue())).toList();
  }

  private Fault fault(String component, String source, Mistake mistake) {
    return mistake.of(component, secret ? "a placeholder that is not shown" : source);
  }

  /**
   * Expands this template with a new default {@link Budget}. As in Docker, {@code env} and {@code
   * index} yield an empty string for a missing variable or label.
   *
   * @param component the path of the field that contains the template, for use in errors
   * @param values the source of the placeholders' values
   * @return the expanded text
   * @throws InvalidSpecException if the template is malformed, a placeholder is unknown or has no
   *     value, or the budget is exhausted
   */
  public String expand(String component, Values values) {
    return expand(component, values, new Budget());
  }

  /**
   * Expands this template within a budget that several templates can share.
   *
   * @param component the path of the field that contains the template, for use in errors
   * @param values the source of the placeholders' values
   * @param budget the budget that the expansion consumes
   * @return the expanded text
   * @throws InvalidSpecException if the template is malformed, a placeholder is unknown or has no
   *     value, or the budget is exhausted
   * @since 0.3.0
   */
  public String expand(String component, Values values, Budget budget) {
    try {
      budget.spend(length, 0);
    } catch (Mistake exhausted) {
      throw new InvalidSpecException(List.of(exhausted.of(component, length + " characters")));
    }
    List<Fault> faults = new ArrayList<>(faults(component));
    String text =
        TemplateRun.of(
            parts,
            values,
            budget,
            (source, why) -> {
              if (faults.size() < MAX_FAULTS || budget.isExhausted()) {
                faults.add(fault(component, source, why));
              }
            });
    if (!faults.isEmpty()) {
      throw new InvalidSpecException(faults);
    }
    return text;
  }
}
