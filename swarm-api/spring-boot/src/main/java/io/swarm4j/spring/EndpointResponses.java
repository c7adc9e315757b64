package io.swarm4j.spring;

import io.swarm4j.model.ConflictException;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.PermissionDeniedException;
import io.swarm4j.model.UnavailableException;
import java.util.Map;
import java.util.function.Supplier;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;

/** Maps the outcome of an Actuator operation to an HTTP response. */
final class EndpointResponses {
  private EndpointResponses() {}

  static WebEndpointResponse<Map<String, Object>> respond(Supplier<Map<String, Object>> operation) {
    try {
      return new WebEndpointResponse<>(operation.get());
    } catch (InvalidSpecException | IllegalArgumentException invalid) {
      return error(400, invalid);
    } catch (PermissionDeniedException denied) {
      return error(403, denied);
    } catch (NotFoundException unknown) {
      return error(404, unknown);
    } catch (ConflictException conflict) {
      return error(409, conflict);
    } catch (UnavailableException unavailable) {
      return error(503, unavailable);
    }
  }

  static WebEndpointResponse<Map<String, Object>> error(int status, Exception cause) {
    return new WebEndpointResponse<>(Map.of("error", String.valueOf(cause.getMessage())), status);
  }
}
