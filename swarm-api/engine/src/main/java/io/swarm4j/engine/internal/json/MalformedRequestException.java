package io.swarm4j.engine.internal.json;

import io.swarm4j.model.Fault;
import io.swarm4j.model.InvalidSpecException;
import java.util.List;

/** Thrown when a request does not conform to the Engine API, or uses an unsupported feature. */
public final class MalformedRequestException extends InvalidSpecException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception with one fault for each invalid field. */
  public MalformedRequestException(List<Fault> faults) {
    super(faults);
  }
}
