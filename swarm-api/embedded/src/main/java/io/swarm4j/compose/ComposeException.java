package io.swarm4j.compose;

import io.swarm4j.model.Fault;
import io.swarm4j.model.InvalidSpecException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a compose file is invalid. The exception carries all errors that were found, up to
 * 100, in the order in which they occur in the file.
 *
 * <p>The message has one line per error, such as {@code company.yml:12:7: services.web.replica:
 * unknown key; did you mean deploy.replicas?}. Use {@link #composeFaults} to get the errors as
 * data.
 */
public final class ComposeException extends InvalidSpecException {
  private static final long serialVersionUID = 1L;

  private final transient List<ComposeFault> located;
  private final transient List<Fault> more;
  private final transient @Nullable Stack rest;
  private final transient List<String> refused;
  private final String lines;

  /** Creates an exception for a file whose errors prevented reading it to the end. */
  ComposeException(List<ComposeFault> faults) {
    this(faults, null, List.of());
  }

  /**
   * Creates an exception for a file with errors, together with the valid part of the file.
   *
   * @param rest the valid part of the stack, or null if the file was not read to the end
   * @param refused the full names of the services that are missing from {@code rest} because they
   *     are invalid
   */
  ComposeException(List<ComposeFault> faults, @Nullable Stack rest, List<String> refused) {
    this(faults, List.of(), rest, refused);
  }

  private ComposeException(
      List<ComposeFault> faults, List<Fault> more, @Nullable Stack rest, List<String> refused) {
    super(Stream.concat(faults.stream().map(ComposeFault::toFault), more.stream()).toList());
    this.located = List.copyOf(faults);
    this.more = List.copyOf(more);
    this.rest = rest;
    this.refused = List.copyOf(refused);
    this.lines =
        Stream.concat(faults.stream(), more.stream())
            .map(Object::toString)
            .collect(Collectors.joining("\n"));
  }

  /**
   * Creates an exception for a file that is valid on its own but that the swarm cannot deploy, for
   * example because an external secret does not exist.
   *
   * @param located the errors that have a position in the file
   * @param more the errors that have no position in the file
   * @since 0.2.0
   */
  public static ComposeException of(List<ComposeFault> located, List<Fault> more) {
    return new ComposeException(located, more, null, List.of());
  }

  /**
   * Returns a copy of this exception that also contains the errors of {@code other}. Use this
   * method to add the errors that the swarm found when it checked the {@linkplain #rest valid part}
   * of the file.
   *
   * <p>The {@linkplain #composeFaults errors that have a line and column} are taken from both
   * exceptions, with those of {@code other} last. The errors without a line and column are taken
   * only from {@code other}.
   *
   * @since 0.2.0
   */
  public ComposeException with(ComposeException other) {
    List<ComposeFault> all = new ArrayList<>(located);
    all.addAll(other.located);
    return new ComposeException(all, other.more, rest, refused);
  }

  /**
   * Returns a copy of this exception in which {@code more} replaces the errors that have no
   * position in the file. The swarm uses this method to add the errors that it found in the
   * {@linkplain #rest valid part} of the file.
   */
  public ComposeException with(List<Fault> more) {
    return new ComposeException(located, more, rest, refused);
  }

  /**
   * Returns the valid part of the stack, or an empty optional if the file could not be read to the
   * end. The swarm checks this part in order to report its own errors together with those of the
   * file. The result is incomplete, so do not deploy it.
   */
  public Optional<Stack> rest() {
    return Optional.ofNullable(rest);
  }

  /**
   * Returns the names of the services that have errors, each prefixed with the stack's name. These
   * services are omitted from the partial stack that {@link #rest} returns.
   */
  public List<String> refusedServices() {
    return refused;
  }

  /**
   * Returns the errors that have a position in the file. The list is never empty for an exception
   * that this library throws.
   */
  public List<ComposeFault> composeFaults() {
    return located;
  }

  @Override
  public String getMessage() {
    return lines;
  }
}
