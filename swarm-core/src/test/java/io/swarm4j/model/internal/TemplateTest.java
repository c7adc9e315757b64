package io.swarm4j.model.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.Fault;
import io.swarm4j.model.InvalidSpecException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TemplateTest implements Template.Values {

  @Override
  public String field(String name) {
    return "<" + name + ">";
  }

  @Override
  public Map<String, String> labels() {
    return Map.of("team", "red", "com.example/x", "dotted");
  }

  @Override
  public @Nullable String call(Template.Call call) {
    return call.argument().equals("none") ? null : call.function() + "=" + call.argument();
  }

  private String expand(String text) {
    return Template.of(text).expand("env.A", this);
  }

  @Test
  void placeholdersAreFilledIn() {
    assertThat(expand("{{.Service.Name}}-{{ .Task.Slot }}"))
        .isEqualTo("<Service.Name>-<Task.Slot>");
    assertThat(expand("{{.Service.Labels.team}} {{index .Service.Labels \"com.example/x\"}}"))
        .isEqualTo("red dotted");
    assertThat(expand("{{.Service.Labels}}")).isEqualTo("map[com.example/x:dotted team:red]");
    assertThat(expand("{{secret \"a\"}} {{config `b`}} {{env \"C\"}}"))
        .isEqualTo("secret=a config=b env=C");
    assertThat(expand("plain } text {")).isEqualTo("plain } text {");
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = "=>",
      textBlock =
          """
          {{join "-" .Service.Name .Task.Slot}} => <Service.Name>-<Task.Slot>
          {{if eq .Service.Labels.team "blue" "red"}}a{{else}}b{{end}} => a
          {{if env "none"}}a{{else if gt (len .Service.Labels) 2}}b{{else}}c{{end}} => c
          {{with .Node.Platform}}{{.OS}}{{$.Task.ID}}{{end}} => <Node.Platform.OS><Task.ID>
          {{with env "none"}}{{.}}{{else}}{{.Task.ID}}{{end}} => <Task.ID>
          {{range $k, $v := .Service.Labels}}{{$k}}:{{$v}}{{len .}};{{end}} => com.example/x:dotted6;team:red3;
          {{$n := "a"}}{{if true}}{{$n = "b"}}{{$n := "c"}}{{end}}{{$n}} => b
          {{or (index .Service.Labels "none") "usual"}} => usual
          {{and (env "none") (secret "none")}}{{not 0}} => true
          {{.Service.Labels.team | printf "%s-%s" "a" | len}} => 5
          {{printf "%03s|%-3d|%.2s|%q|%%" "7" 5 "abc" "a\\"b"}} => 007|5  |ab|"a\\"b"|%
          {{slice .Service.Labels.team 1}}{{slice "abc" 0 2}} => edab
          {{print 1 2 "a" 3}}{{/* it's "}} */}} => 1 2a3
          {{urlquery "p@ss w/~*"}} => p%40ss+w%2F~%2A
          {{"a\\x41\\\\"}}{{`\\n`}} => aA\\\\n
          """)
  void conditionsLoopsAndFunctionsAreThoseOfGo(String text, String outcome) {
    assertThat(Template.of(text).faults("env.A")).isEmpty();
    assertThat(expand(text)).isEqualTo(outcome);
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = "=>",
      textBlock =
          """
          {{if true}}x => an {{end}} that closes the if
          {{if true}}{{else}}{{else}}{{end}} => an {{end}} that closes the if
          {{else}} => an if, with or range before it
          {{$x}} => declared with :=
          {{print (1}} => for each '('
          {{.Task.ID "a"}} => a function before the arguments
          {{eq .Task.Slot 1}} => .Task.Slot is a string
          {{printf "%d" .Task.Slot}} => %d for a number
          {{len}} => at least 1 argument(s) for the function len
          {{slice "a" 2}} => positions within
          {{range .Task.ID}}{{end}} => .Service.Labels as the argument of range
          {{with .Task}}{{.Nope}}{{end}} => one of the known placeholders
          {{template "x"}} => one of the known placeholders
          """)
  void templateErrorNamesTheExpectedSyntax(String text, String expected) {
    assertThatThrownBy(() -> expand(text))
        .isInstanceOf(InvalidSpecException.class)
        .hasMessageContaining(expected);
  }

  @Test
  void onlyUnconditionallyNeededLabelsAndSecretsAreListed() {
    Template template =
        Template.of(
            "{{if .Service.Labels.a}}{{.Service.Labels.b}}{{secret `b`}}{{end}}"
                + "{{or (secret `c`) (secret `d`)}}{{index .Service.Labels `e`}}");

    assertThat(template.labels()).containsExactly("a");
    assertThat(template.calls()).containsExactly(new Template.Call("secret", "c"));
  }

  @Test
  @Tag("slow")
  void noTextTakesAllTimeMemoryOrStack() {
    for (String text :
        List.of(
            "{{range $.Service.Labels}}".repeat(90) + "{{end}}".repeat(90),
            "{{$a := `aa`}}" + "{{$a = join $a $a $a $a}}".repeat(50),
            "{{if true}}".repeat(50_000),
            "{{if false}}" + "{{else if false}}".repeat(50_000),
            "{{" + "(".repeat(100_000) + "}}",
            "{{1" + "|print".repeat(100_000) + "}}")) {
      assertThatThrownBy(() -> expand(text)).isInstanceOf(InvalidSpecException.class);
    }
  }

  @Test
  void dashesTrimAndQuotesHideBraces() {
    assertThat(expand("a \n {{- .Task.Slot -}} \n b")).isEqualTo("a<Task.Slot>b");
    assertThat(expand("{{\"{{\"}}x{{`}}`}}")).isEqualTo("{{x}}");
  }

  @Test
  void everythingThatIsNotUnderstoodIsAFault() {
    Template template = Template.of("{{.Nope}} {{if .Task.Slot}}{{.Node}}{{end}}{{end}} {{open");

    assertThat(template.faults("env.A"))
        .extracting(Fault::value)
        .containsExactly("{{.Nope}}", "{{.Node}}", "{{end}}", "{{open");
    assertThat(template.faults("env.A")).extracting(Fault::path).containsOnly("env.A");
    assertThat(Template.ofSecret("{{hidden}} {{too").faults("data").toString())
        .doesNotContain("hidden", "too");
  }

  @Test
  void missingLabelAndSecretAreBothReported() {
    assertThatThrownBy(() -> expand("{{.Service.Labels.absent}} {{secret \"none\"}}"))
        .isInstanceOfSatisfying(
            InvalidSpecException.class, refused -> assertThat(refused.faults()).hasSize(2))
        .hasMessageContaining("label absent");
  }

  @Test
  void hugeTextsAreReadInOneGo() {
    String huge = " ".repeat(300_000) + "{{.Task.ID}}" + "{".repeat(100_000);

    assertThat(Template.of(huge).faults("data")).hasSize(1);
  }
}
