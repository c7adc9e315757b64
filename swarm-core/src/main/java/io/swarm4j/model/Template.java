package io.swarm4j.model;

import io.swarm4j.model.internal.TemplateFunctions;
import io.swarm4j.model.internal.TemplateReader;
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
 * A text with placeholders in double braces that are filled in for each task, in Docker's notation,
 * which is that of Go: {@code {{.Service.Name}}}, {@code {{index .Service.Labels "team"}}}, {@code
 * {{secret "password"}}}, {@code {{if eq .Task.Slot "1"}}primary{{else}}replica{{end}}}.
 *
 * <p>It has conditions, loops, variables and pipelines, but no named templates. Dashes inside the
 * braces trim the blanks around them. Immutable.
 */
public final class Template {
  /** Placeholders for what surrounds a task. */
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

  /** A look-up by name: {@code secret}, {@code config} or {@code env}. */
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

  /** What placeholders stand for. */
  public interface Values {

    /** The value of one of {@link #FIELDS}. */
    String field(String name);

    /** Labels of the service. */
    Map<String, String> labels();

    /** The outcome of a look-up; null if there is nothing of that name. */
    @Nullable String call(Call call);
  }

  /**
   * What the templates of one task may cost together; each expansion draws on it. Not thread-safe.
   */
  @Internal
  public static final class Budget {
    /** Characters that the placeholders of a new spec may produce for a task. */
    public static final int OUTPUT = 4 << 20;

    /** Characters that its templates may have, read and compute; each step counts as some. */
    public static final int WORK = 20_000_000;

    /** Real values are longer than samples, and 0.2.0 stored specs with a limit per template. */
    private static final int HEADROOM = 5;

    private final long mostWork;
    private final long mostOutput;
    private long work;
    private long output;

    /** The budget of a task on its node, which has headroom over that of a new spec. */
    public Budget() {
      this((long) HEADROOM * WORK, (long) HEADROOM * OUTPUT);
    }

    /** A budget with other limits, in characters. */
    public Budget(long mostWork, long mostOutput) {
      this.mostWork = mostWork;
      this.mostOutput = mostOutput;
    }

    /** The work that was done so far. */
    public long spent() {
      return work;
    }

    /** Whether an expansion has failed for lack of it. */
    public boolean isExhausted() {
      return work > mostWork || output > mostOutput;
    }

    void spend(long moreWork, long moreOutput) {
      work += moreWork;
      output += moreOutput;
      if (isExhausted()) {
        throw new Mistake(
            output > mostOutput
                ? "at most " + mostOutput + " characters from all placeholders of a task together"
                : "fewer loops and shorter texts; all templates of a task together may handle "
                    + mostWork
                    + " characters");
      }
    }
  }

  /** Reads a text; what is wrong with it is told by {@link #faults}. */
  public static Template of(String text) {
    return new Template(text, false);
  }

  /** The same for a text that must not show in faults. */
  public static Template ofSecret(String text) {
    return new Template(text, true);
  }

  /** Whether there are no placeholders. */
  public boolean isPlain() {
    return mistakes.isEmpty()
        && parts.stream().noneMatch(Block.class::isInstance)
        && certain().allMatch(Literal.class::isInstance);
  }

  /** The service's labels that it needs in any case; {@code index} needs none. */
  public List<String> labels() {
    String prefix = Group.LABELS + ".";
    return certain()
        .flatMap(
            term ->
                term instanceof Reference field
                        && field.variable().equals(Reference.ROOT)
                        && field.path().startsWith(prefix)
                    ? Stream.of(field.path().substring(prefix.length()))
                    : Stream.empty())
        .toList();
  }

  /** The look-ups that it makes in any case. */
  public List<Call> calls() {
    return certain()
        .flatMap(
            term ->
                term instanceof Application call
                        && TemplateFunctions.LOOK_UPS.contains(call.function())
                        && call.arguments().size() == 1
                        && call.arguments().get(0) instanceof Literal name
                    ? Stream.of(new Call(call.function(), name.value().toString()))
                    : Stream.empty())
        .toList();
  }

  /** The terms that depend on no condition. */
  private Stream<Term> certain() {
    return parts.stream()
        .filter(part -> !(part instanceof Text))
        .flatMap(
            part -> certain((part instanceof Block block ? block.head() : (Action) part).value()));
  }

  private static Stream<Term> certain(Term term) {
    if (!(term instanceof Application call)) {
      return Stream.of(term);
    }
    boolean lazy = call.function().equals("and") || call.function().equals("or");
    return Stream.concat(
        Stream.of(term),
        call.arguments().stream().limit(lazy ? 1 : Long.MAX_VALUE).flatMap(Template::certain));
  }

  /** What is not understood, as faults of {@code component}; empty if all is well. */
  public List<Fault> faults(String component) {
    return mistakes.stream().map(each -> fault(component, each.getKey(), each.getValue())).toList();
  }

  private Fault fault(String component, String source, Mistake mistake) {
    return mistake.of(component, secret ? "a placeholder that is not shown" : source);
  }

  /**
   * Fills the placeholders in. As in Docker, {@code env} and {@code index} give an empty string for
   * a variable or a label that there is not.
   *
   * @param component what the text belongs to, for the error
   * @throws InvalidSpecException if a placeholder is unknown or has no value
   */
  public String expand(String component, Values values) {
    return expand(component, values, new Budget());
  }

  /**
   * The same within a budget that several templates share.
   *
   * @throws InvalidSpecException also if the budget is exhausted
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
