package io.swarm4j.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.methods;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.CompositeArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import io.swarm4j.dispatcher.internal.Orphans;
import io.swarm4j.internal.host.Host;
import io.swarm4j.model.Constraint;
import io.swarm4j.model.Placement;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskBuilder;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.store.internal.Confinement;
import io.swarm4j.store.internal.RecordKind;
import io.swarm4j.store.internal.codec.RecordCodec;
import java.util.Arrays;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The architecture rules that ArchUnit can check on the compiled classes. */
final class Rules {

  private static final String[] JDK_AND_ANNOTATIONS = {
    "java..",
    "com.sun.management..",
    "javax.crypto..",
    "javax.naming..",
    "javax.net.ssl..",
    "javax.security..",
    "org.jspecify.annotations..",
    "io.soabase.recordbuilder.."
  };

  private Rules() {}

  static ArchRule everyClassHasItsPlaceOnTheMap() {
    return classes()
        .should()
        .resideInAnyPackage(
            Modules.all(
                Modules.CORE, Modules.SCHEDULER, Modules.NETWORK, Modules.RAFT, Modules.API))
        .because("the design names every package");
  }

  static ArchRule coreNeedsTheJdkAndSlf4jOnly() {
    return classes()
        .that()
        .resideInAnyPackage(Modules.CORE)
        .should()
        .onlyDependOnClassesThat()
        .resideInAnyPackage(
            Modules.all(Modules.CORE, JDK_AND_ANNOTATIONS, new String[] {"org.slf4j.."}))
        .because("the core is usable without the rest");
  }

  static ArchRule modelNeedsNothing() {
    return classes()
        .that()
        .resideInAPackage("io.swarm4j.model..")
        .should()
        .onlyDependOnClassesThat()
        .resideInAnyPackage(
            Modules.all(
                Modules.packages("model"), JDK_AND_ANNOTATIONS, new String[] {"org.slf4j.."}))
        .because("everything else depends on the model");
  }

  static ArchRule packagesDoNotUse(String[] users, String... used) {
    return noClasses()
        .that()
        .resideInAnyPackage(users)
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(used)
        .because("arrows point one way");
  }

  static ArchRule onlyMayUse(String[] users, String... library) {
    return noClasses()
        .that()
        .resideOutsideOfPackages(users)
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(library)
        .because("each library is known to one place");
  }

  /**
   * Forbids calls of and references to {@code Placement.allows}, which ignores custom filters.
   * {@code OutdatedTasks} compares two specs, {@code Scheduling} stands in for a missing scheduler,
   * and the simulator's oracles are independent on purpose.
   */
  static ArchRule onlyEligibilityDecidesPlacement() {
    return noClasses()
        .that()
        .haveNameNotMatching(
            ".*\\.(Eligibility|OutdatedTasks|RequestLedger|Scheduling\\$ConstraintsOnly|sim\\.Vacancies|sim\\.QuotasAreKept.*)")
        .should()
        .accessTargetWhere(
            DescribedPredicate.describe(
                "the target is Placement.allows",
                access ->
                    access.getTargetOwner().isEquivalentTo(Placement.class)
                        && access.getName().equals("allows")))
        .because("only Eligibility and Placements also ask the custom filters");
  }

  static ArchRule noCyclesInCore() {
    return slices().assignedFrom(new CorePackages()).should().beFreeOfCycles();
  }

  /**
   * Requires that no class that {@link Host} uses, directly or through other classes, uses {@code
   * Host} in turn. Such a class must instead be given the few collaborators that it needs.
   */
  static ArchRule hostIsInNoCycle() {
    return classes()
        .that()
        .haveFullyQualifiedName(Host.class.getName())
        .should(Cycles.notBeUsedByWhatItUses())
        .because("the API classes build on Host, and Host builds on the classes below it");
  }

  /** Treats every package of swarm-node as a slice of its own, including the API package. */
  static ArchRule noCyclesInNode() {
    return slices().assignedFrom(new NodePackages()).should().beFreeOfCycles();
  }

  /**
   * Limits what an internal package of swarm-docker uses of that module. Besides the given
   * packages, it may use the public settings, but not the public classes that assemble the
   * packages.
   */
  static ArchRule dockerPackageUsesOnly(String user, String... used) {
    String packages = "internal\\.(" + user + "|" + String.join("|", used) + ")\\.";
    String settings =
        "AdmissionPolicy|ContainerNetworking|EngineAddress|PullPolicy|RegistryCredentials";
    return noClasses()
        .that()
        .resideInAPackage("io.swarm4j.docker.internal." + user)
        .should()
        .dependOnClassesThat()
        .haveNameMatching("io\\.swarm4j\\.docker\\.(?!" + packages + "|" + settings + ").*")
        .because("see the packages of the Docker module in docs/contributors/architecture.md");
  }

