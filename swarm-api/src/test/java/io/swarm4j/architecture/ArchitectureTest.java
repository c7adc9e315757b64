package io.swarm4j.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static io.swarm4j.architecture.Modules.all;
import static io.swarm4j.architecture.Modules.packages;

import com.tngtech.archunit.lang.ArchRule;
import io.swarm4j.Swarm;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.time.internal.Times;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the architecture rules against the production classes of all modules. */
@Tag("slow")
class ArchitectureTest {

  @ParameterizedTest
  @MethodSource("rules")
  void holds(ArchRule rule) {
    rule.check(Modules.PRODUCTION);
  }

  static Stream<ArchRule> rules() {
    return Stream.of(
        Rules.everyClassHasItsPlaceOnTheMap(),
        Rules.everyPackageIsNullMarked(),
        Rules.everySuccessorPassesTheGate(),

        // Dependencies between and within modules
        Rules.coreNeedsTheJdkAndSlf4jOnly(),
        Rules.modelNeedsNothing(),
        Rules.noCyclesInCore(),
        Rules.hostIsInNoCycle(),
        Rules.noCyclesInNode(),
        Rules.embeddedPackagesHaveTheOrder(
            "compose",
            "internal.runtime",
            "internal.calls",
            "internal.faults",
            "internal.admission",
            "internal.explain",
            "internal.history",
            "internal.network",
            "internal.workers",
            "internal.streams",
            "internal.host",
            "internal.queue",
            "internal.leader",
            "internal.plan",
            "internal.nodes",
            "internal.scopes",
            "internal.services",
            "internal.stacks",
            "internal.records",
            "internal.jobs",
            "internal.assembly",
            "sim"),
        Rules.dockerPackageUsesOnly("client"),
        Rules.dockerPackageUsesOnly("image", "client"),
        Rules.dockerPackageUsesOnly("container", "client", "image"),
        Rules.dockerPackageUsesOnly("kernel", "client", "container"),
        Rules.dockerPackageUsesOnly("helper", "client", "image", "container"),
        Rules.dockerPackageUsesOnly("volume", "client", "image", "container"),
        Rules.dockerPackageUsesOnly(
            "server", "client", "image", "container", "kernel", "helper", "volume"),
        Rules.dockerPackageUsesOnly("pod", "client", "image", "container", "helper", "volume"),
        Rules.packagesDoNotUse(
            packages("store"), packages("orchestrator", "dispatcher", "agent", "sim")),
        Rules.packagesDoNotUse(packages("orchestrator"), packages("dispatcher", "agent", "sim")),
        // The dispatcher may use the orchestrator package, because that package contains the
        // control loop.
        Rules.packagesDoNotUse(packages("dispatcher"), packages("sim")),
        Rules.packagesDoNotUse(packages("agent"), packages("orchestrator", "dispatcher", "sim")),
        Rules.packagesDoNotUse(Modules.SCHEDULER, all(Modules.NETWORK, Modules.RAFT, Modules.API)),
        Rules.packagesDoNotUse(Modules.NETWORK, all(Modules.SCHEDULER, Modules.RAFT, Modules.API)),
        Rules.packagesDoNotUse(Modules.RAFT, all(Modules.SCHEDULER, Modules.NETWORK, Modules.API)),

        // Third-party libraries
        Rules.onlyMayUse(packages("docker"), "com.github.dockerjava.."),
        Rules.onlyMayUse(packages("raft", "node"), "org.apache.ratis.."),
        noClasses()
            .that()
            .resideInAnyPackage(packages("node"))
            .should()
            .dependOnClassesThat(
                resideInAPackage("org.apache.ratis..")
                    .and(resideOutsideOfPackage("org.apache.ratis.thirdparty.io..")))
            .because("a node shares gRPC and Netty with the log, and nothing else of Ratis"),
        Rules.packagesDoNotUse(Modules.API, new String[] {"io.grpc.."}),
        Rules.onlyMayUse(packages("compose"), "org.snakeyaml.."),
        Rules.packagesDoNotUse(
            new String[] {Modules.JAVA_AGENT},
            all(Modules.CORE, new String[] {"org.slf4j..", "io.swarm4j.programs.internal"})),
        Rules.onlyMayUse(packages("spring", "junit"), "org.springframework.."),
        // Spring itself depends on the Observation API, but not on Micrometer's meters.
        Rules.onlyMayUse(packages("micrometer", "server", "spring"), "io.micrometer.."),
        Rules.onlyMayUse(packages("micrometer", "server"), "io.micrometer.core.."),
        Rules.onlyMayUse(packages("node"), "org.bouncycastle.."),
        Rules.onlyMayUse(all(Modules.NETWORK, Modules.API), "io.netty.."),
        classes()
            .that()
            .resideInAnyPackage(all(Modules.CORE, Modules.SCHEDULER, new String[] {"io.swarm4j"}))
            .should(
                PublicSignatures.doNotShow(
                    "io.netty..",
                    "io.grpc..",
                    "com.fasterxml.jackson..",
                    "com.github.dockerjava..",
                    "org.apache.ratis..",
                    "org.snakeyaml..")),
        Rules.onlyListedClassesAccessAllScopes(),

        // Stored types
        Rules.storedTypesAreWrittenDown(),
        Rules.ownRecordsHaveAKind(),
        Rules.recordsCompareAllComponents(),

        // Determinism, and respect for the host JVM
        Rules.timeThreadsAndChanceComeFromOnePackage(),
        noClasses()
            .that()
            .resideOutsideOfPackages(packages("docker"))
            .should()
            .callMethod(Times.class, "sleep", long.class)
            .because("all other code must also run on virtual time"),
        noClasses()
            .that()
            .resideInAnyPackage(packages("engine", "node", "server", "micrometer", "spring"))
            .should()
            .callMethod(
                Swarm.class, "watch", long.class, Predicate.class, ChangeFeed.Listener.class)
            .because("a snapshot can discard the revision of a view; use SwarmInternals.follow"),
        Rules.onlyEligibilityDecidesPlacement(),
        Rules.engineLeavesTheJvmToItsHost());
  }
}
