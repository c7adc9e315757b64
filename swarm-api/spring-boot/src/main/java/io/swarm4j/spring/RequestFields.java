package io.swarm4j.spring;

import io.swarm4j.Workers;
import io.swarm4j.model.internal.Printable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.actuate.endpoint.EndpointId;
import org.springframework.boot.actuate.endpoint.InvocationContext;
import org.springframework.boot.actuate.endpoint.OperationType;
import org.springframework.boot.actuate.endpoint.invoke.OperationInvoker;
import org.springframework.boot.actuate.endpoint.invoke.OperationInvokerAdvisor;
import org.springframework.boot.actuate.endpoint.invoke.OperationParameters;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;

/**
 * Checks the fields in the body and the query of a request to {@link WorkersEndpoint}, before the
 * operation runs. It refuses a field that contradicts the path or misspells a known field. Other
 * unknown fields cause only a warning, because an emergency pause must not fail over them.
 */
final class RequestFields implements OperationInvokerAdvisor {
  private static final Logger LOG = LoggerFactory.getLogger(Workers.class);
  private static final List<String> KNOWN =
      List.of(
          "run",
          "makeUp",
          "parameters",
          "name",
          "action",
          RequestPath.WORKER,
          RequestPath.ARGUMENT);

  /** The fields that are known only to the operations that take them. */
  private static final List<String> OF_QUEUES = List.of("request", "requests", "after", "limit");

  @Override
  public OperationInvoker apply(
      EndpointId endpoint,
      OperationType type,
      OperationParameters parameters,
      OperationInvoker invoker) {
    // The list selects nothing, and its invoker may be the one that Actuator's cache needs.
    boolean selects =
        parameters.stream().anyMatch(each -> each.getName().equals(RequestPath.WORKER));
    return selects && endpoint.equals(EndpointId.of(WorkersEndpoint.ID))
        ? context -> invoke(context, parameters, invoker)
        : invoker;
  }

  private static @Nullable Object invoke(
      InvocationContext context, OperationParameters parameters, OperationInvoker invoker) {
    List<String> unknown;
    try {
      requirePath(context.getArguments());
      unknown = unknownFields(context.getArguments());
      parameters.stream()
          .map(each -> each.getName())
          .filter(OF_QUEUES::contains)
          .forEach(unknown::remove);
    } catch (IllegalArgumentException wrong) {
      return EndpointResponses.error(400, wrong);
    }
    if (unknown.isEmpty()) {
      return invoker.invoke(context);
    }
    String warning =
        Printable.line(
            "the fields "
                + unknown
                + " are unknown and were ignored; the known fields are run, makeUp, parameters and request, and requests, after and limit for a list of requests");
    LOG.warn("a request to the endpoint {}: {}", WorkersEndpoint.ID, warning);
    Object response = invoker.invoke(context);
    if (response instanceof WebEndpointResponse<?> web && web.getBody() instanceof Map<?, ?> body) {
      Map<Object, Object> warned = new LinkedHashMap<>(body);
      warned.put("warning", warning);
      return new WebEndpointResponse<>(warned, web.getStatus());
    }
    return response;
  }

  private static void requirePath(Map<String, Object> fields) {
    // Only MVC and WebFlux record the path.
    RequestPath path =
        fields.get(RequestPath.ARGUMENT) instanceof RequestPath recorded
            ? recorded
            : new RequestPath(String.valueOf(fields.get(RequestPath.WORKER)), null, Map.of());
    for (Map<String, ?> source : List.<Map<String, ?>>of(fields, path.query())) {
      if (source.containsKey(RequestPath.ARGUMENT)
          && !(source.get(RequestPath.ARGUMENT) instanceof RequestPath)) {
        throw new IllegalArgumentException(
            "the field " + RequestPath.ARGUMENT + " is reserved; remove it");
      }
      requireSame(source, RequestPath.WORKER, path.worker());
      requireSame(source, "name", path.worker());
      if (path.action() != null) {
        requireSame(source, "action", path.action());
      }
    }
  }

  private static void requireSame(Map<String, ?> fields, String field, String inPath) {
    Object value = fields.containsKey(field) ? fields.get(field) : inPath;
    // The names of workers are not case-sensitive, and the field "name" itself selects nothing.
    boolean same =
        field.equals("name")
            ? inPath.equalsIgnoreCase(String.valueOf(value))
            : inPath.equals(value);
    if (!same) {
      throw new IllegalArgumentException(
          "the field "
              + field
              + " is '"
              + value
              + "', but the path has '"
              + inPath
              + "'; remove the field, because only the path selects the worker and the action");
    }
  }

  private static List<String> unknownFields(Map<String, Object> fields) {
    List<String> unknown = new ArrayList<>(fields.keySet());
    unknown.removeAll(KNOWN);
    for (String field : unknown) {
      for (String known : KNOWN) {
        if (known.equalsIgnoreCase(field)) {
          throw new IllegalArgumentException("the field " + field + " is unknown; write " + known);
        }
      }
    }
    return unknown;
  }
}