  /**
   * Requires that each of the given packages of swarm-embedded uses only those before it, and that
   * the list has every internal package. All of them may use the API in {@code io.swarm4j}.
   */
  static ArchRule embeddedPackagesHaveTheOrder(String... order) {
    String[] names = Stream.of(order).map(name -> "io.swarm4j." + name).toArray(String[]::new);
    CompositeArchRule all =
        CompositeArchRule.of(
            classes()
                .that()
                .resideInAPackage("io.swarm4j.internal..")
                .should()
                .resideInAnyPackage(names));
    for (int i = 0; i + 1 < names.length; i++) {
      all =
          all.and(
              packagesDoNotUse(
                  new String[] {names[i]}, Arrays.copyOfRange(names, i + 1, names.length)));
    }
    return all.because(
        "see the packages of the embedded module in docs/contributors/architecture.md");
  }

  static ArchRule timeThreadsAndChanceComeFromOnePackage() {
    return classes()
        .that()
        .resideOutsideOfPackages("io.swarm4j.time..", "io.swarm4j.server..", Modules.JAVA_AGENT)
        .should(not(Forbidden.timeThreadsAndChance()))
        .because("the same code runs in production and in the simulator; io.swarm4j.time has them");
  }

  static ArchRule engineLeavesTheJvmToItsHost() {
    return classes()
        .that()
        .resideOutsideOfPackages(
            "io.swarm4j.raft..",
            "io.swarm4j.server..",
            Modules.JAVA_AGENT) // The server and the Java agent control their JVM.
        .and()
        .doNotHaveFullyQualifiedName(
            "io.swarm4j.internal.host.ExitHook") // An application asks for it.
        .should(not(Forbidden.theHost()))
        .because("an embedded engine leaves the JVM's end and its handlers to the host");
  }

  static ArchRule everyPackageIsNullMarked() {
    return classes()
        .should(
            new ArchCondition<>("stand in a package with @NullMarked") {
              @Override
              public void check(JavaClass c, ConditionEvents events) {
                boolean marked =
                    c.getPackage()
                        .tryGetPackageInfo()
                        .map(info -> info.isAnnotatedWith(NullMarked.class))
                        .orElse(false);
                String message = c.getName() + ": its package-info.java lacks @NullMarked";
                events.add(new SimpleConditionEvent(c, marked, message));
              }
            });
  }

  /**
   * Allows only the listed classes to use the record codec. {@code StoredTypesTest} must know every
   * type that is stored or sent, so when you add a class here, add the types that it encodes there.
   */
  static ArchRule storedTypesAreWrittenDown() {
    return noClasses()
        .that()
        .resideOutsideOfPackage("io.swarm4j.store.internal.codec")
        .and()
        .haveNameNotMatching(
            ".*\\.(Encoded|DurableLog|SealedState|Chunk|Batch|RecordMarshaller|FeatureGate|Versions|Declaration|WorkerDeclarations|Fingerprint|EntrySize)(\\$.*)?")
        .should()
        .dependOnClassesThat()
        .areAssignableTo(RecordCodec.class)
        .because("the schema of what is stored or sent must be whole");
  }

  /**
   * Allows only the listed classes to create a record. {@code RecordsApi} creates the records of
   * users, and the store copies existing records.
   */
  static ArchRule ownRecordsHaveAKind() {
    return classes()
        .that()
        .haveNameNotMatching(
            ".*\\.(RecordKind|RecordsApi|StoredRecord|ReceiptTable|StoreTransaction)")
        .should(
            not(
                DescribedPredicate.describe(
                    "create a StoredRecord",
                    access ->
                        access.getTargetOwner().isEquivalentTo(StoredRecord.class)
                            && access.getName().matches("of|<init>"))))
        .because("StoredRecordsTest checks only the records that have a RecordKind");
  }

  /**
   * Allows only the listed classes to start a task or to change its state. A fenced task's
   * successor starts once the earlier tasks of its slot have ended, so any other caller could break
   * that guarantee.
   */
  static ArchRule everySuccessorPassesTheGate() {
    return CompositeArchRule.of(
            onlyCall("TaskWrites|AssignmentRouter|Leases", Task.class, "withDesiredState"))
        .and(
            onlyCall(
                "NewTasks|SchedulingTurns|NetworkStateProjection|ServiceAccesses",
                Task.class,
                "<init>"))
        .and(onlyCall("GuestTasks|TaskAllocations", TaskBuilder.class, "build"))
        .and(
            onlyCall(
                "Leases|Orphans|TaskWrites|NewTasks|TaskAllocations|SchedulingTurns|GuestTasks|IdealNodes|NetworkStateProjection|PortHolds|PreviousRun|ServiceAccesses",
                TaskStatus.class,
                "<init>|of|withState|advance"))
        .and(onlyCall("NodesApi", Orphans.class, "orphanAll"))
        .because(
            "a fenced task ends by its own report, by its lease or by force, and its successor asks FenceGate; see docs/contributors/protocols.md");
  }

