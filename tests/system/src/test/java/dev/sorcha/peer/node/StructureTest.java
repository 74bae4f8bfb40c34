package dev.sorcha.peer.node;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toCollection;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import dev.sorcha.peer.support.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPath;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Keeps the code easy to find one's way in: small modules, few knots and unambiguous names. */
@Tag("lint")
final class StructureTest {

  private static final int MAX_CLASSES_IN_A_CYCLE = 5;

  /** About 40, so that a reader can take in a package at once. */
  private static final int MAX_CLASSES_IN_A_PACKAGE = 42;

  /** The client's names are documented, the boundary is one vocabulary, and gossip one machine. */
  private static final List<String> LARGE_PACKAGES =
      List.of("peer/client", "core/boundary", "core/gossip");

  private static final Pattern SEEDED = Pattern.compile("\\bSeeds\\.\\w+\\(|\\.forRandomSeeds\\(");

  @ParameterizedTest
  @ValueSource(strings = {"adapters/store", "adapters/api"})
  void noCycleSpansMoreThanAFewClasses(String module) {
    Map<String, Set<String>> uses = new TreeMap<>();
    for (JavaClass type :
        new ClassFileImporter().importPath(Checkout.file(module + "/target/classes"))) {
      Set<String> used = uses.computeIfAbsent(topLevelName(type), _ -> new TreeSet<>());
      type.getDirectDependenciesFromSelf()
          .forEach(dependency -> used.add(topLevelName(dependency.getTargetClass())));
    }

    assertThat(uses).hasSizeGreaterThan(50);
    assertThat(cycles(uses)).filteredOn(cycle -> cycle.size() > MAX_CLASSES_IN_A_CYCLE).isEmpty();
  }

  @Test
  void noPackageHasTooManyClasses() throws IOException {
    Map<Path, Long> classes =
        mainSources().stream()
            .filter(file -> !file.endsWith("package-info.java"))
            .map(file -> file.resolveSibling(""))
            .filter(folder -> LARGE_PACKAGES.stream().noneMatch(folder::endsWith))
            .collect(groupingBy(folder -> folder, counting()));

    assertThat(classes.entrySet())
        .isNotEmpty()
        .filteredOn(it -> it.getValue() > MAX_CLASSES_IN_A_PACKAGE)
        .isEmpty();
  }

  @Test
  void cycleHasOnlyTheClassesThatReachEachOther() {
    Map<String, Set<String>> uses =
        Map.of("a", Set.of("b"), "b", Set.of("c"), "c", Set.of("a", "d"), "e", Set.of("a"));

    assertThat(cycles(uses)).containsExactly(Set.of("a", "b", "c"));
  }

  /** An import thus shows its module. */
  @Test
  void packagesBeginWithTheNameOfTheirModule() throws IOException {
    assertThat(mainSources())
        .filteredOn(file -> !moduleOf(file).equals("testkit"))
        .isNotEmpty()
        .allMatch(
            file -> name(file).contains("/peer/" + Path.of(moduleOf(file)).getFileName() + "/"));
  }

  @Test
  void noTwoClassesOfAModuleShareAName() throws IOException {
    Map<String, List<Path>> byName =
        mainSources().stream()
            .filter(file -> !file.endsWith("package-info.java"))
            .collect(groupingBy(file -> moduleOf(file) + " " + file.getFileName()));

    assertThat(byName.values()).isNotEmpty().filteredOn(files -> files.size() > 1).isEmpty();
  }

  @Test
  void noModuleHasMoreThanAThirdOfTheCode() throws IOException {
    Map<String, Integer> lines = new TreeMap<>();
    for (Path file : mainSources()) {
      lines.merge(moduleOf(file), Files.readAllLines(file).size(), Integer::sum);
    }
    int total = lines.values().stream().mapToInt(Integer::intValue).sum();

    assertThat(lines)
        .allSatisfy((module, count) -> assertThat(count).as(module).isLessThan(total / 3));
  }

  @Test
  void everyPackageSaysWhatItIsFor() throws IOException {
    assertThat(mainSources().stream().map(Path::getParent).distinct())
        .filteredOn(folder -> !Files.exists(folder.resolve("package-info.java")))
        .isEmpty();
  }

  @Test
  void longTierReachesEveryTestThatAsksForSeeds() throws IOException {
    List<Path> seeded = new ArrayList<>();
    for (Path file : Checkout.files(name -> name.matches(".*(Test|IT)\\.java"))) {
      if (SEEDED.matcher(Files.readString(file)).find()) {
        seeded.add(file);
      }
    }

    assertThat(seeded)
        .isNotEmpty()
        .allSatisfy(
            file -> assertThat(file).content().containsPattern("@Tag\\(\"(random|long)\"\\)"));
  }

  /** The launcher compiles no tests, so in a fresh clone it cannot resolve a jar of fixtures. */
  @Test
  void productModulesDependOnFixturesOnlyInAProfile() throws Exception {
    XPath xpath = XPathFactory.newInstance().newXPath();
    List<Path> poms =
        mainSources().stream()
            .map(it -> Checkout.file(moduleOf(it) + "/pom.xml"))
            .distinct()
            .toList();

    assertThat(poms).hasSizeGreaterThan(5);
    for (Path pom : poms) {
      String fixtures =
          xpath.evaluate(
              "/project/dependencies/dependency[type='test-jar']/artifactId",
              DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(pom.toFile()));
      assertThat(fixtures).as(name(pom)).isEmpty();
    }
  }

  private static List<Path> mainSources() throws IOException {
    return Checkout.files(name -> name.endsWith(".java")).stream()
        .filter(file -> name(file).contains("/src/main/java/dev/sorcha/peer/"))
        .filter(file -> !name(file).startsWith("tests/"))
        .toList();
  }

  private static String moduleOf(Path file) {
    return name(file).substring(0, name(file).indexOf("/src/"));
  }

  private static String name(Path file) {
    return Checkout.root().relativize(file).toString();
  }

  private static String topLevelName(JavaClass type) {
    return type.getBaseComponentType().getName().replaceFirst("\\$.*", "");
  }

  /** Returns each largest set of two or more classes that all depend on each other. */
  private static List<Set<String>> cycles(Map<String, Set<String>> uses) {
    Map<String, Set<String>> reach = new HashMap<>();
    uses.keySet().forEach(type -> reach.put(type, reachableFrom(type, uses)));
    return reach.entrySet().stream()
        .<Set<String>>map(type ->
            type.getValue().stream()
                .filter(other -> reach.getOrDefault(other, Set.of()).contains(type.getKey()))
                .collect(toCollection(TreeSet::new)))
        .filter(cycle -> cycle.size() > 1)
        .distinct()
        .toList();
  }

  private static Set<String> reachableFrom(String start, Map<String, Set<String>> uses) {
    Set<String> found = new TreeSet<>();
    Deque<String> open = new ArrayDeque<>(List.of(start));
    while (!open.isEmpty()) {
      uses.getOrDefault(open.remove(), Set.of()).stream().filter(found::add).forEach(open::add);
    }
    return found;
  }
}
