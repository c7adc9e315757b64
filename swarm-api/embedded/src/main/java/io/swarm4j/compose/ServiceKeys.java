package io.swarm4j.compose;

/**
 * Declares the keys of a service, and the advice for each Compose key that a swarm does not
 * support.
 */
final class ServiceKeys {
  static final String NO_EXTENDS =
      "extends is not supported: use an anchor (&name) and a merge key (<<)";

  private static final String PER_ENGINE =
      " is a setting of a single Docker Engine and is not supported: ";

  private ServiceKeys() {}

  static Vocabulary vocabulary() {
    Vocabulary keys =
        Vocabulary.of(
                "image",
                "command",
                "entrypoint",
                "environment",
                "env_file",
                "labels",
                "ports",
                "expose",
                "networks",
                "volumes",
                "tmpfs",
                "healthcheck",
                "secrets",
                "configs",
                "deploy",
                "depends_on",
                "stop_grace_period",
                "stop_signal",
                "working_dir",
                "user",
                "group_add",
                "hostname",
                "read_only",
                "memswap_limit",
                "mem_swappiness",
                "tty",
                "stdin_open",
                "init",
                "dns",
                "dns_search",
                "dns_opt",
                "extra_hosts",
                "cap_add",
                "cap_drop",
                "privileged",
                "devices",
                "sysctls",
                "ulimits",
                "oom_score_adj",
                "logging")
            .readElsewhere(ProgramReader.KEY)
            .unsupported(
                "annotations",
                "attach",
                "blkio_config",
                "cgroup",
                "cpu_count",
                "cpu_percent",
                "cpu_period",
                "cpu_rt_period",
                "cpu_rt_runtime",
                "develop",
                "device_cgroup_rules",
                "label_file",
                "models",
                "oom_kill_disable",
                "post_start",
                "pre_start",
                "pre_stop",
                "provider",
                "pull_refresh_after",
                "storage_opt",
                "use_api_socket",
                "uts")
            .section("deploy", DeployReader.KEYS)
            .section("healthcheck", HealthReader.KEYS);
    refuseUnused(keys);
    refuseOfTheEngine(keys);
    refuseOldResources(keys);
    return keys;
  }

  private static void refuseUnused(Vocabulary keys) {
    keys.refuse(
            "build",
            "build is not used in swarm mode: build and push the image first, and name it in"
                + " image")
        .refuse(
            "container_name",
            "container_name is not used in swarm mode: tasks are named after service and slot,"
                + " such as web.1; use the service's name or a network alias")
        .translate(RestartKeyReader.KEY, RestartKeyReader.REMEDY)
        .refuse("scale", "scale is not used in swarm mode: use deploy.replicas")
        .refuse(
            "links",
            "links are not used in swarm mode: services on the same network find each other by"
                + " name; use networks and aliases")
        .refuse(
            "external_links",
            "external_links are not used in swarm mode: attach both services to an external"
                + " network")
        .refuse(
            "network_mode",
            "network_mode is not used in swarm mode: use networks; for the node's own network"
                + " define {external: true, name: host} at top level")
        .refuse("extends", NO_EXTENDS)
        .refuse("profiles", "profiles are not supported: use one file for each stack")
        .refuse(
            "platform",
            "platform is not supported: use deploy.placement.constraints with node.platform.os"
                + " and node.platform.arch")
        .refuse("pull_policy", "pull_policy is not supported: name the image with its digest")
        .refuse(
            "volume_driver",
            "volume_driver is not supported: set driver in the volume's top-level definition")
        .refuse(
            "volumes_from", "volumes_from is not supported: mount a named volume in both services")
        .refuse("gpus", "gpus is not supported: use deploy.resources.reservations");
  }

  private static void refuseOfTheEngine(Vocabulary keys) {
    keys.refuse("isolation", "isolation" + PER_ENGINE + "remove the key")
        .refuse("runtime", "runtime" + PER_ENGINE + "set it on the node")
        .refuse("domainname", "domainname" + PER_ENGINE + "use hostname with the full name")
        .refuse("mac_address", "mac_address" + PER_ENGINE + "remove the key")
        .refuse("ipc", "ipc" + PER_ENGINE + "remove the key")
        .refuse("pid", "pid" + PER_ENGINE + "remove the key")
        .refuse("userns_mode", "userns_mode" + PER_ENGINE + "set it on the node")
        .refuse("cgroup_parent", "cgroup_parent" + PER_ENGINE + "use deploy.resources")
        .refuse("security_opt", "security_opt" + PER_ENGINE + "use cap_add and cap_drop")
        .refuse("credential_spec", "credential_spec" + PER_ENGINE + "remove the key")
        .refuse(
            "shm_size",
            "shm_size"
                + PER_ENGINE
                + "mount {type: tmpfs, target: /dev/shm, tmpfs: {size: 64m}} in volumes");
  }

  private static void refuseOldResources(Vocabulary keys) {
    keys.refuse("cpus", "cpus is not used in swarm mode: use deploy.resources.limits.cpus")
        .refuse(
            "mem_limit", "mem_limit is not used in swarm mode: use deploy.resources.limits.memory")
        .refuse(
            "mem_reservation",
            "mem_reservation is not used in swarm mode: use deploy.resources.reservations.memory")
        .refuse("cpu_shares", "cpu_shares is not used in swarm mode: use deploy.resources")
        .refuse("cpu_quota", "cpu_quota is not used in swarm mode: use deploy.resources")
        .refuse("cpuset", "cpuset is not used in swarm mode: use deploy.resources")
        .refuse(
            "pids_limit", "pids_limit is not used in swarm mode: use deploy.resources.limits.pids");
  }
}
