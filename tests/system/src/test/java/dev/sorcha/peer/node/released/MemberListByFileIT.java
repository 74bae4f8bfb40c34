package dev.sorcha.peer.node.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.app.cli.Cli;
import dev.sorcha.peer.app.cli.terminal.Console;
import dev.sorcha.peer.base.exchange.StatementRecords;
import dev.sorcha.peer.base.exchange.TransactionReader;
import dev.sorcha.peer.base.exchange.TransactionWriter;
import dev.sorcha.peer.net.keys.NodeIdentity;
import dev.sorcha.peer.net.network.Founding;
import dev.sorcha.peer.node.embed.EmbeddedNode;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A site without a connection imports the message of a member that joined after it had left. */
@Tag("system")
@Timeout(600)
final class MemberListByFileIT {
  private record Member(EmbeddedNode node, Path dataDir) implements RunningNode {
    @Override
    public void stop() {
      node.close();
    }
  }

  private final NodeApi api = new NodeApi();
  private final List<Member> members = new ArrayList<>();

  @TempDir Path folder;

  @AfterEach
  void stopNodes() {
    members.forEach(Member::stop);
  }

  @Test
  void siteLearnsOfTheNewMemberFromAFileUnlessItsSignaturesAreWrong() throws Exception {
    Member office = found();
    start("island", invite(office, "island")).stop();
    start("ship", invite(office, "ship")).stop();
    Member shop = start("shop", invite(office, "shop"));
    String file = folder.resolve("all.sorcha").toString();
    // The second export continues the file, and has to replace its statements.
    run(shop, "export", file);
    api.post(shop, "/topics/orders/messages", "first order");
    run(shop, "export", file);
    shop.stop();
    office.stop();

    Member island = start("island", "");
    assertThat(memberNames(island)).doesNotContain("shop");
    run(island, "import", file);
    assertDeliversTheOrder(island);
    island.stop();

    Member ship = start("ship", "");
    byte[] export = Files.readAllBytes(Path.of(file));
    api.post(ship, "/transactions/import", withWrongSignatures(export));
    assertThat(memberNames(ship)).doesNotContain("shop");
    api.post(ship, "/transactions/import", export);
    assertDeliversTheOrder(ship);
  }

  private byte[] withWrongSignatures(byte[] export) throws IOException {
    List<String> forged = new ArrayList<>();
    for (String signed : StatementRecords.readFrom(folder.resolve("all.sorcha"))) {
      char[] text = signed.toCharArray();
      text[text.length - 8] = text[text.length - 8] == 'a' ? 'b' : 'a';
      forged.add(new String(text));
    }
    var out = new ByteArrayOutputStream();
    TransactionWriter.begin(out, TransactionReader.open(new ByteArrayInputStream(export)).head())
        .addStatements(forged);
    return out.toByteArray();
  }

  private void assertDeliversTheOrder(Member site) throws Exception {
    assertThat(memberNames(site)).contains("shop");
    await()
        .atMost(Program.TIMEOUT)
        .untilAsserted(() ->
            assertThat(api.get(site, "/messages?topics=orders").required("messages"))
                .map(it -> it.at("/origin/name").asString() + " " + it.required("order").asString())
                .containsExactly("shop next"));
  }

  private List<String> memberNames(Member site) throws Exception {
    return api.get(site, "/network/members").required("members").findValuesAsString("name");
  }

  private Member found() throws Exception {
    Path dataDir = Files.createDirectory(folder.resolve("office"));
    var _ =
        Founding.create(
            dataDir,
            "acme",
            NodeIdentity.loadOrCreate(dataDir).certificate().getPublicKey(),
            "office",
            List.of(),
            /* open= */ false,
            new char[0],
            Founding.LIFETIME,
            InstantSource.system());
    return start("office", "");
  }

  private String invite(Member office, String name) throws Exception {
    return api.post(office, "/network/invitations", "{\"name\":\"" + name + "\"}")
        .required("invitation")
        .asString();
  }

  private Member start(String name, String invitation) throws Exception {
    String config = Program.CONFIG + "api-port: 0\napi-grpc-port: 0\ntelemetry-port: 0\n";
    EmbeddedNode.Builder builder =
        EmbeddedNode.builder(folder.resolve(name))
            .configuration(Files.writeString(folder.resolve(name + ".yaml"), config))
            .listen("127.0.0.1", 0)
            .localApi();
    if (!invitation.isEmpty()) {
      builder.set("Security.Invitation", invitation);
    }
    members.add(new Member(builder.start(), folder.resolve(name)));
    return members.getLast();
  }

  private static void run(Member member, String command, String file) {
    var output = new ByteArrayOutputStream();
    var stream = new PrintStream(output, true, StandardCharsets.UTF_8);
    int exitCode =
        Cli.run(
            new Console(InputStream.nullInputStream(), stream, stream, Map.of(), false),
            command,
            file,
            "--data-dir",
            member.dataDir().toString());
    assertThat(exitCode).as(output.toString(StandardCharsets.UTF_8)).isZero();
  }
}
