package io.swarm4j;

import io.swarm4j.model.Config;
import io.swarm4j.model.ConfigSpec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * Creates, rotates and removes the configs of a swarm. A config is versioned data that tasks read
 * as a file. Obtain an instance from {@link Swarm#configs()}.
 *
 * <p>Methods identify a config by its id, by its name (which means the latest version), by {@code
 * name@version}, or by a unique prefix of its id. Implementations are thread-safe. See {@code
 * docs/secrets.md} in the manual.
 */
public interface Configs {

  /**
   * Creates the first version of a config.
   *
   * @param spec the name, content and labels of the config
   * @return the stored config
   * @throws io.swarm4j.model.ConflictException if a config with this name already exists
   */
  Config create(ConfigSpec spec);

  /**
   * Creates a config asynchronously. See {@link #create} for the details and the possible failures.
   *
   * @param spec the name, content and labels of the config
   * @return a stage that completes with the stored config
   */
  CompletionStage<Config> createAsync(ConfigSpec spec);

  /**
   * Creates a config, or adds a version if the latest version has a different spec. A program can
   * therefore make this call at every start. As with {@link #addVersion}, a new version replaces
   * the tasks that use the config.
   *
   * @param spec the name, content and labels of the config
   * @return the latest version of the config
   * @since 0.11.0
   */
  default Config apply(ConfigSpec spec) {
    throw new UnsupportedOperationException("apply");
  }

  /**
   * Creates a config or adds a version asynchronously. See {@link #apply} for the details.
   *
   * @param spec the name, content and labels of the config
   * @return a stage that completes with the latest version of the config
   * @since 0.11.0
   */
  default CompletionStage<Config> applyAsync(ConfigSpec spec) {
    throw new UnsupportedOperationException("applyAsync");
  }

  /**
   * Adds a version to an existing config. The tasks that use the config are replaced, unless their
   * reference selects a specific version or another {@link io.swarm4j.model.ChangePolicy}. To
   * update all tasks and wait for them, use {@link #rotate}.
   *
   * @param spec the name of the existing config, with the new content
   * @return the new version of the config
   * @throws io.swarm4j.model.NotFoundException if there is no such config
   */
  Config addVersion(ConfigSpec spec);

  /**
   * Adds a version to an existing config asynchronously. See {@link #addVersion} for the details
   * and the possible failures.
   *
   * @param spec the name of the existing config, with the new content
   * @return a stage that completes with the new version of the config
   */
  CompletionStage<Config> addVersionAsync(ConfigSpec spec);

  /**
   * Replaces the labels of a config, provided that the config has not changed since the caller read
   * it. The labels are the only part of a stored config that can change.
   *
   * @param config the id, name or unique id prefix of the config
   * @param version the value of {@code meta().version()} in the config that the caller has read
   * @param labels the labels that replace all current labels
   * @return the updated config
   * @throws io.swarm4j.model.NotFoundException if there is no such config
   * @throws io.swarm4j.model.ConflictException if the config has changed since the caller read it
   */
  Config updateLabels(String config, long version, Map<String, String> labels);

  /**
   * Replaces the labels of a config asynchronously. See {@link #updateLabels} for the details and
   * the possible failures.
   *
   * @param config the id, name or unique id prefix of the config
   * @param version the value of {@code meta().version()} in the config that the caller has read
   * @param labels the labels that replace all current labels
   * @return a stage that completes with the updated config
   */
  CompletionStage<Config> updateLabelsAsync(
      String config, long version, Map<String, String> labels);

  /**
   * Adds a version to a config, distributes it to all tasks that use the config, and waits for
   * their confirmation.
   *
   * <p>A running task receives the new file in place if its reference has the change policy {@code
   * HOT} or {@code SIGNAL}. All other tasks are replaced under the update policy of their service,
   * except those of a job, which finish their run. References that select an earlier version are
   * changed to select the new version.
   *
   * @param spec the name of the existing config, with the new content
   * @param timeout how long to wait for the confirmations; the rotation continues after the timeout
   * @return a report of which tasks have confirmed the new version in time and which have not
   * @throws io.swarm4j.model.NotFoundException if there is no such config
   */
  Rotation rotate(ConfigSpec spec, Duration timeout);

  /**
   * Adds a version to a config and distributes it to the tasks asynchronously. See {@link #rotate}
   * for the details and the possible failures.
   *
   * @param spec the name of the existing config, with the new content
   * @param timeout how long to wait for the confirmations; the rotation continues after the timeout
   * @return a stage that completes with a report of which tasks have confirmed the new version in
   *     time and which have not
   */
  CompletionStage<Rotation> rotateAsync(ConfigSpec spec, Duration timeout);

  /**
   * Returns the services that use any version of a config.
   *
   * @param config the id, name or unique id prefix of the config
   * @return the names of the services, in alphabetical order
   * @throws io.swarm4j.model.NotFoundException if there is no such config
   */
  List<String> users(String config);

  /**
   * Removes one version of a config. A plain name means the latest version.
   *
   * @param config the id, name, {@code name@version} or unique id prefix of the config
   * @throws io.swarm4j.model.NotFoundException if there is no such config
   * @throws io.swarm4j.model.ConflictException if services use this version; the message names the
   *     services
   */
  void remove(String config);

  /**
   * Removes one version of a config asynchronously. See {@link #remove} for the details and the
   * possible failures.
   *
   * @param config the id, name, {@code name@version} or unique id prefix of the config
   * @return a stage that completes when the change is committed
   */
  CompletionStage<Void> removeAsync(String config);

  /**
   * Returns one version of a config. A plain name means the latest version.
   *
   * @param config the id, name, {@code name@version} or unique id prefix of the config
   * @return the config
   * @throws io.swarm4j.model.NotFoundException if there is no such config
   */
  Config get(String config);

  /** {@return all versions of all configs, sorted by name and then by version} */
  List<Config> list();
}