  /**
   * Requires an explicit {@code equals} of a record to read every component. Records that are
   * compared during startup declare this method, because the JVM generates classes to link the
   * implicit one at its first call.
   */
  static ArchRule recordsCompareAllComponents() {
    return methods()
        .that()
        .haveName("equals")
        .and()
        .doNotHaveModifier(JavaModifier.FINAL) // The implicit equals is final.
        .and()
        .areDeclaredInClassesThat()
        .areRecords()
        .and()
        .areNotDeclaredIn(Constraint.class) // Constraint deliberately ignores its spelling.
        .should(
            new ArchCondition<JavaMethod>("read every component") {
              @Override
              public void check(JavaMethod equals, ConditionEvents events) {
                Set<String> read =
                    equals.getAccessesFromSelf().stream()
                        .filter(access -> access.getTargetOwner().equals(equals.getOwner()))
                        .map(JavaAccess::getName)
                        .collect(Collectors.toSet());
                for (JavaField field : equals.getOwner().getFields()) {
                  if (!field.getModifiers().contains(JavaModifier.STATIC)
                      && !read.contains(field.getName())) {
                    events.add(
                        SimpleConditionEvent.violated(
                            equals, equals.getFullName() + " ignores " + field.getName()));
                  }
                }
              }
            });
  }

  /**
   * Allows only the listed classes to access the state of all scopes, because that state must never
   * reach a tenant.
   */
  static ArchRule onlyListedClassesAccessAllScopes() {
    return CompositeArchRule.of(
            onlyCall(
                "RequestReceipts|RequestLedger|NewRequest|QueueReport|ScopedAccess|AdmissionChain|QuotaReport|ReferenceWarnings|AdmissionRun|ControllerCall|ControllerHost|Draft|NetworksApi|Owners|Registers|ServiceConnections|ServicesApi|OldNodes|FailedStarts|ScenarioApplication|PlacementModels|DryRun|SubnetConflicts|ReleaseRoutes|VolumesApi|VolumeFilesApi|NodesApi|NodeExplainer|DoctorApi|Home|VolumeCatalog|DataPolicies|WriterWarnings|NodeProcess|SpreadNotices|CommitBatch|ImagesApi",
                Confinement.class,
                "whole"))
        .and(
            onlyCall(
                "Host|VolumesApi|VolumeFilesApi|ArchiveStream|QuotaReport|Registers|ControllerHost|Draft|NetworksApi|ScenarioApplication|EndedServices",
                Host.class,
                "whole"))
        .and(
            onlyCall(
                "LastSlots|RunBacklog|ServerClaims|StorageClaims|TaskGrants|VolumeCopies|VolumeMarks|VolumeProbes|VolumeTransfers",
                RecordKind.class,
                "fromAnyScope"))
        .because("a new caller needs a review, and a row in ScopeWalkTest");
  }

  /**
   * Allows only the given classes to call the given methods. The model, the store, agents and the
   * simulator are exempt, because they create tasks and statuses without making a manager's
   * decisions.
   */
  private static ArchRule onlyCall(String callers, Class<?> owner, String methods) {
    return classes()
        .that()
        .resideOutsideOfPackages(Modules.packages("model", "store", "agent", "sim"))
        .and()
        .haveNameNotMatching(".*\\.(" + callers + ")(\\$.*)?")
        .should(
            not(
                DescribedPredicate.describe(
                    "call " + owner.getSimpleName() + "." + methods,
                    access ->
                        access.getTargetOwner().isEquivalentTo(owner)
                            && access.getName().matches(methods))));
  }

  /** Returns a condition that a class makes no access that matches the predicate. */
  private static ArchCondition<JavaClass> not(DescribedPredicate<JavaAccess<?>> forbidden) {
    return new ArchCondition<>("not " + forbidden.getDescription()) {
      @Override
      public void check(JavaClass c, ConditionEvents events) {
        c.getAccessesFromSelf().stream()
            .filter(forbidden)
            .map(access -> SimpleConditionEvent.violated(access, access.getDescription()))
            .forEach(events::add);
      }
    };
  }
}
