package io.swarm4j;

import io.swarm4j.model.Secret;
import io.swarm4j.model.SecretSpec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * Creates, rotates and removes the secrets of a swarm. A secret is versioned data that tasks read
 * as a file. Obtain an instance from {@link Swarm#secrets()}.
 *
 * <p>The secrets that these methods return show their size and labels, but their content is masked.
 *
 * <p>Methods identify a secret by its id, by its name (which means the latest version), by {@code
 * name@version}, or by a unique prefix of its id. Implementations are thread-safe. See {@code
 * docs/secrets.md} in the manual.
 */
public interface Secrets {

  /**
   * Creates the first version of a secret.
   *
   * @param spec the name, content and labels of the secret
   * @return the stored secret
   * @throws io.swarm4j.model.ConflictException if a secret with this name already exists
   */
  Secret create(SecretSpec spec);

  /**
   * Creates a secret asynchronously. See {@link #create} for the details and the possible failures.
   *
   * @param spec the name, content and labels of the secret
   * @return a stage that completes with the stored secret
   */
  CompletionStage<Secret> createAsync(SecretSpec spec);

  /**
   * Creates a secret, or adds a version if the latest version has a different spec. A program can
   * therefore make this call at every start. As with {@link #addVersion}, a new version replaces
   * the tasks that use the secret.
   *
   * @param spec the name, content and labels of the secret
   * @return the latest version of the secret
   * @since 0.11.0
   */
  default Secret apply(SecretSpec spec) {
    throw new UnsupportedOperationException("apply");
  }

  /**
   * Creates a secret or adds a version asynchronously. See {@link #apply} for the details.
   *
   * @param spec the name, content and labels of the secret
   * @return a stage that completes with the latest version of the secret
   * @since 0.11.0
   */
  default CompletionStage<Secret> applyAsync(SecretSpec spec) {
    throw new UnsupportedOperationException("applyAsync");
  }

  /**
   * Adds a version to an existing secret. The tasks that use the secret are replaced, unless their
   * reference selects a specific version or another {@link io.swarm4j.model.ChangePolicy}. To
   * update all tasks and wait for them, use {@link #rotate}.
   *
   * @param spec the name of the existing secret, with the new content
   * @return the new version of the secret
   * @throws io.swarm4j.model.NotFoundException if there is no such secret
   */
  Secret addVersion(SecretSpec spec);

  /**
   * Adds a version to an existing secret asynchronously. See {@link #addVersion} for the details
   * and the possible failures.
   *
   * @param spec the name of the existing secret, with the new content
   * @return a stage that completes with the new version of the secret
   */
  CompletionStage<Secret> addVersionAsync(SecretSpec spec);

  /**
   * Replaces the labels of a secret, provided that the secret has not changed since the caller read
   * it. The labels are the only part of a stored secret that can change.
   *
   * @param secret the id, name or unique id prefix of the secret
   * @param version the value of {@code meta().version()} in the secret that the caller has read
   * @param labels the labels that replace all current labels
   * @return the updated secret
   * @throws io.swarm4j.model.NotFoundException if there is no such secret
   * @throws io.swarm4j.model.ConflictException if the secret has changed since the caller read it
   */
  Secret updateLabels(String secret, long version, Map<String, String> labels);

  /**
   * Replaces the labels of a secret asynchronously. See {@link #updateLabels} for the details and
   * the possible failures.
   *
   * @param secret the id, name or unique id prefix of the secret
   * @param version the value of {@code meta().version()} in the secret that the caller has read
   * @param labels the labels that replace all current labels
   * @return a stage that completes with the updated secret
   */
  CompletionStage<Secret> updateLabelsAsync(
      String secret, long version, Map<String, String> labels);

  /**
   * Adds a version to a secret, distributes it to all tasks that use the secret, and waits for
   * their confirmation.
   *
   * <p>A running task receives the new file in place if its reference has the change policy {@code
   * HOT} or {@code SIGNAL}. All other tasks are replaced under the update policy of their service,
   * except those of a job, which finish their run. References that select an earlier version are
   * changed to select the new version.
   *
   * @param spec the name of the existing secret, with the new content
   * @param timeout how long to wait for the confirmations; the rotation continues after the timeout
   * @return a report of which tasks have confirmed the new version in time and which have not
   * @throws io.swarm4j.model.NotFoundException if there is no such secret
   */
  Rotation rotate(SecretSpec spec, Duration timeout);

  /**
   * Adds a version to a secret and distributes it to the tasks asynchronously. See {@link #rotate}
   * for the details and the possible failures.
   *
   * @param spec the name of the existing secret, with the new content
   * @param timeout how long to wait for the confirmations; the rotation continues after the timeout
   * @return a stage that completes with a report of which tasks have confirmed the new version in
   *     time and which have not
   */
  CompletionStage<Rotation> rotateAsync(SecretSpec spec, Duration timeout);

  /**
   * Returns the services that use any version of a secret.
   *
   * @param secret the id, name or unique id prefix of the secret
   * @return the names of the services, in alphabetical order
   * @throws io.swarm4j.model.NotFoundException if there is no such secret
   */
  List<String> users(String secret);

  /**
   * Removes one version of a secret. A plain name means the latest version.
   *
   * @param secret the id, name, {@code name@version} or unique id prefix of the secret
   * @throws io.swarm4j.model.NotFoundException if there is no such secret
   * @throws io.swarm4j.model.ConflictException if services use this version; the message names the
   *     services
   */
  void remove(String secret);

  /**
   * Removes one version of a secret asynchronously. See {@link #remove} for the details and the
   * possible failures.
   *
   * @param secret the id, name, {@code name@version} or unique id prefix of the secret
   * @return a stage that completes when the change is committed
   */
  CompletionStage<Void> removeAsync(String secret);

  /**
   * Returns one version of a secret. A plain name means the latest version.
   *
   * @param secret the id, name, {@code name@version} or unique id prefix of the secret
   * @return the secret
   * @throws io.swarm4j.model.NotFoundException if there is no such secret
   */
  Secret get(String secret);

  /** {@return all versions of all secrets, sorted by name and then by version} */
  List<Secret> list();
}
