package dev.sorcha.peer.node;

import static com.tngtech.archunit.base.DescribedPredicate.alwaysTrue;
import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.equivalentTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import dev.sorcha.peer.app.Main;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.topics.envelope.EnvelopeHeader;
import dev.sorcha.peer.topics.envelope.MessageMarks;
import dev.sorcha.peer.values.Table;
import dev.sorcha.peer.values.TableId;
import dev.sorcha.peer.values.TableJson;
import dev.sorcha.peer.values.TableMessage;
import dev.sorcha.peer.values.ValueRule;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Hashtable;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.Timer;
import java.util.TimerTask;
import java.util.UUID;
import java.util.WeakHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * Guards the dependencies between packages, and the purity of the core: the same seed must give the
 * same trace on every machine.
 *
 * <p>A rule fails if its package has no classes, so a renamed package cannot lose its guard.
 */
@Tag("lint")
final class ArchitectureTest {
  private static final String ROOT = "dev.sorcha.peer";
  private static final String CORE = ROOT + ".core";
  private static final String BASE = ROOT + ".base";
  private static final String TELEMETRY = ROOT + ".telemetry";

  static final List<String> MACHINES =
      List.of(
          "peers",
          "members",
          "link",
          "gossip",
          "outbox",
          "reconcile",
          "transfer",
          "refill",
          "tunnel",
          "history",
          "topics",
          "fallback",
          "trace",
          "summary",
          "address",
          "guard",
          "health");

  private static final String[] LANGUAGE = {
    "java.lang",
    "java.lang.annotation",
    "java.lang.invoke",
    "java.lang.runtime",
    "java.math",
    "java.nio",
    "java.nio.charset",
    "java.security",
    "java.time",
    "java.util",
    "java.util.function",
    "java.util.random",
    "java.util.regex",
    "java.util.stream",
    "org.jspecify.annotations"
  };

  private static final DescribedPredicate<JavaClass> THREADS_AND_PROCESSES =
      belongToAnyOf(
          Process.class,
          ProcessBuilder.class,
          Runtime.class,
          Thread.class,
          ThreadLocal.class,
          Timer.class,
          TimerTask.class);

  private static final Pattern TEST_OR_GENERATED =
      Pattern.compile(".*(-tests\\.jar|/peer/(support/|wire/(?!sockets/))).*");

  private static final JavaClasses ALL =
      new ClassFileImporter()
          .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
          .withImportOption(location -> !location.matches(TEST_OR_GENERATED))
          .importPackages(ROOT);

  /** {@code Main} starts the commands, which are built on its own package. */
  @Test
  void packagesFormNoCycle() {
    check(
        slices()
            .matching(ROOT + ".(**)")
            .should()
            .beFreeOfCycles()
            .ignoreDependency(equivalentTo(Main.class), alwaysTrue()));
  }

  /** Excludes I/O, threads, locks, loggers and libraries: only these packages are allowed. */
  @Test
  void theCoreNeedsOnlyTheLanguage() {
    check(
        classes()
            .that()
            .resideInAPackage(CORE + "..")
            .should()
            .onlyDependOnClassesThat(
                resideInAPackage(CORE + "..").or(resideInAnyPackage(LANGUAGE))));
  }

  @Test
  void theCoreStartsNoThreadOrProcess() {
    check(
        noClasses()
            .that()
            .resideInAPackage(CORE + "..")
            .should()
            .dependOnClassesThat(THREADS_AND_PROCESSES));
    checkCore(
        "wait, wake or fork",
        access ->
            is(access, Object.class, "wait", "notify", "notifyAll")
                || access.getName().equals("parallelStream")
                || (access.getName().equals("parallel") && ownerIn(access, "java.util.stream")));
  }

  /** Each input carries its time. */
  @Test
  void theCoreHasNoClock() {
    checkCore(
        "read a clock or the system's settings",
        access ->
            (access.getName().equals("now") && ownerIn(access, "java.time"))
                || owner(access, Clock.class)
                || (owner(access, System.class) && !access.getName().equals("arraycopy")));
  }

