package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.core.model.Transaction;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A ship on a thin line. {@code bench/sites/run} has the long forms, with timing. */
@Tag("system")
@Tag("lab")
final class ThinLineLabIT {

  private static final int LARGE = 600_000;
  private static final String CONFIG =
      "network-address: {stun-servers: [], http-lookup-services: [], port-mapping: false}";

  @TempDir Path root;

  @BeforeEach
  void lookForTheLab() {
    NetLab.assumeAvailable();
  }

  @Test
  void shipCompressesLetsSmallBodiesPassAndResumesAfterADrop() throws Exception {
    NetLab.Sites sites = new NetLab.Sites(1);
    sites.add("s", "linux");
    try (NetLab lab = NetLab.up(sites)) {
      String config = Files.writeString(root.resolve("node.yaml"), CONFIG).toString();
      lab.node("pub1", root.resolve("pub1"), "--config", config);
      lab.waitForApi("pub1");
      lab.node("s1", root.resolve("s1"), "--config", config, "--bootstrap", "pub1:5001");
      lab.waitForApi("s1");
      awaitAtHub(lab, submit(lab, randomBytes(10)));
      lab.line("s", "256kbit", "50ms");

      long before = lab.bytesOnLine("s");
      awaitAtHub(lab, submit(lab, new byte[LARGE]));
      assertThat(lab.bytesOnLine("s") - before)
          .as("the first link compresses")
          .isLessThan(LARGE / 4);

      long start = lab.bytesOnLine("s");
      String large = submit(lab, randomBytes(LARGE));
      awaitBytes(lab, start + LARGE / 10);
      awaitAtHub(lab, submit(lab, randomBytes(20)));
      assertThat(isAtHub(lab, large)).as("the small body has passed the large one").isFalse();

      awaitBytes(lab, start + LARGE * 3 / 4);
      lab.newIp("s");
      awaitAtHub(lab, large);
      assertThat(lab.bytesOnLine("s") - start).isLessThan(LARGE * 3 / 2);
    }
  }

  private static byte[] randomBytes(int size) {
    byte[] bytes = new byte[size];
    new Random(size).nextBytes(bytes);
    return bytes;
  }

  private Path token(String host) {
    return root.resolve(host).resolve("api.token");
  }

  private String submit(NetLab lab, byte[] body) throws IOException {
    Path file = Files.write(root.resolve("body"), body);
    String status =
        lab.curl("s1", Files.readString(token("s1")), "transactions", "--data-binary", "@" + file);
    assertThat(status).isEqualTo("202");
    return Transaction.of(body).id().hex();
  }

  private boolean isAtHub(NetLab lab, String id) throws IOException {
    return lab.curl("pub1", Files.readString(token("pub1")), "transactions/" + id).equals("200");
  }

  private void awaitAtHub(NetLab lab, String id) {
    await().atMost(Duration.ofMinutes(2)).until(() -> isAtHub(lab, id));
  }

  private static void awaitBytes(NetLab lab, long bytes) {
    await().atMost(Duration.ofMinutes(1)).until(() -> lab.bytesOnLine("s") >= bytes);
  }
}
