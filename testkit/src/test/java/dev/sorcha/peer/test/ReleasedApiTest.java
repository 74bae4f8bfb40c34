package dev.sorcha.peer.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.node.PeerNode;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.MethodModel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares the public Java types with those of the releases, using japicmp. A record that gains a
 * component must keep its earlier constructor.
 */
@Tag("system")
final class ReleasedApiTest {

  @Test
  void typesOf38fcef5AreKept() throws Exception {
    ReleasedApi api = new ReleasedApi("38fcef5");

    assertThat(api.typeNames())
        .contains(
            "client.PeerClient",
            "node.embed.EmbeddedNode",
            "test.TestNetwork",
            "node.config.NodeSettings",
            "core.boundary.Report$Accepted");
    assertThat(api.breaksIn(ReleasedApi.currentClassPath())).isEmpty();
  }

  @Test
  void typesOf1f40920AreKept() throws Exception {
    ReleasedApi api = new ReleasedApi("1f40920");

    assertThat(api.typeNames())
        .contains(
            "client.PeerClient",
            "node.embed.EmbeddedNode",
            "test.TestNetwork",
            "node.config.JoinSettings");
    assertThat(api.breaksIn(ReleasedApi.currentClassPath())).isEmpty();
  }

  @Test
  void typesOf6948564AreKept() throws Exception {
    ReleasedApi api = new ReleasedApi("6948564");

    assertThat(api.typeNames())
        .contains("client.Topic", "client.Message$Origin", "node.PeerNode", "test.TestNetwork");
    assertThat(api.breaksIn(ReleasedApi.currentClassPath())).isEmpty();
  }

  @Test
  @Tag("long")
  void typesOfC70feceAreKept() throws Exception {
    assertThat(new ReleasedApi("c70fece").breaksIn(ReleasedApi.currentClassPath())).isEmpty();
  }

  @Test
  void typesOfC589218AreKept() throws Exception {
    assertThat(new ReleasedApi("c589218").breaksIn(ReleasedApi.currentClassPath())).isEmpty();
  }

  /**
   * The settings and reports behind {@code PeerNode} must be able to grow with the node. The newest
   * release is enough, because it passed this test against the one before it.
   */
  @Test
  void typesOfApplicationsKeepTheirShapesAndTheChangelogNamesOtherChanges() throws Exception {
    List<String> reshaped = new ReleasedApi("c589218").reshapedIn(ReleasedApi.currentClassPath());
    String laterVersions = Files.readString(Path.of("../CHANGELOG.md")).split("\n## 0.4.0\n", 2)[0];

    assertThat(reshaped).noneMatch(name -> name.matches("(client|node\\.embed|test)\\..*"));
    assertThat(reshaped)
        .map(name -> name.substring(name.lastIndexOf('.') + 1).replace('$', '.'))
        .filteredOn(name -> !laterVersions.contains("`" + name + "`"))
        .as("types with another shape that the upgrade notes must name")
        .isEmpty();
  }

  @Test
  void newComponentsAndCasesAreReported() throws Exception {
    assertThat(new ReleasedApi("6948564").reshapedIn(ReleasedApi.currentClassPath()))
        .contains("client.Message", "core.boundary.Report")
        .doesNotContain("client.Message$Origin");
  }

  /** The releases contradict each other in the listed members, and the newer one stands. */
  @Test
  void typesOf0fdb649AreKept() throws Exception {
    assertThat(new ReleasedApi("0fdb649").breaksIn(ReleasedApi.currentClassPath()))
        .map(line -> line.replaceFirst("\\(String, Path.*\\)", "(...)"))
        .containsExactlyInAnyOrder(
            // The parameter of "with" is a consumer of the generated builder.
            "core.membership.MembershipConfig$Changes CLASS_REMOVED",
            // The elements of "origins" are node.facts.Setting.
            "node.config.Setting CLASS_REMOVED",
            "node.config.NodeSettings(...) METHOD_PARAMETER_GENERICS_CHANGED",
            "node.config.NodeSettings.origins METHOD_RETURN_TYPE_GENERICS_CHANGED",
            "node.config.NodeSettings$Changes.origins FIELD_GENERICS_CHANGED");
  }

  @Test
  void removedMethodIsReported(@TempDir Path classes) throws Exception {
    Path file = classes.resolve(PeerNode.class.getName().replace('.', '/') + ".class");
    Files.createDirectories(file.getParent());
    try (InputStream original =
        Objects.requireNonNull(PeerNode.class.getResourceAsStream("PeerNode.class"))) {
      ClassTransform removal =
          ClassTransform.dropping(part ->
              part instanceof MethodModel method && method.methodName().equalsString("name"));
      Files.write(
          file,
          ClassFile.of().transformClass(ClassFile.of().parse(original.readAllBytes()), removal));
    }
    List<String> classPath = new ArrayList<>(ReleasedApi.currentClassPath());
    classPath.addFirst(classes.toString());

    assertThat(new ReleasedApi("38fcef5").breaksIn(classPath))
        .contains("node.PeerNode.name() METHOD_REMOVED");
  }
}