  /** The caller injects a seeded random generator. */
  @Test
  void theCoreDrawsOnlyInjectedRandomNumbers() {
    checkCore(
        "draw from a source that is not injected",
        access ->
            is(access, Math.class, "random")
                || is(access, StrictMath.class, "random")
                || is(access, UUID.class, "randomUUID")
                || is(access, RandomGenerator.class, "getDefault", "of")
                || owner(access, RandomGeneratorFactory.class)
                || owner(access, SecureRandom.class)
                || unseeded(access, Random.class)
                || unseeded(access, SplittableRandom.class)
                || (is(access, Collections.class, "shuffle") && parameters(access) == 1));
  }

  /** Hash codes decide their iteration order; for {@code Set.of} it is a salt of each JVM. */
  @Test
  void theCoreHasNoCollectionOfUndefinedOrder() {
    List<Class<?>> unordered =
        List.of(
            HashMap.class,
            HashSet.class,
            Hashtable.class,
            IdentityHashMap.class,
            WeakHashMap.class);
    checkCore(
        "make a set or map without an order",
        access ->
            // Only creation counts: LinkedHashMap inherits methods such as remove from HashMap.
            unordered.stream()
                    .anyMatch(type -> is(access, type, "<init>", "newHashMap", "newHashSet"))
                || is(access, Set.class, "of", "copyOf")
                || is(access, Map.class, "of", "ofEntries", "copyOf")
                || is(access, Collectors.class, "toSet", "toUnmodifiableSet", "toUnmodifiableMap")
                || is(access, Collectors.class, "groupingByConcurrent", "toConcurrentMap")
                // With a supplier the caller chooses the map.
                || (is(access, Collectors.class, "toMap", "groupingBy") && !takesSupplier(access)));
  }

  @Test
  void theModelKnowsNothingOfOurs() {
    knowsOfOurs(CORE + ".model", List.of(CORE + ".model"));
  }

  @Test
  void theBoundaryKnowsOnlyTheModel() {
    knowsOfOurs(CORE + ".boundary", List.of(CORE + ".boundary", CORE + ".model"));
  }

  @Test
  void theRootOfTheCoreHoldsOnlyItsEntry() {
    check(
        classes()
            .that()
            .resideInAPackage(CORE)
            .should()
            .haveNameMatching(".*\\.(PeerCore(\\$.*)?|package-info)"));
  }

  /** Its classes are public only because they are in several packages. */
  @Test
  void onlyTheEntryOfTheCoreUsesItsWiring() {
    check(
        classes()
            .that()
            .resideInAPackage(CORE + ".wiring..")
            .should()
            .onlyHaveDependentClassesThat()
            .resideInAnyPackage(CORE, CORE + ".wiring.."));
  }

  /** Only the wiring connects the state machines. */
  @ParameterizedTest
  @FieldSource("MACHINES")
  void machinesDoNotKnowEachOther(String machine) {
    String itself = CORE + "." + machine;
    String other =
        switch (machine) {
          // What these two need only for peers without a log is kept apart, and knows neither.
          case "gossip", "reconcile" -> CORE + ".fallback";
          // A leaf reads its hub like a log.
          case "topics" -> CORE + ".history";
          default -> itself;
        };
    knowsOfOurs(itself, List.of(itself, other, CORE + ".boundary", CORE + ".model"));
  }

  /** The rules get their facts as values, so that table tests can cover them. */
  @Test
  void decisionsAboutOrderAndHolesUseNoSqlThreadOrFuture() {
    String rules = ROOT + ".topics.order";
    check(
        classes()
            .that()
            .resideInAPackage(rules)
            .should()
            .onlyDependOnClassesThat(
                resideInAnyPackage(rules, CORE + "..")
                    .or(resideInAnyPackage(LANGUAGE))
                    .or(belongToAnyOf(Delivery.class, EnvelopeHeader.class))
                    .and(not(THREADS_AND_PROCESSES))
                    .and(not(belongToAnyOf(System.class, Clock.class, InstantSource.class)))));
  }

  @Test
  void rulesForValuesUseNoSqlThreadOrClock() {
    check(
        classes()
            .that(belongToAnyOf(ValueRule.class))
            .should()
            .onlyDependOnClassesThat(
                resideInAnyPackage(LANGUAGE)
                    .or(resideInAnyPackage(CORE + ".model"))
                    .or(
                        belongToAnyOf(
                            ValueRule.class,
                            Table.class,
                            TableId.class,
                            TableMessage.class,
                            MessageMarks.class))
                    .or(describe("are arrays", JavaClass::isArray))
                    // Only for a constant.
                    .or(belongToAnyOf(TableJson.class))
                    .and(not(THREADS_AND_PROCESSES))
                    .and(not(belongToAnyOf(System.class, Clock.class, InstantSource.class)))));
  }

