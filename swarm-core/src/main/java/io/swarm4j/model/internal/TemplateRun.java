package io.swarm4j.model.internal;

import io.swarm4j.model.Fault;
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
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Performs one expansion of a {@link Template} by evaluating its syntax tree. */
final class TemplateRun {
  /**
   * The amount of work that each evaluation step charges to the template's work limit. Steps are
   * charged even if they produce no output, so that nested loops cannot run for an unlimited time.
   */
  private static final int WORK_OF_STEP = 20;

  /** The maximum number of characters that {@code urlquery} produces for one input character. */
  private static final int URL_GROWTH = 9;

  private static final String EXPECTED_REFERENCE =
      "a label, secret, config or variable that this service has";

  private final Template.Values values;
  private final Template.Budget budget;
  private final BiConsumer<String, Mistake> mistakes;
  private final StringBuilder out = new StringBuilder();

  /**
   * The variables of the enclosing template blocks, innermost first. The current value, {@code .},
   * is stored like a variable.
   */
  private final Deque<Map<String, Object>> scopes = new ArrayDeque<>();

  private @Nullable Map<String, String> labels;

  private TemplateRun(
      Template.Values values, Template.Budget budget, BiConsumer<String, Mistake> mistakes) {
    this.values = values;
    this.budget = budget;
    this.mistakes = mistakes;
  }

  /**
   * Evaluates a parsed template.
   *
   * @param parts the top-level parts of the template
   * @param values the source of the placeholders' values
   * @param budget the budget that the evaluation consumes
   * @param mistakes receives the source text and the error of each action that cannot be evaluated
   * @return the expanded text
   */
  static String of(
      List<Part> parts,
      Template.Values values,
      Template.Budget budget,
      BiConsumer<String, Mistake> mistakes) {
    TemplateRun run = new TemplateRun(values, budget, mistakes);
    run.scopes.push(new HashMap<>(Map.of(Reference.ROOT, new Group(""))));
    for (Part part : parts) {
      run.report(part);
    }
    return run.out.toString();
  }

  private void report(Part part) {
    if (part instanceof Text text) {
      out.append(text.text());
    } else if (!budget.isExhausted()) {
      int depth = scopes.size();
      try {
        run(part);
      } catch (Located failed) {
        mistakes.accept(failed.source, failed.mistake);
        while (scopes.size() > depth) {
          scopes.pop();
        }
      }
    }
  }

  /** Carries an evaluation error together with the source text of the action that caused it. */
  private static final class Located extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String source;
    private final Mistake mistake;

