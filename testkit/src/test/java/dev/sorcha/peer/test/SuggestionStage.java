package dev.sorcha.peer.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.node.PeerNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** A private network with what suggested commands need: members, a subscriber and a table. */
final class SuggestionStage implements AutoCloseable {

  /** These commands need or end something, so they follow the others in this order. */
  static final List<String> IN_ORDER =
      List.of(
          "subscribers skip NAME",
          "subscribers rejected NAME",
          "subscribers retry NAME",
          "subscribers discard NAME --all",
          "subscribers rm NAME",
          "values replace TOPIC FILE",
          "values drop TOPIC --origin MEMBER",
          "network invite --name NAME",
          "network join",
          "network invite --name NAME --replace",
          "network remove NAME",
          "network renew-root",
          "network change-key",
          "network take-over --key FILE",
          "peers rm ID",
          "peers ban ID",
          "network remove ID");

  /** The answers of commands that cannot succeed in a sound network on loopback. */
  static final Map<String, String> OTHER_ANSWERS =
      Map.of(
          "rescue FILE", "no unused database",
          "invalid", "VALIDATION_OFF",
          "invalid retry", "VALIDATION_OFF",
          "netcheck", "VERDICT",
          "netcheck --inbound", "VERDICT");

  private final Members members = new Members(Duration.ofDays(90));
  private final Path files;
  private final TestNode authority;
  private final TestNode member;
  private String invitation = "";

  SuggestionStage(Path files) throws IOException {
    this.files = files;
    Files.writeString(files.resolve("prices.csv"), "tea,2.70\n");
    members.network.set("Topics.Values", "prices").start();
    authority = members.network.node(0);
    member = members.network.join();
    members.awaitMesh(List.of(authority, member));
    for (String order : List.of("handled", "waiting")) {
      var _ = authority.submit(order.getBytes(StandardCharsets.UTF_8));
    }
    String[] watch = "watch --subscriber orders --after 0 --count 1".split(" ");
    assertThat(CommandRun.of(authority, watch).exitCode()).isZero();
  }

  static List<String> sorted(Set<String> commands) {
    return commands.stream().sorted(Comparator.comparingInt(IN_ORDER::indexOf)).toList();
  }

  /** Runs a command where its advice says, with values for its placeholders. */
  CommandRun run(String command) throws InterruptedException {
    String[] words =
        Stream.of(command.replace(" --data-dir FOLDER", "").split(" "))
            .map(word -> valueOf(word, command))
            .toArray(String[]::new);
    return switch (command) {
      case "network create acme" -> CommandRun.of(files.resolve("founder"), words);
      case "network join" -> CommandRun.of(files.resolve("guest"), "network", "join", invitation);
      case "network invite --name NAME" -> invite(words);
      case "network take-over --key FILE", "peers rm ID", "peers ban ID", "network remove ID" ->
          CommandRun.of(member, words);
      case "network change-key" -> withRestart(words);
      case "values replace TOPIC FILE" -> publishTable(words);
      default -> CommandRun.of(authority, words);
    };
  }

  private String valueOf(String word, String command) {
    return switch (word) {
      case "ID" -> authority.id();
      case "MEMBER" -> Members.nameOf(member.number());
      case "NAME" -> command.startsWith("network") ? "guest" : "orders";
      case "TOPIC" -> "prices";
      case "FILE" ->
          (command.contains("--key")
                  ? authority.dataFolder().resolve("network/ca.key")
                  : files.resolve("prices.csv"))
              .toString();
      default -> word;
    };
  }

  private CommandRun invite(String[] words) {
    CommandRun run = CommandRun.of(authority, words);
    invitation = run.out().strip();
    return run;
  }

  private CommandRun publishTable(String[] words) {
    CommandRun run = CommandRun.of(member, words);
    assertThat(run.exitCode()).as(run.err()).isZero();
    members.network.await(
        () -> CommandRun.of(authority, "values", "list").out().contains("prices"));
    return run;
  }

  /** The program would restart the node. */
  private CommandRun withRestart(String[] words) throws InterruptedException {
    var run =
        CompletableFuture.supplyAsync(
            () -> CommandRun.of(authority, words), Thread::startVirtualThread);
    PeerNode before = authority.peer();
    // A command that fails does not stop it.
    var _ = run.whenComplete((_, _) -> before.close());
    before.awaitStop();
    members.network.restart(authority.number());
    assertThat(run).succeedsWithin(Duration.ofMinutes(2));
    members.awaitMesh(List.of(authority, member));
    return run.join();
  }

  @Override
  public void close() {
    members.network.close();
  }
}
