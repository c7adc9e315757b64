package io.swarm4j.internal.admission;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Id;
import io.swarm4j.model.Mount;
import io.swarm4j.model.PayloadReference;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.VersionedPayload;
import io.swarm4j.model.internal.JobVariables;
import io.swarm4j.model.internal.Template;
import io.swarm4j.model.internal.Template.Call;
import io.swarm4j.model.internal.TemplateFunctions;
import io.swarm4j.model.internal.TemplateReader;
import io.swarm4j.model.internal.TemplateTree.Action;
import io.swarm4j.model.internal.TemplateTree.Application;
import io.swarm4j.model.internal.TemplateTree.Block;
import io.swarm4j.model.internal.TemplateTree.Group;
import io.swarm4j.model.internal.TemplateTree.Literal;
import io.swarm4j.model.internal.TemplateTree.Part;
import io.swarm4j.model.internal.TemplateTree.Reference;
import io.swarm4j.model.internal.TemplateTree.Term;
import io.swarm4j.model.internal.TemplateTree.Text;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * Computes an upper bound on the bytes that template expansion adds to any task of a service.
 *
 * <p>The templates are evaluated on sizes in UTF-8 bytes instead of on values, and the larger
 * branch of each condition is taken. The bound therefore holds for every task and node, but may be
 * much larger than the actual output.
 *
 * <p>An instance holds the sizes of one service's fields, labels, variables and files, and is
 * confined to a single call of {@link #growth}.
 */
final class TemplateSizes {
  /**
   * The maximum size of a template's output, in bytes. A node allows 20 * 2^20 characters, and each
   * character takes up to three bytes.
   */
  private static final long MAX_OUTPUT = 60L << 20;

  /**
   * The maximum cost of analyzing how large a template's output can be. A template that exceeds
   * this limit is assumed to produce {@link #MAX_OUTPUT} bytes.
   */
  private static final long MAX_WORK = 2L * Template.Budget.WORK;

  private static final int WORK_OF_STEP = 20;

  /** The maximum size in bytes of a formatted number or timestamp. */
  private static final int SCALAR = 40;

  private static final int FACT_OF_NODE = 255;

  /**
   * The bytes that are added to the estimated result size of the template function {@code slice}. A
   * slice can cut through a multi-byte character at both ends, and each leftover byte can become a
   * longer replacement character.
   */
  private static final int CUT_CHARACTERS = 12;

  /**
   * The maximum size of each template field, keyed by every suffix of its path, such as {@code
   * Task.ID} and {@code ID}.
   */
  private final Map<String, Long> fields = new HashMap<>();

  private final Map<String, Long> labels = new TreeMap<>();
  private final Map<Call, Long> lookUps = new HashMap<>();

  /**
   * Maps each lookup function of templates to the size of the largest value that it can return.
   * This size is assumed when a template computes the function's argument, so that the actual value
   * is not known in advance.
   */
  private final Map<String, Long> largest = new HashMap<>();

  private final Deque<Map<String, Long>> scopes = new ArrayDeque<>();
  private long work;

  private TemplateSizes(ServiceSpec spec) {
    long name = bytes(spec.name());
    for (String field : Template.FIELDS) {
      addField(
          field,
          switch (field) {
            case "Service.Name" -> name;
            case "Task.Name" -> name + 2L * (1 + Id.TEXT_LENGTH);
            case "Service.ID", "Node.ID", "Task.ID", "Task.Slot" -> Id.TEXT_LENGTH;
            default -> FACT_OF_NODE;
          });
    }
    addField(Group.LABELS, bytes(TemplateFunctions.text(spec.labels())));
    spec.labels().forEach((key, value) -> labels.put(key, bytes(value)));
    labels.forEach((key, size) -> {
      addLookUp("index", key, size);
      for (String prefix : List.of("", "Labels.", Group.LABELS + ".")) {
        fields.merge(prefix + key, size, Math::max);
      }
    });
    addLookUp("env", JobVariables.RUN, SCALAR);
    addLookUp("env", JobVariables.DUE, SCALAR);
  }

  /**
   * Returns the maximum number of bytes by which expansion enlarges a task's environment variables,
   * host name, mounts and files.
   *
   * @param runs the additional environment variables of each job run that can have tasks
   * @return the number of bytes, or an empty optional if the service uses no templates
   */
  static OptionalLong growth(
      ServiceSpec spec,
      List<Map<String, String>> runs,
      List<Map.Entry<PayloadReference, VersionedPayload>> files) {
    ContainerSpec container = spec.task().container();
    List<Map.Entry<String, String>> variables = new ArrayList<>(container.env().entrySet());
    runs.forEach(run -> variables.addAll(run.entrySet()));
    List<String> texts = new ArrayList<>();
    texts.add(Objects.requireNonNullElse(container.hostname(), ""));
    for (Mount mount : container.mounts()) {
      texts.add(Objects.requireNonNullElse(mount.source(), ""));
      texts.add(mount.target());
      texts.addAll(mount.labels().values());
      texts.addAll(mount.driverOptions().values());
    }
    if (texts.stream().noneMatch(TemplateSizes::isTemplate)
        && variables.stream().noneMatch(each -> isTemplate(each.getValue()))
        && files.stream().noneMatch(each -> each.getValue().templated())) {
      return OptionalLong.empty();
    }
    TemplateSizes sizes = new TemplateSizes(spec);
    sizes.addFiles(files);
    long growth = sizes.addVariables(variables);
    for (String text : texts) {
      growth += Math.max(0, sizes.expandedSize(text) - bytes(text));
    }
    return OptionalLong.of(growth + sizes.growthOf(files));
  }

  private void addField(String path, long size) {
    fields.merge(path, size, Math::max);
    if (path.contains(".")) {
      addField(path.substring(path.indexOf('.') + 1), size);
    }
  }

  private void addLookUp(String function, String name, long size) {
    lookUps.merge(new Call(function, name), size, Math::max);
    largest.merge(function, size, Math::max);
  }

  private void addFiles(List<Map.Entry<PayloadReference, VersionedPayload>> files) {
    IdentityHashMap<VersionedPayload, Long> known = new IdentityHashMap<>();
    for (var file : files) {
      addLookUp(
          file.getKey().isSecret() ? "secret" : "config",
          file.getKey().file().name(),
          known.computeIfAbsent(file.getValue(), payload -> bytes(text(payload))));
    }
  }

  /**
   * Records the sizes of a task's environment variables, and returns by how many bytes template
   * expansion enlarges them in total.
   *
   * <p>A template can read a variable with {@code env}. A template in another variable gets the
   * unexpanded value, and all other templates get the expanded value. This method therefore records
   * the unexpanded sizes first, and the expanded sizes afterwards.
   */
  private long addVariables(List<Map.Entry<String, String>> variables) {
    variables.forEach(each -> addLookUp("env", each.getKey(), bytes(each.getValue())));
    Map<String, Long> filled = new HashMap<>();
    Map<String, Long> growth = new HashMap<>();
    for (var variable : variables.stream().distinct().toList()) {
      long size = expandedSize(variable.getValue());
      filled.merge(variable.getKey(), size, Math::max);
      growth.merge(variable.getKey(), size - bytes(variable.getValue()), Math::max);
    }
    filled.forEach((name, size) -> addLookUp("env", name, size));
    return growth.values().stream().mapToLong(each -> Math.max(0, each)).sum();
  }

  private long growthOf(List<Map.Entry<PayloadReference, VersionedPayload>> files) {
    IdentityHashMap<VersionedPayload, Long> known = new IdentityHashMap<>();
    long growth = 0;
    for (var file : files) {
      if (file.getValue().templated()) {
        long size = known.computeIfAbsent(file.getValue(), payload -> expandedSize(text(payload)));
        growth += Math.max(0, size - file.getValue().data().size());
      }
    }
    return growth;
  }

  private long expandedSize(String text) {
    if (!isTemplate(text)) {
      return bytes(text);
    }
    scopes.clear();
    scopes.push(new HashMap<>());
    long size = spend(text.length()) ? output(TemplateReader.read(text, (_, _) -> {})) : MAX_OUTPUT;
    return size >= MAX_OUTPUT || work > MAX_WORK ? MAX_OUTPUT + bytes(text) : size;
  }

  /**
   * Adds the cost of one step to the total cost of analyzing a template, and returns whether the
   * total is still within its limit.
   */
  private boolean spend(long characters) {
    work += WORK_OF_STEP + characters;
    return work <= MAX_WORK;
  }

  private long output(List<Part> parts) {
    long size = 0;
    for (int i = 0; i < parts.size() && work <= MAX_WORK; i++) {
      switch (parts.get(i)) {
        case Text text -> {
          work += 1L + text.text().length();
          size += bytes(text.text());
        }
        case Block block -> size += output(block);
        case Action action -> {
          long value = value(action.value());
          if (action.variables().isEmpty()) {
            size += value;
          } else {
            set(action, 0, value);
          }
        }
      }
    }
    return Math.min(MAX_OUTPUT, size);
  }

  private long output(Block block) {
    long value = value(block.head().value());
    long body = 0;
    if (block.keyword().equals("range")) {
      for (var label : labels.entrySet()) {
        if (!spend(label.getKey().length())) {
          break;
        }
        body += turn(block, true, bytes(label.getKey()), label.getValue());
      }
    } else {
      body = turn(block, true, value, value);
    }
    return Math.max(body, turn(block, false, value, value));
  }

  private long turn(Block block, boolean body, long key, long value) {
    scopes.push(new HashMap<>());
    if (body && !block.keyword().equals("if")) {
      scopes.element().put(Reference.DOT, value);
    }
    int variables = block.head().variables().size();
    for (int i = 0; i < variables; i++) {
      set(block.head(), i, i == variables - 1 ? value : key);
    }
    long size = output(body ? block.body() : block.otherwise());
    scopes.pop();
    return size;
  }

  /**
   * Records the maximum size in bytes of a template variable's value, when the variable is declared
   * or assigned. An assignment never lowers that size, because it may be in a branch that is not
   * executed.
   */
  private void set(Action action, int index, long size) {
    String name = action.variables().get(index);
    if (action.declares()) {
      scopes.element().put(name, size);
    } else {
      scopeOf(name).merge(name, size, Math::max);
    }
  }

  private Map<String, Long> scopeOf(String variable) {
    work += (long) scopes.size() + variable.length();
    return scopes.stream()
        .filter(scope -> scope.containsKey(variable))
        .findFirst()
        .orElse(scopes.element());
  }

  private long value(Term term) {
    return switch (term) {
      case Literal literal -> {
        String text = literal.value().toString();
        yield spend(text.length()) ? bytes(text) : MAX_OUTPUT;
      }
      case Reference reference -> {
        spend(reference.path().length());
        yield reference.path().isEmpty()
            ? scopeOf(reference.variable()).getOrDefault(reference.variable(), 0L)
            : fields.getOrDefault(withoutEmptyKey(reference.path()), 0L);
      }
      case Application call -> spend(0) ? Math.min(MAX_OUTPUT, result(call)) : MAX_OUTPUT;
    };
  }

  /**
   * Returns the path under which the size of a template field is looked up. A path that names no
   * label key, such as {@code .Service.Labels.}, is replaced by the path of the whole label map.
   * The size of that map is an upper bound for any single label. Other paths are returned
   * unchanged.
   */
  private static String withoutEmptyKey(String path) {
    return path.endsWith("Labels.") ? Group.LABELS : path;
  }

  private long result(Application call) {
    List<Term> terms = call.arguments();
    if (terms.isEmpty()) {
      return 1; // A println without arguments prints a newline.
    }
    List<Long> sizes = terms.stream().map(this::value).toList();
    long printed = sizes.stream().mapToLong(size -> size + 1).sum();
    Object last = terms.getLast() instanceof Literal literal ? literal.value() : null;
    return switch (call.function()) {
      case "secret", "config", "env", "index" ->
          last instanceof String name
              ? lookUps.getOrDefault(new Call(call.function(), name), 0L)
              : largest.getOrDefault(call.function(), 0L);
      case "not", "eq", "ne", "lt", "le", "gt", "ge", "len" -> SCALAR;
      case "and", "or" -> sizes.stream().reduce(0L, Math::max);
      case "slice" ->
          CUT_CHARACTERS
              + Math.min(
                  sizes.getFirst(),
                  terms.size() == 3 && last instanceof Long end ? Math.abs(end) : MAX_OUTPUT);
      case "join" -> printed + sizes.getFirst() * Math.max(0, terms.size() - 3);
      case "print", "println" -> printed;
      case "urlquery" -> 3 * printed;
      case "printf" ->
          TemplateFunctions.longestPrintf(
              terms.getFirst() instanceof Literal format ? format.value().toString() : null, sizes);
      default -> MAX_OUTPUT;
    };
  }

  private static boolean isTemplate(String text) {
    return text.contains("{{");
  }

  private static String text(VersionedPayload payload) {
    return new String(payload.data().bytes(), UTF_8);
  }

  /**
   * Returns the size of a text in UTF-8, in bytes. Every surrogate character counts as two bytes,
   * which is half of the size of a surrogate pair. This includes unpaired surrogates, because a
   * template can concatenate two of them to form a pair.
   */
  private static long bytes(String text) {
    long bytes = 0;
    for (int i = 0; i < text.length(); i++) {
      char each = text.charAt(i);
      bytes += each < 0x80 ? 1 : each < 0x800 || Character.isSurrogate(each) ? 2 : 3;
    }
    return bytes;
  }
}
