package io.swarm4j.examples.compare;

import java.util.List;

/**
 * The docker options from which random command sequences are built. In {@code <a|b>}, one of the
 * alternatives is chosen at random. {@code [-add]} becomes {@code -add} in {@code service update}
 * and is dropped in {@code service create}.
 */
final class Flags {
  /** The docker CLI options that do not prevent a container from starting and staying up. */
  static final List<String> HARMLESS =
      List.of(
          "--env[-add] <A=1|A=2|B=|C=x~y|SLOT={{.Task.Slot}}|NAME={{.Service.Name}}>",
          "--label[-add] <tier=a|tier=b|flag>",
          "--container-label[-add] <role=a|role=b|flag>",
          "--hostname <box|{{.Service.Name}}-{{.Task.Slot}}>",
          "--workdir </tmp|/etc>",
          "--user <nobody|1000:1000>",
          "--group[-add] <10|nogroup>",
          "--host[-add] <one:10.77.9.1|two:10.77.9.2|uno:10.77.9.1>",
          "--dns-search[-add] <a.test|b.test>",
          "--dns-option[-add] <ndots:2|rotate>",
          "--limit-memory <32m|64m|0>",
          "--limit-cpu <0.5|1|0>",
          "--limit-pids <50|0>",
          "--reserve-memory <8m|16m|0>",
          "--reserve-cpu <0.01|0>",
          "--read-only<|=false>",
          "--tty<|=false>",
          "--stop-signal <SIGKILL|KILL|9>",
          "--cap-add <NET_ADMIN|CAP_CHOWN|net_raw>",
          "--cap-drop <ALL|CHOWN>",
          "--sysctl[-add] net.ipv4.tcp_syncookies=<0|1>",
          "--ulimit[-add] nofile=<100|100:200>",
          "--log-driver <json-file|local> --log-opt max-size=<1m|2m>",
          "--mount[-add] type=tmpfs,dst=/scratch<|,tmpfs-size=1m|,tmpfs-mode=700>",
          "--mount[-add] type=volume,<src=data,|>dst=/data<|,readonly|,volume-nocopy>",
          "--secret[-add] <key|source=key,target=other,mode=0400|source=cert,uid=7>",
          "--config[-add] <conf|source=conf,target=/etc/conf>",
          "--network[-add] <front|back|name=front,alias=site>",
          "--publish[-add] <8080:80|8081:80|8080:81|80|8053:53/udp>",
          "--endpoint-mode <vip|dnsrr>",
          "--restart-condition <any|none|on-failure>",
          "--restart-delay <0s|1ms>",
          "--restart-max-attempts <0|3>",
          "--restart-window <0s|1m>",
          "--update-parallelism <0|1|2>",
          "--update-order <start-first|stop-first>",
          "--update-failure-action <pause|continue|rollback>",
          "--update-max-failure-ratio <0|0.5>",
          "--rollback-parallelism <0|2>",
          "--rollback-order <start-first|stop-first>",
          "--placement-pref[-add] spread=node.labels.<zone|rack>",
          "--constraint[-add] <node.role==manager|node.platform.os==linux|node.labels.zone!=z>",
          "--no-healthcheck");

  /**
   * The docker CLI options that could keep a container from running. The comparison uses them only
   * for services whose tasks are never scheduled.
   */
  static final List<String> ANY =
      List.of(
          "--entrypoint <sh|sh~-c>",
          "--init<|=false>",
          "--isolation default",
          "--dns[-add] 10.77.9.53",
          "--stop-grace-period <0s|90s>",
          "--health-cmd <true|exit~1>",
          "--health-interval <1s|1m> --health-retries <0|5>",
          "--health-timeout 2s --health-start-period <0s|3s>",
          "--log-driver none",
          "--mount[-add] type=bind,src=/tmp,dst=/host<|,readonly|,bind-propagation=rslave>",
          "--mount[-add] type=volume,src=far,dst=/far,volume-label=a=b,volume-opt=type=tmpfs",
          "--publish[-add] mode=host,published=<8080|9090>,target=<80|90>",
          "--publish[-add] <7000-7002:70-72|30000:30>",
          "--generic-resource[-add] gpu=<1|2>",
          "--replicas-max-per-node <0|1>",
          "--restart-delay 1h",
          "--rollback-failure-action <pause|continue>",
          "--rollback-max-failure-ratio 1");

  /** Options that only {@code service update} accepts, most of which remove a setting. */
  static final List<String> REMOVALS =
      List.of(
          "--force",
          "--image " + Sequences.IMAGE + ":<1|2>",
          "--env-rm <A|B>",
          "--label-rm <tier|flag>",
          "--container-label-rm role",
          "--group-rm 10",
          "--host-rm one:10.77.9.1",
          "--dns-search-rm a.test",
          "--sysctl-rm net.ipv4.tcp_syncookies",
          "--ulimit-rm nofile",
          "--mount-rm </scratch|/data>",
          "--secret-rm <key|cert>",
          "--config-rm conf",
          "--network-rm <front|back>",
          "--publish-rm <80|53/udp>",
          "--placement-pref-rm spread=node.labels.zone",
          "--constraint-rm node.role==manager");

  /**
   * Invalid command-line options that the docker CLI does not reject itself. They reach the swarm,
   * which must reject them.
   */
  static final List<String> MISTAKES =
      List.of(
          "--limit-memory 1m",
          "--reserve-memory 1k",
          "--limit-cpu 0.0001",
          "--constraint[-add] <nonsense|node.role=manager|==a>",
          "--env[-add] BAD={{.Nothing}}",
          "--hostname {{.Service",
          "--update-max-failure-ratio 2",
          "--update-order sideways",
          "--update-failure-action retry",
          "--restart-condition sometimes",
          "--endpoint-mode round",
          "--endpoint-mode dnsrr --publish[-add] 8082:82",
          "--publish[-add] 8083:83 --publish[-add] 8083:84",
          "--health-cmd true --health-interval 1us",
          "--mount[-add] type=bind,src=relative,dst=/x",
          "--mount[-add] type=tmpfs,dst=relative",
          "--secret[-add] source=key,target=same --secret[-add] source=cert,target=same",
          "--network[-add] <ingress|absent>");

  static final List<String> NETWORK =
      List.of(
          "--attachable",
          "--internal",
          "--label <tier=a|flag>",
          "--opt com.docker.network.driver.mtu=1400",
          "--subnet 10.77.<1|2>.0/24",
          "--subnet 10.77.3.0/24 --gateway 10.77.3.<1|254>",
          "--subnet 10.77.4.0/24 --ip-range 10.77.4.128/25");

  /**
   * The compose file entries from which the services of random stack files are built. In {@code
   * <a|b>}, one of the alternatives is chosen at random.
   */
  static final List<String> STACK =
      List.of(
          "environment: {A: \"<1|2>\"}",
          "labels: {role: <a|b>}",
          "ports: [\"<8080|8084>:80\"]",
          "secrets: [token]",
          "networks: [<inner|default>]",
          "volumes: [\"files:/files\"]",
          "logging: {options: {max-size: <1m|2m>}}",
          "extra_hosts: [\"one:10.77.9.1\"]",
          "read_only: true");

  private Flags() {}
}
