package io.swarm4j.engine.internal.routes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.engine.internal.Call;
import io.swarm4j.engine.internal.ForwardingSink;
import io.swarm4j.engine.internal.Routes;
import io.swarm4j.engine.internal.http.Response;
import io.swarm4j.engine.internal.http.Sink;
import io.swarm4j.engine.internal.json.Json;
import java.io.ByteArrayOutputStream;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Creates responses that consist of a sequence of JSON objects, in the formats that API version
 * 1.52 introduced.
 */
final class JsonStreams {
  private static final String LINES = "application/jsonl";
  private static final String SEQUENCE = "application/json-seq";

  private static final Set<String> FORMATS = Set.of(LINES, "application/x-ndjson", SEQUENCE);

  private static final Pattern WEIGHT = Pattern.compile(";\\s*q=([01](\\.\\d{0,3})?)");

  private JsonStreams() {}

  /**
   * Returns a streamed response in the format that the client's {@code Accept} header prefers.
   * Clients before API version 1.52 always get {@code application/json}.
   *
   * @param source writes exactly one line in each call of {@link Sink#write}
   */
  static Response negotiated(Call call, Response.Source source) {
    boolean negotiates = call.version().hasAdditionsOf(52);
    String chosen = negotiates ? LINES : "application/json";
    double best = 0;
    String accepted = Objects.requireNonNullElse(call.request().header("Accept"), "");
    for (String range : accepted.toLowerCase(Locale.ROOT).split(",", -1)) {
      String type = range.split(";", -1)[0].strip();
      Matcher given = WEIGHT.matcher(range);
      double weight = given.find() ? Double.parseDouble(given.group(1)) : 1;
      if (negotiates && FORMATS.contains(type) && weight > best) {
        chosen = type;
        best = weight;
      }
    }
    return new Response.Streamed(
        200,
        Map.of("Content-Type", chosen),
        chosen.equals(SEQUENCE) ? sink -> source.start(new Separated(sink)) : source);
  }

  /**
   * Adds support for {@code stream=true} to a prune route. The response then has one line for each
   * deleted object, followed by the report.
   */
  static Routes.AsyncHandler pruning(Routes.AsyncHandler route) {
    return call -> {
      if (!call.version().hasAdditionsOf(56) || !call.query().flag("stream")) {
        return route.apply(call);
      }
      // Removes the "stream" parameter, so that the node's container engine responds with a single
      // prune report. That report is then converted to the streamed format here.
      return route
          .apply(call.with(call.request().withParameter("stream", null)))
          .thenApply(answer ->
              answer instanceof Response.Whole report && report.status() == 200
                  ? Response.of(200, LINES, progress(Json.object(report.body())))
                  : answer);
    };
  }

  private static byte[] progress(ObjectNode report) {
    ByteArrayOutputStream lines = new ByteArrayOutputStream();

    // Iterates over the elements of all fields of the prune report. Only the array of deleted
    // objects has elements, because the other fields are numbers.
    for (JsonNode deleted : report.deepCopy().without("Warnings")) {
      for (JsonNode name : deleted) {
        lines.writeBytes(
            Json.bytes(Json.object().put("id", name.asText()).put("status", "deleted")));
      }
    }
    lines.writeBytes(Json.bytes(Json.object().set("aux", report)));
    return lines.toByteArray();
  }

  /** A sink that prefixes each line with the record separator of RFC 7464. */
  private static final class Separated extends ForwardingSink {
    Separated(Sink sink) {
      super(sink);
    }

    @Override
    public boolean write(byte[] line) {
      byte[] separated = new byte[line.length + 1];
      separated[0] = 0x1e;
      System.arraycopy(line, 0, separated, 1, line.length);
      return super.write(separated);
    }
  }
}
