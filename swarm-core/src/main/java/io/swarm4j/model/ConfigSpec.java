package io.swarm4j.model;

import io.swarm4j.model.internal.Names;
import io.swarm4j.model.internal.RecordText;
import io.swarm4j.model.internal.Template;
import java.util.Map;

/**
 * The name and content of a config, which is non-sensitive data that tasks read as a file. See
 * {@code docs/secrets.md} in the manual.
 *
 * @param name the name of the config, which is unique in its scope. It has 1 to 64 letters, digits,
 *     hyphens, underscores or dots, and starts and ends with a letter or digit
 * @param labels free-form metadata
 * @param data the content, from 1 to 1,023,999 bytes
 * @param templated whether the content is a {@link Template} that is expanded for each task
 */
public record ConfigSpec(String name, Map<String, String> labels, Payload data, boolean templated) {
  private static final int TOO_LARGE = 1_024_000;

  /**
   * Creates and validates a config spec.
   *
   * @param name the name of the config, which is unique in its scope
   * @param labels free-form metadata
   * @param data the content, from 1 to 1,023,999 bytes
   * @param templated whether the content is a {@link Template} that is expanded for each task
   * @throws InvalidSpecException if the name is invalid, or the content is missing, empty or too
   *     large
   */
  public ConfigSpec {
    labels = Copies.map(labels);
    Check check = Check.of("ConfigSpec").present(data, "data");
    Names.objectName(check, name, "name");
    if (data != null) {
      check.that(
          data.size() > 0 && data.size() < TOO_LARGE,
          "data",
          data.size() + " bytes",
          "larger than 0 and less than " + TOO_LARGE + " bytes");
    }
    check.orThrow();
  }

  /**
   * {@return a spec for a config with the given text, which has no labels and is not a template}
   *
   * @param name the name of the config
   * @param text the content, which is encoded as UTF-8
   * @throws InvalidSpecException if the name is invalid, or the content is empty or too large
   */
  public static ConfigSpec of(String name, String text) {
    return new ConfigSpec(name, Map.of(), Payload.of(text), false);
  }

  /**
   * {@return a copy of this spec with the given labels} The content of a stored config cannot be
   * changed. Create a new version of the config instead.
   *
   * @param newLabels the labels that replace the current ones
   */
  public ConfigSpec withLabels(Map<String, String> newLabels) {
    return new ConfigSpec(name, newLabels, data, templated);
  }

  /** {@return a description that hides the values which could be passwords, as events do} */
  @Override
  public String toString() {
    return RecordText.of(this);
  }
}
