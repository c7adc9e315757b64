package io.swarm4j.model.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Dependency;
import io.swarm4j.model.Payload;
import io.swarm4j.model.Quota;
import io.swarm4j.model.Reason;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskStatus;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Base64;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Removes sensitive values from text that Swarm4J does not control, such as the error message of a
 * runtime. Each occurrence is replaced by the name of its value.
 *
 * <p>A secret is redacted even if the text contains only {@linkplain Quotations a part of it}. Any
 * other value is redacted if it occurs in full, or if the text contains a part of it that
 * {@linkplain LikelySecrets looks like a secret}. This class is not thread-safe.
 */
public final class Redactor {

  /** The maximum number of characters of a task's error message that are reported and stored. */
  public static final int MAX_ERROR_LENGTH = 4096;

  private static final Pattern REPLACED = Pattern.compile("\\(hidden(: [^()]*)?\\)");
  private static final Pattern PLACEHOLDER = Pattern.compile("\\{\\{[^{}]*}}");
  private static final Pattern PROGRAM = Pattern.compile("[^\\s=:@]+");
  private static final Pattern REGISTRY_ADDRESS =
      Pattern.compile("(?i)\"serveraddress\"\\s*:\\s*\"[^\"@]*\"");

  private static final String CUT = " ... (cut)";

  private final List<Map.Entry<String, String>> values = new ArrayList<>();
  private final List<Map.Entry<String, String>> wholeValues = new ArrayList<>();
  private final List<String> shown = new ArrayList<>();
  private boolean onlySecrets;

  /**
   * Returns a redactor for the texts that explain a service's status to users. It hides every value
   * of the spec, except for those that {@link Disclosure} lists as safe to show. The paths of a
   * test's container stay visible, because its author needs them to correct a mount.
   */
  public static Redactor of(ServiceSpec spec) {
    boolean ofTest = spec.labels().containsKey(ComposeProject.CONTAINER_LABEL);
    return of(spec, ofTest ? Disclosure::quotes : Disclosure::shows);
  }

  private static Redactor of(ServiceSpec spec, Predicate<RecordComponent> shows) {
    Redactor redactor = ofImage(spec);
    redactor.collect("", spec, false, shows);
    return redactor;
  }

  /**
   * Returns a redactor for sensitive values that are built into a service's image. The redactor
   * initially hides nothing, and the caller adds the image's values.
   */
  public static Redactor ofImage(ServiceSpec spec) {
    Redactor redactor = new Redactor();
    redactor.onlySecrets = spec.labels().containsKey(Disclosure.TEST_LABEL);
    String stack = spec.labels().get(Quota.NAMESPACE) + "_";
    Stream.concat(Stream.of(spec.name()), spec.task().dependsOn().stream().map(Dependency::service))
        .map(name -> name.startsWith(stack) ? name.substring(stack.length()) : name)
        .forEach(redactor.shown::add);
    return redactor;
  }

  /**
   * Returns a redactor for the error messages of a service's tasks. It hides the spec's sensitive
   * values, but leaves the program name and paths visible.
   */
  public static Redactor ofTaskErrors(ServiceSpec spec) {
    Redactor redactor = of(spec, Disclosure::quotes);
    ContainerSpec container = spec.task().container();
    List<String> words = container.command().isEmpty() ? container.args() : container.command();
    if (!words.isEmpty() && PROGRAM.matcher(words.getFirst()).matches()) {
      redactor.shown.add(words.getFirst());
    }
    return redactor;
  }

  private void collect(
      String path, @Nullable Object value, boolean isShown, Predicate<RecordComponent> shows) {
    if (value == null || RecordText.isPlain(value)) {
      return;
    }
    if (value instanceof Payload login) {
      hideLogin(path, new String(login.bytes(), UTF_8));
      hideDecoded(path, login);
    } else if (value instanceof Record nested) {
      for (RecordComponent field : RecordText.fields(nested)) {
        String below = RecordText.below(path, field.getName());
        collect(below, RecordText.get(nested, field), shows.test(field), shows);
      }
    } else if (value instanceof Map<?, ?> map) {
      map.forEach((key, each) -> {
        shown.add(key.toString());
        if (!key.equals(Quota.NAMESPACE)) { // The name of a stack is public.
          collect(RecordText.below(path, key), each, isShown, shows);
        }
      });
    } else if (value instanceof Collection<?> collection) {
      collection.forEach(each -> collect(path, each, isShown, shows));
      if (!isShown) {
        hideOptions(path, collection);
      }
    } else if (isShown) {
      shown.add(value.toString());
    } else {
      // Hides only the literal text around template placeholders such as {{.Task.ID}}. A
      // placeholder only refers to another value, and that value is hidden separately.
      for (String literal : PLACEHOLDER.split(value.toString(), -1)) {
        hideValue(path, literal);
      }
    }
  }