    Located(String source, Mistake mistake) {
      super(null, null, false, false);
      this.source = source;
      this.mistake = mistake;
    }
  }

  private void run(Part part) {
    if (part instanceof Text text) {
      write(text.text());
      return;
    }
    Action action = part instanceof Block block ? block.head() : (Action) part;
    try {
      Object value = value(action.value());
      if (part instanceof Block block) {
        run(block, value);
      } else if (action.variables().isEmpty()) {
        write(TemplateFunctions.text(value));
      } else {
        set(action, 0, value);
      }
    } catch (Mistake mistake) {
      throw new Located(action.source(), mistake);
    }
  }

  private void run(Block block, Object value) {
    if (block.keyword().equals("range") && !(value instanceof Map)) {
      throw new Mistake(".Service.Labels as the argument of range");
    } else if (!TemplateFunctions.isTrue(value)) {
      runBranch(block, false, value, value);
    } else if (block.keyword().equals("range")) {
      ((Map<?, ?>) value).forEach((key, each) -> runBranch(block, true, key, each));
    } else {
      runBranch(block, true, value, value);
    }
  }

  /**
   * Evaluates either the body or the {@code else} branch of a block once, in a new variable scope.
   */
  private void runBranch(Block block, boolean body, Object key, Object value) {
    spend(0);
    scopes.push(new HashMap<>());
    if (body && !block.keyword().equals("if")) {
      scopes.element().put(Reference.DOT, value);
    }
    int variables = block.head().variables().size();
    for (int i = 0; i < variables; i++) {
      set(block.head(), i, i == variables - 1 ? value : key);
    }
    (body ? block.body() : block.otherwise()).forEach(this::run);
    scopes.pop();
  }

  private void set(Action action, int index, Object value) {
    String name = action.variables().get(index);
    (action.declares() ? scopes.element() : scopeOf(name)).put(name, value);
  }

  private Map<String, Object> scopeOf(String variable) {
    return scopes.stream()
        .filter(scope -> scope.containsKey(variable))
        .findFirst()
        .orElseThrow(() -> new Mistake("a variable that has a value"));
  }

  private void spend(long characters) {
    budget.spend(WORK_OF_STEP + characters, 0);
  }

  private void write(String text) {
    budget.spend(0, text.length());
    out.append(text);
  }

  private Map<String, String> labels() {
    if (labels == null) {
      spend((long) WORK_OF_STEP * values.labels().size());
      labels = new TreeMap<>(values.labels());
    }
    return labels;
  }

  private Object value(Term term) {
    Object value =
        switch (term) {
          case Literal literal -> literal.value();
          case Reference reference -> {
            String name = reference.variable();
            yield field(Objects.requireNonNull(scopeOf(name).get(name)), reference.path());
          }
          case Application call -> apply(call);
        };
    spend(value instanceof Group ? 0 : TemplateFunctions.text(value).length());
    return value;
  }

  private Object field(Object of, String path) {
    if (path.isEmpty()) {
      return of;
    } else if (of instanceof Map<?, ?> map) {
      return requireValue(map.get(path), "label " + path);
    } else if (!(of instanceof Group group)) {
      throw Mistake.unknown();
    } else {
      return field(group.path().isEmpty() ? path : group.path() + "." + path);
    }
  }

  private Object field(String path) {
    if (Template.FIELDS.contains(path)) {
      return values.field(path);
    } else if ((path + ".").startsWith(Group.LABELS + ".")) {
      String key = path.substring(Math.min(path.length(), Group.LABELS.length() + 1));
      return field(labels(), key);
    } else if (Group.exists(path)) {
      return new Group(path);
    }
    throw Mistake.unknown();
  }

  private static Object requireValue(@Nullable Object value, String what) {
    if (value == null) {
      throw new Located(what, new Mistake(Fault.Code.UNKNOWN_REFERENCE, EXPECTED_REFERENCE));
    }
    return value;
  }

  private Object apply(Application application) {
    String name = application.function();
    if (name.equals("and") || name.equals("or")) {
      return evaluateShortCircuit(
          name.equals("or"),
          TemplateFunctions.count(name, application.arguments(), 1, Integer.MAX_VALUE));
    }
    List<Object> arguments = new ArrayList<>();
    application.arguments().forEach(each -> arguments.add(value(each)));
    if (name.equals("join") && !arguments.isEmpty()) {
      spend((long) arguments.size() * TemplateFunctions.text(arguments.getFirst()).length());
    } else if (name.equals("urlquery")) {
      arguments.forEach(each -> spend((long) URL_GROWTH * TemplateFunctions.text(each).length()));
    }
    if (!TemplateFunctions.LOOK_UPS.contains(name)) {
      return TemplateFunctions.apply(name, arguments);
    }
    String argument =
        TemplateFunctions.string(TemplateFunctions.count(name, arguments, 1, 1).getFirst());
    String found = values.call(new Template.Call(name, argument));
    if (found == null && !name.equals("env")) {
      // Omits the function's argument from the error, because the argument may be the content of a
      // secret. The error quotes the template's source text instead.
      throw new Mistake(Fault.Code.UNKNOWN_REFERENCE, EXPECTED_REFERENCE);
    }
    return Objects.requireNonNullElse(found, "");
  }

  /**
   * Evaluates the terms in order, and returns the first value whose truth equals {@code truth}, or
   * the last value if there is no such value. This gives {@code and} and {@code or} their
   * short-circuit behavior.
   */
  private Object evaluateShortCircuit(boolean truth, List<Term> terms) {
    Object value = truth;
    for (Term term : terms) {
      value = value(term);
      if (TemplateFunctions.isTrue(value) == truth) {
        break;
      }
    }
    return value;
  }
}
