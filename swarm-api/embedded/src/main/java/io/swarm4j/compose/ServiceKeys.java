package io.swarm4j.compose;

import static io.swarm4j.compose.Vocabulary.Treatment.READ;
import static io.swarm4j.compose.Vocabulary.Treatment.REFUSED;
import static io.swarm4j.compose.Vocabulary.Treatment.SKIPPED;
import static io.swarm4j.compose.Vocabulary.Treatment.TRANSLATED;

import io.swarm4j.compose.Vocabulary.Treatment;

/** Declares the keys of a service, and how each meaning of a file treats them. */
final class ServiceKeys {
  static final String OR_COMPOSE = ", or read the file with ComposeOptions.Meaning.COMPOSE";
  static final String NO_EXTENDS =
      "extends is not supported: use an anchor (&name) and a merge key (<<)";

  /** The treatment in a stack file and with Compose's meaning, the keys, and their message. */
  private static final String RULES =
"""
IGNORED    | READ    | build | %s is not used in swarm mode: build and push the image first, and name it in image
IGNORED    | READ    | container_name | %s is not used in swarm mode: tasks are named after service and slot, such as web.1; use the service's name or a network alias
IGNORED    | READ    | links | links are not used in swarm mode: services on the same network find each other by name; use networks and aliases
OF_COMPOSE | APPLIED | external_links | external_links are not used in swarm mode: attach both services to an external network
OF_COMPOSE | READ    | network_mode | %s is not used in swarm mode: use networks; for the node's own network define {external: true, name: host} at top level
OF_COMPOSE | ENGINE  | domainname | %s is a setting of a single Docker Engine and is not supported: use hostname with the full name
OF_COMPOSE | ENGINE  | mac_address ipc pid | %s is a setting of a single Docker Engine and is not supported: remove the key
OF_COMPOSE | ENGINE  | security_opt | %s is a setting of a single Docker Engine and is not supported: use cap_add and cap_drop
OF_COMPOSE | ENGINE  | shm_size | %s is a setting of a single Docker Engine and is not supported: mount {type: tmpfs, target: /dev/shm, tmpfs: {size: 64m}} in volumes
OF_COMPOSE | APPLIED | userns_mode | %s is a setting of a single Docker Engine and is not supported: set userns-remap in the engine's daemon.json
OF_COMPOSE | APPLIED | cgroup_parent | %s is a setting of a single Docker Engine and is not supported: use deploy.resources
OF_COMPOSE | REFUSED | cgroupns_mode | %s is a setting of a single Docker Engine and is not supported: write cgroup in a file for Compose
APPLIED    | APPLIED | isolation | %s is a setting of a single Docker Engine and is not supported: remove the key
APPLIED    | IGNORED | credential_spec | %s is a setting of a single Docker Engine and is not supported: remove the key
REFUSED    | READ    | scale | %s is not used in swarm mode: use deploy.replicas
REFUSED    | READ    | profiles | profiles are not supported: use one file for each stack
REFUSED    | READ    | pull_policy | pull_policy is not supported: name the image with its digest
REFUSED    | READ    | volumes_from | volumes_from is not supported: mount a named volume in both services
REFUSED    | READ    | cpus | %s is not used in swarm mode: use deploy.resources.limits.cpus
REFUSED    | READ    | mem_limit | %s is not used in swarm mode: use deploy.resources.limits.memory
REFUSED    | READ    | pids_limit | %s is not used in swarm mode: use deploy.resources.limits.pids
REFUSED    | READ    | attach develop | %s is not supported in a swarm; remove the key
REFUSED    | ENGINE  | cgroup post_start | %s is not supported in a swarm; remove the key
REFUSED    | ENGINE  | platform | platform is not supported: use deploy.placement.constraints with node.platform.os and node.platform.arch
REFUSED    | ENGINE  | runtime | %s is a setting of a single Docker Engine and is not supported: set it on the node
REFUSED    | ENGINE  | mem_reservation | %s is not used in swarm mode: use deploy.resources.reservations.memory
REFUSED    | ENGINE  | cpu_shares cpu_quota cpu_period cpuset | %s is not used in swarm mode: use deploy.resources
REFUSED    | APPLIED | gpus | gpus is not supported: list the GPU's device files under devices, or use generic_resources under deploy.resources.reservations
REFUSED    | REFUSED | volume_driver | volume_driver is not supported: set driver in the volume's top-level definition
""";

  private ServiceKeys() {}

  static Vocabulary vocabulary() {
    Vocabulary keys =
        Vocabulary.of(
"""
image command entrypoint environment env_file labels ports expose networks volumes
tmpfs healthcheck secrets configs deploy depends_on stop_grace_period stop_signal
working_dir user group_add hostname read_only memswap_limit mem_swappiness tty
stdin_open init dns dns_search dns_opt extra_hosts cap_add cap_drop privileged
devices sysctls ulimits oom_score_adj logging\
""")
            .treat(SKIPPED, SKIPPED, ProgramReader.KEY, "")
            .treat(TRANSLATED, READ, RestartKeyReader.KEY, RestartKeyReader.REMEDY)
            .treat(REFUSED, READ, "extends", NO_EXTENDS)
            .unsupported(
                "annotations blkio_config cpu_count cpu_percent cpu_rt_period cpu_rt_runtime device_cgroup_rules label_file models oom_kill_disable pre_start pre_stop provider pull_refresh_after storage_opt use_api_socket uts")
            .section("deploy", DeployReader.KEYS)
            .section("healthcheck", HealthReader.KEYS);
    RULES
        .lines()
        .map(line -> line.split(" +\\| ", -1))
        .forEach(row ->
            keys.treat(Treatment.valueOf(row[0]), Treatment.valueOf(row[1]), row[2], row[3]));
    return keys;
  }
}