  /**
   * Hides a registry login except for the address of its registry. That address is a part of the
   * image's name, and errors need it to say which registry has failed.
   */
  private void hideLogin(String name, String json) {
    hide(name, REGISTRY_ADDRESS.matcher(json).replaceAll(""));
  }

  /**
   * Hides the Base64-decoded form of a registry login. The docker CLI sends the login encoded, but
   * a registry's error message would quote the decoded content.
   */
  private void hideDecoded(String name, Payload login) {
    String text = new String(login.bytes(), UTF_8).replace('-', '+').replace('_', '/');
    try {
      hideLogin(name, new String(Base64.getDecoder().decode(text), UTF_8));
    } catch (IllegalArgumentException notEncoded) {
      // A login that is not Base64 has no decoded form to hide. The caller has already hidden the
      // login as it was given.
    }
  }

  /**
   * Registers the content of a secret for redaction. The content is hidden even if only a part of
   * it appears in a text.
   */
  public Redactor hide(String name, Payload content) {
    return hide(name, new String(content.bytes(), UTF_8));
  }

  /**
   * Adds a value that is not known to be a secret, such as that of an environment variable. The
   * complete value is hidden, and so are the parts of it that look like secrets.
   */
  public Redactor hideValue(String name, String value) {
    if (Disclosure.quotesVariable(name.substring(name.lastIndexOf('.') + 1), value)) {
      return this;
    }
    List<String> credentials =
        LikelySecrets.suggestsSecret(name) ? List.of(value) : LikelySecrets.credentials(value);
    credentials.forEach(credential -> hideCredential(name, credential));
    if (!onlySecrets) {
      wholeValues.add(Map.entry(name, value));
      LikelySecrets.randomParts(value).forEach(part -> hide(name, part));
    }
    return this;
  }

  /**
   * Hides those parts of an image's command line that may be secrets. Other arguments stay visible,
   * because most of them are ordinary words.
   *
   * <p>An argument with several lines is treated as a script. A script often mentions passwords in
   * variable names and messages, so a suspected credential in a script is hidden only if it looks
   * random.
   */
  public Redactor hideArguments(String name, List<String> words) {
    for (String word : words) {
      for (String credential : LikelySecrets.credentials(word)) {
        if (!word.contains("\n")) {
          hideCredential(name, credential);
        } else if (!credential.contains("$")) {
          LikelySecrets.randomParts(credential).forEach(part -> hide(name, part));
        }
      }
      if (!onlySecrets && !word.matches("(?s).*[\\s/].*")) {
        LikelySecrets.randomParts(word).forEach(part -> hide(name, part));
      }
    }
    hideOptions(name, words);
    return this;
  }

  /**
   * Hides each argument that follows an option whose name suggests a secret, such as {@code
   * --password}.
   */
  private void hideOptions(String name, Collection<?> words) {
    String before = "";
    for (Object each : words) {
      if (each instanceof String word) {
        if (before.matches("-[\\w.-]+")
            && LikelySecrets.suggestsSecret(before)
            && !word.startsWith("-")) {
          hideCredential(name, word);
        }
        before = word;
      }
    }
  }

  /**
   * Adds a credential to the values that are redacted. If the service is labelled as part of a
   * test, only the random-looking parts of the credential are redacted. A test password such as
   * {@code postgres} is no secret, and redacting it would make error messages hard to understand.
   */
  private void hideCredential(String name, String value) {
    (onlySecrets ? LikelySecrets.randomParts(value) : List.of(value))
        .forEach(part -> hide(name, part));
  }

