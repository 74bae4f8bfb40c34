package dev.sorcha.peer.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.client.Peer;
import dev.sorcha.peer.client.PeerClient;
import dev.sorcha.peer.client.Receipt;
import dev.sorcha.peer.client.SubscriberStatus;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.seeds.Seeds;
import dev.sorcha.peer.support.Checkout;
import dev.sorcha.peer.support.Command;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs a node and the two programs of {@code examples/verdicts} as processes, and kills them. */
@Tag("system")
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("random")
final class VerdictsExampleIT {

  private static final String NODE = "node";
  private static final String VALIDATOR = "Validator";
  private static final String REGISTER = "Register";
  private static final List<String> ACCOUNTS = List.of("alice", "bob", "carol", "dave");

  @TempDir Path root;
  private final Random random = new Random(Seeds.next(1));
  private final List<NodeProcess> nodes = new ArrayList<>();
  private final Map<String, Process> programs = new HashMap<>();
  private final List<CompletableFuture<Receipt>> receipts = new ArrayList<>();

  // What the register must contain in the end: amounts by hash, and balances by account.
  private final Map<String, Long> transfers = new HashMap<>();
  private final Map<String, Long> balances = new HashMap<>();

  @AfterEach
  void killAll() throws InterruptedException {
    for (Process program : programs.values()) {
      program.destroyForcibly().waitFor();
    }
    for (NodeProcess node : nodes) {
      node.kill();
    }
  }

  @Test
  void registerStoresEachValidTransferOnceAlthoughEveryProcessIsKilled() throws Exception {
    compile();
    start(NODE);
    start(REGISTER);
    try (Peer peer = PeerClient.builder().dataFolder(root.resolve("data")).build()) {
      submit(peer, 10);
      awaitReceipts();
      awaitThat(() -> subscribers(peer).anyMatch(SubscriberStatus::streaming));
      await("an empty register while there is no validator")
          .during(Duration.ofSeconds(1))
          .until(() -> storedTransfers().isEmpty());
      start(VALIDATOR);

      List<String> victims =
          new ArrayList<>(List.of(NODE, NODE, VALIDATOR, VALIDATOR, REGISTER, REGISTER));
      Collections.shuffle(victims, random);
      for (String victim : victims) {
        // The kill comes at a random point of a burst, while further submissions are on their way.
        int before = transfers.size();
        submit(peer, 20);
        int progress = before + 1 + random.nextInt(transfers.size() - before);
        awaitThat(() -> storedTransfers().size() >= progress);
        submit(peer, 10);
        kill(victim);
        start(victim);
      }
      awaitReceipts();
      assertRegisterIsComplete(peer);

      // Whether a kill repeats a stored transfer depends on timing, so this repeats all of them.
      kill(REGISTER);
      peer.removeSubscriber("register").toCompletableFuture().join();
      start(REGISTER);
      assertRegisterIsComplete(peer);
    }
  }

  /** Submits transfers without waiting. About one in four is invalid. */
  private void submit(Peer peer, int count) {
    for (int i = 0; i < count; i++) {
      String payer = ACCOUNTS.get(random.nextInt(ACCOUNTS.size()));
      String payee = ACCOUNTS.get(random.nextInt(ACCOUNTS.size()));
      long amount = random.nextInt(1_000) - 50L;
      byte[] bytes = "%d %s %s %d".formatted(receipts.size(), payer, payee, amount).getBytes(UTF_8);
      receipts.add(peer.submit(bytes).toCompletableFuture());
      if (amount > 0 && !payer.equals(payee)) {
        transfers.put(Transaction.of(bytes).id().hex(), amount);
        balances.merge(payer, -amount, Long::sum);
        balances.merge(payee, amount, Long::sum);
      }
    }
  }

  private void awaitReceipts() {
    receipts.forEach(CompletableFuture::join);
  }

  private void assertRegisterIsComplete(Peer peer) throws Exception {
    long last = receipts.stream().mapToLong(each -> each.join().sequence()).max().orElseThrow();
    awaitThat(() -> subscribers(peer).filter(each -> each.acknowledged() == last).count() == 2);
    assertThat(transfers).hasSizeBetween(receipts.size() / 2, receipts.size() - 10);
    assertThat(storedTransfers()).isEqualTo(transfers);
    assertThat(query("SELECT account, balance FROM balances")).isEqualTo(balances);
  }

  private static Stream<SubscriberStatus> subscribers(Peer peer) {
    return peer.subscribers().toCompletableFuture().join().stream();
  }

  private Map<String, Long> storedTransfers() throws SQLException {
    return query("SELECT hash, amount FROM transfers");
  }

  private Map<String, Long> query(String sql) throws SQLException {
    Map<String, Long> result = new HashMap<>();
    try (Connection database =
            DriverManager.getConnection("jdbc:sqlite:" + root.resolve("register.db"));
        Statement statement = database.createStatement();
        ResultSet rows = statement.executeQuery(sql)) {
      while (rows.next()) {
        assertThat(result.put(rows.getString(1), rows.getLong(2))).as("a second row").isNull();
      }
    }
    return result;
  }

  private void awaitThat(Callable<Boolean> condition) throws IOException {
    try {
      await().atMost(Duration.ofMinutes(1)).pollInterval(Duration.ofMillis(10)).until(condition);
    } catch (ConditionTimeoutException timeout) {
      throw new AssertionError(Files.readString(root.resolve("programs.log")), timeout);
    }
  }

  private void compile() throws Exception {
    List<String> arguments =
        new ArrayList<>(List.of("--release", "17", "-d", root.toString(), "-cp", libraries()));
    try (Stream<Path> sources = Files.list(Checkout.file("examples/verdicts/src/main/java"))) {
      sources.forEach(source -> arguments.add(source.toString()));
    }
    ToolProvider javac = ToolProvider.findFirst("javac").orElseThrow();
    assertThat(javac.run(System.out, System.err, arguments.toArray(String[]::new))).isZero();
  }

  /** Returns the two dependencies that the example's POM declares. */
  private static String libraries() throws Exception {
    Path sqlite =
        Path.of(org.sqlite.JDBC.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    return Checkout.file("client/target/shaded/sorcha-peer-client.jar")
        + File.pathSeparator
        + sqlite;
  }

  private void start(String name) throws Exception {
    if (name.equals(NODE)) {
      NodeProcess node = NodeProcess.run(Command.NO_ADDRESS_LOOKUP, root.resolve("data"));
      nodes.add(node);
      assertThat(node.isReady()).as(node.output()).isTrue();
      return;
    }
    // A killed process leaves its copy of SQLite's native library behind.
    Command program =
        Command.smallJvm("-Djava.io.tmpdir=" + root)
            .arguments("-cp", root + File.pathSeparator + libraries(), name, "data")
            .in(root);
    programs.put(name, program.start(Redirect.appendTo(root.resolve("programs.log").toFile())));
  }

  private void kill(String name) throws InterruptedException {
    if (name.equals(NODE)) {
      nodes.getLast().kill();
    } else {
      Process program = requireNonNull(programs.get(name));
      assertThat(program.isAlive()).as("%s runs until it is killed", name).isTrue();
      program.destroyForcibly().waitFor();
    }
  }
}
