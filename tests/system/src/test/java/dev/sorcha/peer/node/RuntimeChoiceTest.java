package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.net.network.Invitation;
import dev.sorcha.peer.support.Checkout;
import dev.sorcha.peer.support.Command;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the launcher recognises a leaf, with the certificates in stored data folders. */
@Tag("system")
final class RuntimeChoiceTest {

  @TempDir private static Path home = Path.of("");

  @BeforeAll
  static void createFolders() throws Exception {
    copyCertificate("leaf", "peer-data");
    copyCertificate("leaf", "my leaf");
    Path edited = home.resolve("my leaf/network/member.crt");
    Files.writeString(edited, Files.readString(edited).replace("\n", "\r\n"));
    copyCertificate("killed", "hub");
    Files.writeString(home.resolve("plain.yaml"), "# data-dir: hub\nmetered: true\n");
    Files.writeString(home.resolve("hub.json"), "{\"DataDir\": \"hub\"}");
  }

  private static void copyCertificate(String archive, String folder) throws Exception {
    Path file = Checkout.file("tests/data/c589218/" + archive + ".tar.gz");
    Files.writeString(
        Files.createDirectories(home.resolve(folder + "/network")).resolve("member.crt"),
        Command.of("tar", "-xzOf", file, "--wildcards", "*network/member.crt").output());
  }

  @ParameterizedTest
  @CsvSource({
    "run, leaf",
    "run --data-dir \"my leaf\", leaf",
    "run --data-dir=hub, full",
    "run --data-dir new, full",
    "SORCHA_PEER_DATA_DIR=hub run, full",
    "SORCHA_PEER_DATA_DIR=peer-data PeerService__DataDir=hub run, full",
    "PEERSERVICE__DATADIR=hub run, full",
    "run --config plain.yaml, leaf",
    "run --config hub.json, full",
    "run --config hub.json --data-dir peer-data, leaf",
    "SORCHA_PEER_RUNTIME=full run, full",
    "SORCHA_PEER_RUNTIME=leaf run --data-dir hub, leaf"
  })
  void runtimeFollowsTheCertificateUnlessItIsSet(String command, String runtime) throws Exception {
    assertThat(launch(command).output()).contains("-Dsorcha.runtime=" + runtime);
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "7", "f"})
  void invitationDecidesUntilThereIsACertificate(String digit) throws Exception {
    assertThat(launch("run --data-dir new --join " + invitation(digit, true)).output())
        .contains("@jvm/leaf");
    assertThat(launch("run --data-dir new --join " + invitation(digit, false)).output())
        .doesNotContain("@jvm/leaf");
    assertThat(launch("run --data-dir hub --join " + invitation(digit, true)).output())
        .doesNotContain("@jvm/leaf");
  }

  @ParameterizedTest
  @CsvSource({
    "SORCHA_PEER_OPTS=-Xmx1g, true",
    "SORCHA_PEER_OPTS=-Xms8m, false",
    "SORCHA_PEER_OPTS=-XX:-UseSerialGC, false",
    "SORCHA_PEER_OPTS=-XX:G1PeriodicGCInterval=60000, false",
    "SORCHA_PEER_OPTS=-XX:NewRatio=2, false",
    "JAVA_TOOL_OPTIONS=-Xmn64m, false"
  })
  void leafGetsItsCollectorUnlessTheUserTunesOne(String options, boolean getsIt) throws Exception {
    String command = launch(options + " run").output();

    assertThat(command).contains("@jvm/leaf ");
    assertThat(command.contains("@jvm/leaf-heap")).isEqualTo(getsIt);
  }

  @Test
  void configurationInAPipeIsLeftForTheNode() throws Exception {
    assertThat(launch("echo unread | { (run --config /dev/stdin); cat; }").output())
        .contains("unread");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--join acme:secret", "--join=acme:secret"})
  void invitationMovesFromTheArgumentsToTheEnvironment(String option) throws Exception {
    Path java =
        Files.writeString(
            home.resolve("java"), "#!/bin/sh\nprintf '<%s>' \"$@\" \"$SORCHA_PEER_JOIN\"\n");
    Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwx------"));

    assertThat(launch("launch ./java jvm none run --name 'a b' " + option + " --port 0").output())
        .endsWith(".Main><run><--name><a b><--port><0><acme:secret>");
  }

  @Test
  void unknownRuntimeIsRefused() throws Exception {
    Command.Ended ended = launch("SORCHA_PEER_RUNTIME=small run").run();

    assertThat(ended.exitCode()).isEqualTo(78);
    assertThat(ended.output()).contains("small (expected: leaf or full)");
  }

  private static String invitation(String digit, boolean isForLeaf) {
    List<PeerAddress> addresses = List.of(PeerAddress.parse("127.0.0.1:5001"));
    return new Invitation(
            "acme", new PeerId(digit.repeat(64)), digit.repeat(32), addresses, isForLeaf)
        .text();
  }

  private static Command launch(String command) {
    String script = ". \"$0\"; run() { launch echo jvm none run \"$@\"; }; " + command;
    return Command.of("sh", "-euc", script, Checkout.file("package/launch.sh"))
        .in(home)
        .without(".*_OPTIONS|SORCHA_PEER_.*|PeerService__.*");
  }
}
