package dev.sorcha.peer.node.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sorcha.peer.node.PythonPackage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Commands, routes, JSON members, gRPC names, keys, metrics and events of the releases stay, and so
 * do the settings of sinks and the Python package's names.
 */
final class ReleasedNamesTest {

  @TempDir Path folder;

  @BeforeEach
  void recordTwoVersions() throws IOException {
    Files.writeString(Files.createDirectory(folder.resolve("1.0")).resolve("list"), "key A\n");
    Files.writeString(Files.createDirectory(folder.resolve("2.0")).resolve("list"), "key B\n");
  }

  @Test
  void everyReleasedNameIsOfferedAndEveryOfferedNameIsRecorded() throws Exception {
    PromisedLines.named("names.txt").assertMatches(OfferedNames.all());
  }

  @Test
  @Tag("system")
  void settingsOfTheSinksAndTheBridgeAreKeptAndRecorded() throws Exception {
    PromisedLines.named("sinks.txt").assertMatches(SinkSettingNames.all());
  }

  @Test
  @Tag("system")
  void namesAndSignaturesOfThePythonPackageAreKeptAndRecorded() throws Exception {
    PromisedLines.named("python.txt").assertMatches(PythonPackage.publicNames());
  }

  @Test
  void unrecordedNameFails() {
    assertThatThrownBy(() -> checking("2.0").assertMatches(List.of("key A", "key B", "key C")))
        .hasMessageEndingWith("lacks these new lines:\nkey C");
  }

  @Test
  void unreleasedNameCanBeReplacedByAnUpdate() throws Exception {
    assertThatThrownBy(() -> checking("2.0").assertMatches(List.of("key A")))
        .hasMessageEndingWith("obsolete lines:\nkey B");

    updating("2.0").assertMatches(List.of("key A", "key C"));

    assertThat(folder.resolve("2.0/list")).hasContent("key C\n");
  }

  @Test
  void raisingTheVersionMakesItsNamesPermanent() {
    assertThatThrownBy(() -> updating("3.0").assertMatches(List.of("key A", "key C")))
        .hasMessageEndingWith("these are gone:\nkey B");
  }

  @Test
  void updateKeepsUnstableLinesButAddsNone() throws Exception {
    updating("2.0").assertMatches(List.of("key A", "key B", "key C"), _ -> false);

    assertThat(folder.resolve("2.0/list")).hasContent("key B\n");
  }

  private PromisedLines checking(String version) {
    return new PromisedLines(folder, "list", version, false);
  }

  private PromisedLines updating(String version) {
    return new PromisedLines(folder, "list", version, true);
  }
}
