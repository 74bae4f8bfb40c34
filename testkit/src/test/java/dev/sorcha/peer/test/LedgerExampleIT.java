package dev.sorcha.peer.test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.client.Peer;
import dev.sorcha.peer.support.Checkout;
import dev.sorcha.peer.support.Command;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyFactory;
import java.security.MessageDigest;
import java.security.Signature;
import java.security.spec.PKCS8EncodedKeySpec;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs {@code examples/ledger} as processes on three nodes. The bank orders, and each account opens
 * with 100. The test signs messages with its own code, so that it can also play a dishonest member.
 */
@Tag("system")
@Timeout(value = 5, unit = TimeUnit.MINUTES)
final class LedgerExampleIT {

  private static final List<String> NAMES = List.of("bank", "mill", "shop");
  private static final int BANK = 0;
  private static final int MILL = 1;
  private static final int SHOP = 2;
  private static final String TRANSFERS = "ledger.transfers";
  private static final String ENTRIES = "ledger.entries";
  private static final HexFormat HEX = HexFormat.of();

  @TempDir static Path classes;
  @TempDir Path root;
  @RegisterExtension final TestNetwork network = TestNetwork.of(3).withApi();

  private final List<Program> programs = new ArrayList<>();
  private String genesis = "";

  private record Invalid(String transfer, String reason) {}

  private record Program(Process process, Path log) {

    List<String> awaitOutput(String text) throws IOException {
      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() -> assertThat(Files.readString(log)).contains(text));
      return Files.readAllLines(log);
    }

    String awaitExit(int code) throws Exception {
      assertThat(process.waitFor(1, TimeUnit.MINUTES)).as(Files.readString(log)).isTrue();
      assertThat(process.exitValue()).as(Files.readString(log)).isEqualTo(code);
      return Files.readString(log);
    }

