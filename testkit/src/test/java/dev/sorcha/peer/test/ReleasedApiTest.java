package dev.sorcha.peer.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.client.Topic;
import dev.sorcha.peer.support.UpgradeNotes;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.MethodModel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the documented Java types with those of the last release, using japicmp. */
@Tag("system")
final class ReleasedApiTest {

  @Test
  void nothingBreaksWithoutAnUpgradeStep() throws Exception {
    UpgradeNotes notes = UpgradeNotes.current();

    assertThat(new ReleasedApi().breaksIn(ReleasedApi.currentClassPath()))
        .filteredOn(change -> !change.isMentionedIn(notes))
        .as(UpgradeNotes.REMEDY)
        .isEmpty();
  }

  @Test
  void onlyTheDocumentedTypesAreCompared() throws Exception {
    assertThat(new ReleasedApi().typeNames())
        .contains(
            "client.FailurePolicy",
            "client.Message$Origin",
            "client.OutgoingMessage",
            "client.PeerException$QueueFull",
            "client.ValueTable",
            "node.embed.EmbeddedNode$Builder",
            "test.TestNode")
        .doesNotContain("client.NodeCalls", "node.PeerNode", "node.config.NodeSettings");
  }

  @Test
  void removedMethodFailsUntilTheUpgradeNotesHaveIt(@TempDir Path classes) throws Exception {
    Path file = classes.resolve(Topic.class.getName().replace('.', '/') + ".class");
    Files.createDirectories(file.getParent());
    try (InputStream original =
        Objects.requireNonNull(Topic.class.getResourceAsStream("Topic.class"))) {
      ClassTransform removal =
          ClassTransform.dropping(part ->
              part instanceof MethodModel method && method.methodName().equalsString("flush"));
      Files.write(
          file,
          ClassFile.of().transformClass(ClassFile.of().parse(original.readAllBytes()), removal));
    }
    List<String> classPath = new ArrayList<>(ReleasedApi.currentClassPath());
    classPath.addFirst(classes.toString());

    assertThat(new ReleasedApi().breaksIn(classPath))
        .filteredOn(change -> change.toString().equals("`Topic.flush` METHOD_REMOVED"))
        .singleElement()
        .matches(change -> !change.isMentionedIn(new UpgradeNotes(Set.of("Topic"))))
        .matches(change -> change.isMentionedIn(new UpgradeNotes(Set.of("Topic.flush"))));
  }
}
