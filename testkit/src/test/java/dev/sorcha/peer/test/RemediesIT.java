package dev.sorcha.peer.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.sorcha.peer.core.health.FindingCode;
import dev.sorcha.peer.core.model.BootstrapNode;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.support.TcpRelay;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Carries out what messages recommend, with the files that they name. */
@Tag("system")
final class RemediesIT {

  private static final Pattern IDENTITY_FILE = Pattern.compile("node\\.(key|crt)\\b");

  /** Further nodes know the first one. */
  @RegisterExtension
  final TestNetwork network =
      TestNetwork.of(1)
          .withApi()
          .with((_, changes) -> changes.bootstrap = changes.bootstrap.stream().limit(1).toList());

  private TestNode alder() {
    return network.node(0);
  }

  @Test
  void nodeWithACopiedIdentityGetsItsOwn() throws Exception {
    TestNode birch = network.join();
    Path twin = Files.createDirectory(birch.dataFolder().resolveSibling("cedar"));
    for (String file : List.of("node.key", "node.crt")) {
      Files.copy(birch.dataFolder().resolve(file), twin.resolve(file));
    }
    TestNode copy = network.join();
    assertThat(copy.id()).isEqualTo(birch.id());
    String before = copy.submit(bytes("before"));

    copy.peer().close();
    for (String file : identityFiles(FindingCode.IDENTITY_SHARED.remedy())) {
      Files.delete(twin.resolve(file));
    }
    network.restart(copy.number());

    assertThat(copy.id()).isNotEqualTo(birch.id());
    network.awaitLinked();
    for (String hash :
        List.of(before, copy.submit(bytes("from the twin")), birch.submit(bytes("from birch")))) {
      network.awaitEverywhere(hash);
    }
  }

  @Test
  void nodeWithADamagedKeyKeepsItsIdentity() throws Exception {
    String id = alder().id();
    Path folder = alder().dataFolder();
    Path backup = folder.resolveSibling("backup");
    assertThat(CommandRun.of(alder(), "backup", backup.toString()).exitCode()).isZero();
    String later = alder().submit(bytes("after the backup"));
    alder().peer().close();
    Files.writeString(folder.resolve("node.key"), "damaged");

    Throwable refused = catchThrowable(() -> network.restart(0));
    List<String> files = identityFiles(remedy(String.valueOf(refused.getCause())));
    assertThat(files).containsExactly("node.key");
    for (String file : files) {
      Files.copy(backup.resolve(file), folder.resolve(file), StandardCopyOption.REPLACE_EXISTING);
    }
    network.restart(0);

    assertThat(alder().id()).isEqualTo(id);
    assertThat(alder().find(later)).isPresent();
  }

  @Test
  void peerBehindAFirewallIsReachedWhenTlsMayPass() throws Exception {
    try (Firewall firewall = new Firewall(alder().peer().peerAddress())) {
      TestNode birch =
          network
              .with((_, changes) -> {
                changes.bootstrap =
                    List.of(new BootstrapNode(firewall.address(), Optional.empty()));
                changes.membership =
                    changes.membership.withBootstrapRetryFirst(Duration.ofMinutes(5));
              })
              .join();
      assertThat(firewall.refused.await(60, TimeUnit.SECONDS)).isTrue();

      firewall.passes = true;
      String remedy = FindingCode.TLS_FAILING.remedy();
      String command = remedy.replaceFirst(".*'sorcha-peer ([^']+)'.*", "$1");
      assertThat(CommandRun.of(birch, command.split(" ")).exitCode()).isZero();

      network.awaitLinked();
    }
  }

  @Test
  void everySuggestedCommandRuns(@TempDir Path files) throws Exception {
    Set<String> commands = SuggestedCommands.read().whole();
    assertThat(commands).hasSizeGreaterThan(40).containsAll(SuggestionStage.IN_ORDER);
    SoftAssertions all = new SoftAssertions();

    try (SuggestionStage stage = new SuggestionStage(files)) {
      for (String command : SuggestionStage.sorted(commands)) {
        CommandRun run = stage.run(command);
        String answer = SuggestionStage.OTHER_ANSWERS.get(command);
        if (answer == null) {
          all.assertThat(run.exitCode()).as("%s: %s%s", command, run.out(), run.err()).isZero();
        } else {
          all.assertThat(run.out() + run.err()).as(command).contains(answer);
        }
      }
    }

    all.assertAll();
  }

  /** The pages fill in the arguments of these commands, which their own tests check. */
  @Test
  void everyComposedCommandHasItsOptions() throws Exception {
    Set<String> commands = SuggestedCommands.read().composed();

    assertThat(commands)
        .hasSizeGreaterThan(15)
        .allSatisfy(command -> {
          String name = command.replaceFirst(" --.*", "");
          String help = CommandRun.of(List.of((name + " --help").split(" "))).out();
          assertThat(help).as(command).contains("sorcha-peer " + name);
          assertThat(SuggestedCommands.options(help))
              .containsAll(SuggestedCommands.options(command));
        });
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /** Returns the remedy in the last parentheses of a message. */
  private static String remedy(String message) {
    return message.substring(message.lastIndexOf('('));
  }

  private static List<String> identityFiles(String remedy) {
    return IDENTITY_FILE.matcher(remedy).results().map(MatchResult::group).toList();
  }

  /** A device on the route that ends TLS handshakes with an alert until it lets them pass. */
  private static final class Firewall extends TcpRelay {

    /** Alert "handshake failure" (RFC 8446, 6). */
    private static final byte[] ALERT = {21, 3, 3, 0, 2, 2, 40};

    private final PeerAddress target;
    private final CountDownLatch refused = new CountDownLatch(1);
    private volatile boolean passes;

    Firewall(PeerAddress target) throws IOException {
      this.target = target;
      start();
    }

    PeerAddress address() {
      return new PeerAddress("127.0.0.1", port());
    }

    @Override
    protected void connect(Socket near, Socket far) throws IOException {
      if (!passes) {
        near.getInputStream().read(new byte[16_384]);
        near.getOutputStream().write(ALERT);
        near.shutdownOutput();
        near.getInputStream().readAllBytes();
        refused.countDown();
        throw new IOException("the handshake is refused");
      }
      far.connect(new InetSocketAddress(target.host(), target.port()));
    }
  }
}