    void kill() throws InterruptedException {
      process.destroyForcibly().waitFor();
    }
  }

  @BeforeAll
  static void compile() throws Exception {
    List<String> arguments =
        new ArrayList<>(List.of("--release", "17", "-d", classes.toString(), "-cp", classPath()));
    try (Stream<Path> files = Files.walk(Path.of("../examples/ledger/src/main/java"))) {
      files.filter(Files::isRegularFile).forEach(file -> arguments.add(file.toString()));
    }
    ToolProvider javac = ToolProvider.findFirst("javac").orElseThrow();
    assertThat(javac.run(System.out, System.err, arguments.toArray(String[]::new))).isZero();
  }

  @BeforeEach
  void agreeOnGenesis() throws Exception {
    List<String> lines = new ArrayList<>(List.of("ledger test bank " + network.node(BANK).id()));
    for (String name : NAMES) {
      Files.createDirectory(root.resolve(name));
      lines.add(name + " 100 " + start(NAMES.indexOf(name), "key").awaitExit(0).strip());
    }
    genesis = String.join("\n", lines);
    Files.writeString(file(BANK, "genesis.txt"), genesis);
    Files.writeString(file(MILL, "genesis.txt"), genesis + "\n\n");
    Files.writeString(file(SHOP, "genesis.txt"), "\uFEFF" + genesis.replace("\n", "\r\n"));
  }

  @AfterEach
  void killAll() throws InterruptedException {
    for (Program program : programs) {
      program.kill();
    }
  }

  @Test
  void membersAgreeAlthoughMoneyIsSpentOnBothSidesOfAPartition() throws Exception {
    List<Program> members = List.of(serve(BANK), serve(MILL), serve(SHOP));
    network.partition(SHOP);
    start(MILL, "pay", data(SHOP), "mill", "shop", "80", "flour").awaitExit(0);
    start(MILL, "pay", data(MILL), "mill", "bank", "80", "loan").awaitExit(0);
    members.get(MILL).awaitOutput("1 paid");
    network.heal();

    // The control: letting the first claim win would have given these nodes different winners.
    assertThat(network.node(SHOP).awaitMessages(TRANSFERS, 2).getFirst().text()).contains("flour");
    assertThat(network.node(MILL).awaitMessages(TRANSFERS, 2).getFirst().text()).contains("loan");
    for (Program member : members) {
      assertThat(member.awaitOutput("funds"))
          .containsExactly(
              "1 paid 80 from mill to bank for loan",
              "2 refused 80 from mill to shop for flour: insufficient funds");
    }
    assertThat(balances(BANK))
        .endsWith("bank 180\nmill 20\nshop 100\n")
        .isEqualTo(balances(MILL))
        .isEqualTo(balances(SHOP));
  }

  @Test
  void invalidTransfersMoveNothingEvenIfTheOrdererSignsThem() throws Exception {
    String paid = sign(MILL, "pay mill shop 10 paid");
    String overdraft = sign(SHOP, "pay shop bank 101 early");
    String valid = "pay mill bank 90 last";
    List<Invalid> invalid =
        List.of(
            new Invalid(sign(BANK, valid), "has not signed"),
            new Invalid(sign(MILL, valid).replace(" 90 ", " 9 "), "has not signed"),
            new Invalid(sign(MILL, "another genesis", valid), "has not signed"),
            new Invalid(valid + " " + "f".repeat(128), "has not signed"),
            new Invalid(sign(BANK, "pay nobody bank 1 last"), "has not signed"),
            new Invalid(sign(MILL, "pay mill nobody 1 last"), "has no account"),
            new Invalid(paid, "already used paid"),
            new Invalid(sign(MILL, "pay mill bank 1 paid"), "already used paid"),
            new Invalid(overdraft, "already used early"),
            new Invalid(sign(MILL, "pay mill bank -1 last"), "malformed"),
            new Invalid(sign(MILL, "pay mill bank 0 last"), "malformed"),
            new Invalid(sign(MILL, "pay mill bank 9223372036854775808 last"), "malformed"),
            new Invalid(valid, "malformed"),
            new Invalid("", "malformed"));
    List<String> transfers = new ArrayList<>(List.of(overdraft, paid));
    invalid.forEach(each -> transfers.add(each.transfer()));
    transfers.add(sign(MILL, valid)); // The control, which also empties the account exactly.

    chain(transfers).forEach(entry -> network.node(BANK).publish(ENTRIES, entry));
    transfers.forEach(transfer -> network.node(SHOP).publish(TRANSFERS, transfer));
    // The followers read a dishonest orderer's entries. The real orderer then reads the transfers.
    for (int member : List.of(MILL, SHOP, BANK)) {
      Program program = serve(member);
      List<String> lines = program.awaitOutput("paid 90 from mill to bank for last");
      program.kill();
      assertThat(lines).hasSameSizeAs(transfers);
      for (int i = 0; i < invalid.size(); i++) {
        assertThat(lines.get(i + 2))
            .contains(member == BANK ? "ignored" : "refused", invalid.get(i).reason());
      }
      assertThat(balances(member)).endsWith("bank 190\nmill 0\nshop 110\n");
    }
  }

  @Test
  void onlyTheOrderersKeyAndNodeCountAndASecondHistoryStopsAMember() throws Exception {
    List<String> ours = chain(payments("a", 3));
    List<String> other = chain(payments("b", 3));
    network.node(MILL).publish(ENTRIES, ours.get(2));
    String forged = sign(SHOP, other.get(0).substring(0, other.get(0).lastIndexOf(' ')));
    for (String text :
        List.of(
            forged, "\0é".repeat(50_000), ours.get(0), ours.get(1), ours.get(0), other.get(1))) {
      network.node(BANK).publish(ENTRIES, text);
    }
    assertThat(serve(MILL).awaitExit(1))
        .contains("for a1", "for a2")
        .endsWith("error: the orderer has signed two histories: entry 2 contradicts ours\n");
    assertThat(importInto(MILL, other.get(2)).awaitExit(1)).contains("entry 3 contradicts");
    assertThat(importInto(MILL, ours.get(2)).awaitExit(0)).startsWith("3 paid");
  }

  @Test
  void missingEntryStopsAMemberUntilItIsImported() throws Exception {
    List<String> entries = chain(payments("a", 3));
    network.node(BANK).publish(ENTRIES, entries.get(0));
    network.node(BANK).publish(ENTRIES, entries.get(2));
    assertThat(serve(MILL).awaitExit(1)).contains("error: entry 2 is missing");
    assertThat(balances(MILL)).contains("after entry 1 ", "mill 99\n");

    importInto(SHOP, String.join("\n", entries.subList(0, 2))).awaitExit(0);
    importInto(MILL, start(SHOP, "export").awaitExit(0)).awaitExit(0);
    serve(MILL).awaitOutput("3 paid");
  }

  @Test
  void crashesNeitherDoubleNorLoseATransfer() throws Exception {
    List<String> transfers = payments("a", 41);
    // This is what an orderer leaves if it dies between its commit and its publication.
    network.node(MILL).publish(TRANSFERS, transfers.getFirst());
    importInto(BANK, chain(transfers).getFirst()).awaitExit(0);

    // The follower fails between the debit and the credit.
    balances(SHOP);
    sql(
        SHOP,
        "CREATE TRIGGER fault BEFORE UPDATE ON balances WHEN new.account = 'shop' BEGIN SELECT"
            + " RAISE(FAIL, 'disk fault'); END");
    Program orderer = serve(BANK);
    assertThat(serve(SHOP).awaitExit(1)).contains("disk fault");
    sql(SHOP, "DROP TRIGGER fault");

    Program follower = serve(SHOP);
    follower.awaitOutput("1 paid");
    try (Peer peer = network.node(MILL).connect()) {
      var receipts = transfers.subList(1, 40).stream().map(peer.topic(TRANSFERS)::publish).toList();
      receipts.getLast().toCompletableFuture().join();
    }
    follower.awaitOutput("2 paid");
    orderer.kill();
    follower.kill();
    network.kill(BANK);
    network.restart(BANK);

    // What a kill repeats depends on timing, so this repeats everything.
    network.node(BANK).connect().removeSubscriber("ledger-orderer").toCompletableFuture().join();
    network.node(SHOP).connect().removeSubscriber("ledger-follower").toCompletableFuture().join();
    network.node(MILL).publish(TRANSFERS, transfers.getLast());
    serve(BANK).awaitOutput("41 paid");
    serve(SHOP).awaitOutput("41 paid");
    assertThat(balances(SHOP)).endsWith("mill 59\nshop 141\n").isEqualTo(balances(BANK));
  }

  @Test
  void mistakesInTheSetupAreExplained() throws Exception {
    assertThat(start(MILL, "key").awaitExit(1)).contains("AlreadyExists");
    assertThat(start(MILL, "pay", data(MILL), "shop", "mill", "1", "a").awaitExit(1))
        .contains("your key is not that of the account shop");
    Files.writeString(file(MILL, "genesis.txt"), genesis.replace("mill 100", "mill 900"));
    assertThat(start(MILL, "balances").awaitExit(1)).contains("genesis.txt has changed");

    StringBuilder rich = new StringBuilder(genesis);
    for (int i = 0; i < 10; i++) {
      rich.append(
          "\nrich" + i + " " + "9".repeat(18) + genesis.substring(genesis.lastIndexOf(' ')));
    }
    Files.writeString(file(SHOP, "genesis.txt"), rich);
    assertThat(start(SHOP, "balances").awaitExit(1)).contains("the total exceeds");
  }

  private List<String> payments(String prefix, int count) throws Exception {
    List<String> transfers = new ArrayList<>();
    for (int i = 1; i <= count; i++) {
      transfers.add(sign(MILL, "pay mill shop 1 " + prefix + i));
    }
    return transfers;
  }

  /** Returns the entries of an orderer that checks nothing. */
  private List<String> chain(List<String> transfers) throws Exception {
    List<String> entries = new ArrayList<>();
    for (String transfer : transfers) {
      String previous = hash(entries.isEmpty() ? hash(genesis) : entries.getLast());
      entries.add(sign(BANK, "entry " + (entries.size() + 1) + " " + previous + " " + transfer));
    }
    return entries;
  }

  private String sign(int member, String text) throws Exception {
    return sign(member, genesis, text);
  }

  private String sign(int member, String agreement, String text) throws Exception {
    var key = new PKCS8EncodedKeySpec(Files.readAllBytes(file(member, "account.key")));
    Signature signer = Signature.getInstance("Ed25519");
    signer.initSign(KeyFactory.getInstance("Ed25519").generatePrivate(key));
    signer.update((hash(agreement) + " " + text).getBytes(UTF_8));
    return text + " " + HEX.formatHex(signer.sign());
  }

  private static String hash(String text) throws Exception {
    return HEX.formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)));
  }

  private void sql(int member, String sql) throws Exception {
    try (Connection database =
            DriverManager.getConnection("jdbc:sqlite:" + file(member, "ledger.db"));
        Statement statement = database.createStatement()) {
      statement.execute(sql);
    }
  }

  private String balances(int member) throws Exception {
    return start(member, "balances").awaitExit(0);
  }

  private Program importInto(int member, String entries) throws Exception {
    Files.writeString(file(member, "entries.txt"), entries);
    return start(member, "import", "entries.txt");
  }

  private Program serve(int member) throws Exception {
    return start(member, member == BANK ? "order" : "follow", data(member));
  }

  private String data(int member) {
    return network.node(member).dataFolder().toString();
  }

  private Path file(int member, String name) {
    return root.resolve(NAMES.get(member)).resolve(name);
  }

  private Program start(int member, String... arguments) throws Exception {
    Path log = root.resolve(programs.size() + ".log");
    Command program =
        Command.smallJvm("-XX:-UsePerfData", "-cp", classPath())
            // A killed process leaves its copy of SQLite's native library behind.
            .arguments("-Djava.io.tmpdir=" + Files.createTempDirectory(root, "tmp"))
            .arguments("dev.sorcha.peer.ledger.Main", List.of(arguments))
            // The JVM would announce these options in the output.
            .without("JAVA_TOOL_OPTIONS|JDK_JAVA_OPTIONS")
            .in(root.resolve(NAMES.get(member)));
    programs.add(new Program(program.start(log), log));
    return programs.getLast();
  }

  /** Returns the example's classes and the two dependencies that its POM declares. */
  private static String classPath() throws Exception {
    Path sqlite =
        Path.of(org.sqlite.JDBC.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    Path client = Checkout.file("client/target/shaded/sorcha-peer-client.jar");
    return String.join(
        File.pathSeparator, classes.toString(), client.toString(), sqlite.toString());
  }
}