  /**
   * Registers a secret value that this redactor replaces with {@code name}. The secret is redacted
   * even if a text contains only a part of it.
   */
  public Redactor hide(String name, String value) {
    values.add(Map.entry(name, value));
    return this;
  }

  /**
   * Adds the values of a task's environment variables to the values that are hidden. The names of
   * the variables stay visible.
   */
  public Redactor hideVariables(Map<String, String> variables) {
    variables.forEach((name, value) -> {
      shown.add(name);
      hideValue("task.container.env." + name, value);
    });
    return this;
  }

  /**
   * Returns a copy of the status with sensitive values removed from its error and its reason. A
   * text that is far longer than the {@linkplain #MAX_ERROR_LENGTH stored maximum} is truncated
   * before it is searched.
   */
  public TaskStatus redact(TaskStatus status) {
    return withTexts(status, text -> redact(cut(text, 16 * MAX_ERROR_LENGTH)));
  }

  /**
   * Returns the text with each sensitive value, or part of one, replaced by {@code (hidden: NAME)}.
   */
  public String redact(String original) {
    String text = Disclosure.withoutCredentials(original);
    Quotations quotations = new Quotations(text);
    Set<String> known = new HashSet<>(shown);
    for (Map.Entry<String, String> value : values) {
      // Skip a value that is shown elsewhere anyway, such as a label that repeats the image name.
      if (!known.contains(value.getValue())) {
        quotations.find(value.getKey(), value.getValue());
      }
    }
    for (Map.Entry<String, String> value : wholeValues) {
      if (!known.contains(value.getValue())) {
        quotations.findWhole(value.getKey(), value.getValue());
      }
    }
    if (quotations.isEmpty()) {
      return text;
    }
    BitSet harmless = new BitSet();
    Disclosure.knownCauses(text).forEach(cause -> harmless.set(cause.start(), cause.end()));
    REPLACED.matcher(text).results().forEach(name -> harmless.set(name.start(), name.end()));
    for (String value : shown) {
      for (int at = value.isEmpty() ? -1 : text.indexOf(value);
          at >= 0;
          at = text.indexOf(value, at + value.length())) {
        harmless.set(at, at + value.length());
      }
    }
    return quotations.replace(harmless);
  }

  /**
   * Returns the status with its error and the text of its reason truncated to {@link
   * #MAX_ERROR_LENGTH} characters.
   */
  public static TaskStatus cut(TaskStatus status) {
    TaskStatus cut = withTexts(status, text -> cut(text, MAX_ERROR_LENGTH));
    return cut.equals(status) ? status : cut;
  }

  private static String cut(String text, int length) {
    if (text.length() <= length) {
      return text;
    }
    int end = length - CUT.length();
    return text.substring(0, Character.isLowSurrogate(text.charAt(end)) ? end - 1 : end) + CUT;
  }

  /**
   * Returns a copy of the status with the given function applied to its error and to the free text
   * of its reason.
   */
  static TaskStatus withTexts(TaskStatus status, UnaryOperator<String> change) {
    Reason reason = status.reason();
    switch (reason) {
      case Reason.StartFailed failed ->
          reason = new Reason.StartFailed(change.apply(failed.detail()));
      case Reason.Image image ->
          reason = new Reason.Image(image.image(), change.apply(image.detail()));
      case Reason.Unhealthy unhealthy ->
          reason = new Reason.Unhealthy(unhealthy.failures(), change.apply(unhealthy.detail()));
      case Reason.Stopped stopped -> reason = new Reason.Stopped(change.apply(stopped.cause()));
      case Reason.InProgress _,
          Reason.Allocation _,
          Reason.NoSuitableNode _,
          Reason.Waiting _,
          Reason.RestartDelay _,
          Reason.CrashLoop _,
          Reason.AwaitingPredecessor _,
          Reason.AwaitingStorage _,
          Reason.AwaitingVolume _,
          Reason.AwaitingHealth _,
          Reason.Exited _,
          Reason.NodeLost _,
          Reason.ConstraintViolated _,
          Reason.Quota _,
          Reason.ForeignPlatform _ -> {}
      case null -> {}
    }
    return status.because(reason, change.apply(status.err())).withMarks(status.marks());
  }
}