  @Test
  void theLoopKnowsOnlyTheCoreAndItsThread() {
    knowsOfOurs(BASE + ".loop", List.of(BASE + ".loop", BASE + ".worker", CORE));
  }

  @Test
  void theTrailKnowsOnlyTheCoreAndFacts() {
    knowsOfOurs(TELEMETRY + ".trail", List.of(TELEMETRY + ".trail", BASE + ".facts", CORE));
  }

  @Test
  void otlpKnowsOnlyTheCore() {
    knowsOfOurs(TELEMETRY + ".otlp", List.of(TELEMETRY + ".otlp", CORE));
  }

  /**
   * The clock of the core stands still while the machine sleeps. The exceptions show the dates of
   * certificates and invitations, and the end of a changed log level.
   */
  @Test
  void timesOfTheCoreLeaveTheNodeThroughItsClock() {
    check(
        noClasses()
            .that()
            .resideInAnyPackage(ROOT + ".api..", TELEMETRY + ".metrics..", TELEMETRY + ".tracing..")
            .and()
            .haveNameNotMatching(
                ".*\\.(Delivered|Network(Routes|StatusRoute|Json)|(Invitation|LogLevel)Json|SurroundingGauges)(\\$.*)?")
            .should()
            .accessTargetWhere(
                describe(
                    "convert a time themselves",
                    access -> is(access, Instant.class, "toEpochMilli", "getEpochSecond"))));
  }

  /** These libraries are on the class path of the compiler and the tests, but not the program's. */
  @Test
  void compileTimeLibrariesAreUsedOnlyAsAnnotations() {
    DescribedPredicate<JavaClass> absent = resideInAnyPackage("org.jspecify..", "io.soabase..");
    check(
        noClasses()
            .should()
            .accessClassesThat(absent)
            .orShould(
                ArchCondition.from(
                    describe(
                        "load a class that is absent at run time",
                        (JavaClass type) ->
                            type.getReferencedClassObjects().stream()
                                .anyMatch(literal -> absent.test(literal.getValue()))))));
  }

  @Test
  void theSimulatorKnowsOnlyTheCore() {
    knowsOfOurs(ROOT + ".sim", List.of(ROOT + ".sim", CORE));
  }

  /** Of our own packages, this one and those below it may use only the known ones. */
  private static void knowsOfOurs(String from, List<String> known) {
    String[] packages = known.stream().map(name -> name + "..").toArray(String[]::new);
    DescribedPredicate<JavaClass> unknown =
        describe(
            "are ours and not in " + known,
            type ->
                resideInAPackage(ROOT + "..").test(type)
                    && !resideInAnyPackage(packages).test(type));
    check(noClasses().that().resideInAPackage(from + "..").should().dependOnClassesThat(unknown));
  }

  private static void checkCore(String what, Predicate<JavaAccess<?>> forbidden) {
    check(
        noClasses()
            .that()
            .resideInAPackage(CORE + "..")
            .should()
            .accessTargetWhere(describe(what, forbidden)));
  }

  private static void check(ArchRule rule) {
    rule.check(ALL);
  }

  private static boolean is(JavaAccess<?> access, Class<?> owner, String... names) {
    return owner(access, owner) && List.of(names).contains(access.getName());
  }

  private static boolean owner(JavaAccess<?> access, Class<?> owner) {
    return access.getTargetOwner().isEquivalentTo(owner);
  }

  private static boolean ownerIn(JavaAccess<?> access, String name) {
    return access.getTargetOwner().getPackageName().startsWith(name);
  }

  private static boolean unseeded(JavaAccess<?> access, Class<?> type) {
    return is(access, type, "<init>") && parameters(access) == 0;
  }

  private static int parameters(JavaAccess<?> access) {
    return parameterTypes(access).size();
  }

  private static boolean takesSupplier(JavaAccess<?> access) {
    return parameterTypes(access).stream().anyMatch(type -> type.isEquivalentTo(Supplier.class));
  }

  private static List<JavaClass> parameterTypes(JavaAccess<?> access) {
    return access.getTarget() instanceof AccessTarget.CodeUnitAccessTarget target
        ? target.getRawParameterTypes()
        : List.of();
  }
}
