package io.swarm4j.internal.admission;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.internal.Template;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TemplateSizesTest {
  private static final ServiceSpec WEB =
      ServiceSpec.of("web", "nginx")
          .withLabels(Map.of("a.b", "€".repeat(900), "ID", "\"".repeat(700), "k".repeat(200), ""))
          .withEnv("V2", "😀".repeat(500))
          .withEnv("FORMAT", "%9999q");

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{{if eq .Task.Slot `1`}}{{env `V2`}}{{else}}{{env `V2`}}{{end}}",
        "{{env (print `V` .Task.Slot)}}",
        "{{$v := env `V2`}}{{if eq .Task.Slot `1`}}{{$v = ``}}{{end}}{{$v}}",
        "{{$v := env `V2`}}{{if true}}{{$v := ``}}{{end}}{{$v}}",
        "{{$v := env `V2`}}{{range .Service.Labels}}{{$v = print $v $v}}{{end}}{{$v}}",
        "{{range $k, $v := .Service.Labels}}{{$k}}={{$v}}{{.}}{{end}}",
        "{{with .Service}}{{with .Labels}}{{.ID}}{{.a.b}}{{.}}{{end}}{{end}}",
        "{{.Service.Labels.}}",
        "{{index .Service.Labels `ID` | printf `%%%q`}}",
        "{{printf (env `FORMAT`) ``}}",
        "{{printf `%-500s%03d` .Task.Slot 1}}",
        "{{env `V2` | urlquery}}",
        "{{join (env `V2`) `a` `b` `c` `d`}}",
        "{{slice (env `V2`) 1 301}}",
        "{{or `` (env `V2`) (env `V2`)}}",
        "{{.Task.Name}}{{.Node.Hostname}}"
      })
  void theBoundIsCloseAboveTheRealSize(String text) {
    assertThat(bound(text)).isBetween(real(text), real(text) + 100);
  }

  @Test
  void noRandomTemplateExceedsItsBound() {
    Random random = new Random(1);
    for (int i = 0; i < 1000; i++) {
      String text = "{{$v := ``}}" + parts(random, 3) + "{{$v}}";
      assertThat(bound(text)).as(text).isGreaterThanOrEqualTo(real(text));
    }
  }

  @Test
  void aTemplateThatIsTooCostlyToAnalyseCountsWithAllThatANodeAllows() {
    String text = "{{if false}}" + "{{range $.Service.Labels}}".repeat(50) + "{{end}}".repeat(51);
    assertThat(bound(text)).isGreaterThanOrEqualTo(60L << 20);
  }

  private static String parts(Random random, int depth) {
    if (depth == 0) {
      return "{{" + oneOf(random, "", "$v = ", "$v := ") + term(random, 2) + "}}";
    }
    String head =
        oneOf(
            random,
            "if " + term(random, 1),
            "with " + term(random, 1),
            "range $v := $.Service.Labels");
    return "{{"
        + head
        + "}}"
        + parts(random, depth - 1)
        + "{{else}}é"
        + parts(random, depth - 1)
        + "{{end}}"
        + parts(random, 0);
  }

  private static String term(Random random, int depth) {
    if (depth == 0) {
      return oneOf(random, "``", "$v", "$.Task.Name", "$.Service.Labels.ID", "(env `V2`)");
    }
    String function =
        oneOf(random, "and", "or", "print", "println", "urlquery", "join `,`", "printf `%q%90v`");
    return "(" + function + " " + term(random, depth - 1) + " " + term(random, 0) + ")";
  }

  private static String oneOf(Random random, String... all) {
    return all[random.nextInt(all.length)];
  }

  private static long bound(String text) {
    return text.getBytes(UTF_8).length
        + TemplateSizes.growth(WEB.withEnv("A", text), List.of(), List.of()).orElseThrow();
  }

  private static long real(String text) {
    Template.Values values =
        new Template.Values() {
          @Override
          public String field(String name) {
            return name.equals("Task.Slot") ? "2" : "x".repeat(name.equals("Task.Name") ? 55 : 255);
          }

          @Override
          public Map<String, String> labels() {
            return WEB.labels();
          }

          @Override
          public String call(Template.Call call) {
            return WEB.task().container().env().get(call.argument());
          }
        };
    return Template.of(text).expand("A", values).getBytes(UTF_8).length;
  }
}
