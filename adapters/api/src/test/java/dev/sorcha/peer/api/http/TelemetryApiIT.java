package dev.sorcha.peer.api.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.sorcha.peer.api.ApiTestNode;
import dev.sorcha.peer.api.RawHttp;
import dev.sorcha.peer.api.service.admin.HealthProbes;
import dev.sorcha.peer.core.health.Finding;
import dev.sorcha.peer.core.health.FindingCode;
import dev.sorcha.peer.core.health.HealthVerdict;
import dev.sorcha.peer.core.health.MachineRules;
import dev.sorcha.peer.core.health.OriginFacts;
import dev.sorcha.peer.core.health.Severity;
import dev.sorcha.peer.core.health.Shown;
import dev.sorcha.peer.core.health.TopicFacts;
import dev.sorcha.peer.core.health.TopicRules;
import java.io.IOException;
import java.net.BindException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 120, unit = TimeUnit.SECONDS)
final class TelemetryApiIT {

  private static final class SetHealth implements HealthProbes {
    volatile Optional<Finding> topicsUnready = Optional.empty();
    private volatile Duration silence = Duration.ofMillis(100);
    private volatile boolean store = true;
    private volatile Optional<Finding> refusing = Optional.empty();
    private volatile HealthVerdict verdict = new HealthVerdict(List.of());
    private volatile int peers;

    @Override
    public Duration loopSilence() {
      return silence;
    }

    @Override
    public boolean storeAlive() {
      return store;
    }

    @Override
    public Optional<Finding> topicsUnready() {
      return topicsUnready;
    }

    @Override
    public Optional<Finding> refusing() {
      return refusing;
    }

    @Override
    public HealthVerdict verdict() {
      return verdict;
    }

    @Override
    public int reachablePeers() {
      return peers;
    }
  }

  private final SetHealth health = new SetHealth();
  @AutoClose private TelemetryApi api;

  @BeforeEach
  void open() throws IOException {
    api = TelemetryApi.open(ApiTestNode.loopback(0), () -> "# HELP x y\nx 1\n", health);
  }

  @Test
  void returnsMetricsWithoutAToken() throws IOException {
    assertThat(get("/metrics"))
        .startsWith("HTTP/1.1 200 ")
        .contains("Content-Type: text/plain; version=0.0.4; charset=utf-8")
        .endsWith("# HELP x y\nx 1");
  }

  @Test
  void isReadyAndAliveWithoutPeers() throws IOException {
    assertThat(get("/livez")).startsWith("HTTP/1.1 200 ").contains("\"status\":\"alive\"");
    assertThat(get("/readyz"))
        .startsWith("HTTP/1.1 200 ")
        .contains("\"status\":\"ready\"")
        .contains("{\"name\":\"storage\",\"ok\":true}")
        .contains("{\"name\":\"peers\",\"ok\":true,\"required\":0,\"current\":0}");
  }

  @Test
  void isDeadWhenTheLoopIsSilent() throws IOException {
    health.silence = Duration.ofSeconds(11);

    assertThat(get("/livez"))
        .startsWith("HTTP/1.1 503 ")
        .contains("\"status\":\"dead\"", "node.loop-silent");
    assertThat(get("/readyz")).startsWith("HTTP/1.1 503 ");
  }

  @Test
  void isDeadWhenTheStoreHasStopped() throws IOException {
    health.store = false;

    assertThat(get("/livez")).startsWith("HTTP/1.1 503 ").contains("storage.stopped");
  }

  @Test
  void isAliveButNotReadyWhileStopping() throws IOException {
    health.refusing = MachineRules.refusing(true, true, false, false);

    assertThat(get("/livez")).startsWith("HTTP/1.1 200 ");
    assertThat(get("/readyz"))
        .startsWith("HTTP/1.1 503 ")
        .contains("\"status\":\"not ready\"", "node.draining");
  }

  /** Otherwise two nodes that wait for each other would never start. */
  @Test
  void peersCountOnlyOnRequest() throws IOException {
    assertThat(get("/readyz")).startsWith("HTTP/1.1 200 ");
    assertThat(get("/readyz?minPeers=2"))
        .startsWith("HTTP/1.1 503 ")
        .contains("net.offline", "\"required\":2,\"current\":0");
    health.peers = 2;
    assertThat(get("/readyz?minPeers=2")).startsWith("HTTP/1.1 200 ");
    assertThat(get("/readyz?minPeers=-1")).startsWith("HTTP/1.1 400 ").contains("BAD_PARAMETER");
  }

  @Test
  void probesReturnOnlyCodes() throws IOException {
    Finding stall = new Finding(FindingCode.DEAD_LETTERS, "site-7 in payroll", "retry payroll");
    health.refusing = Optional.of(new Finding(FindingCode.NET_OFFLINE, "site-7 is away", "call"));
    health.verdict =
        new HealthVerdict(
            List.of(new Shown(stall, Severity.WARNING, Instant.EPOCH, Optional.empty())));
    health.topicsUnready =
        Optional.of(new Finding(FindingCode.TOPIC_INDEX_FAILING, "cannot index payroll", "wait"));

    assertThat(get("/readyz?topics=true"))
        .contains("{\"code\":\"dead-letters.present\",\"severity\":\"warning\"}")
        .contains("net.offline", FindingCode.TOPIC_INDEX_FAILING.word())
        .doesNotContain("payroll", "site-7");
  }

  @Test
  void findingsDoNotAffectReadiness() throws IOException {
    Finding dead = new Finding(FindingCode.DEAD_LETTERS, "3 submissions <b>", "look at them");
    health.verdict =
        new HealthVerdict(
            List.of(new Shown(dead, Severity.WARNING, Instant.EPOCH, Optional.empty())));

    assertThat(get("/readyz")).startsWith("HTTP/1.1 200 ").contains("dead-letters.present");
    assertThat(get("/livez")).doesNotContain("findings");
    assertThat(get("/startupz")).startsWith("HTTP/1.1 200 ").contains("\"started\"");
  }

  @Test
  void refusesAForeignHost() throws IOException {
    assertThat(RawHttp.exchange(api.port(), "GET /metrics HTTP/1.1", "Host: evil.test"))
        .startsWith("HTTP/1.1 421 ");
  }

  @Test
  void namesAPortInUse() {
    assertThatExceptionOfType(BindException.class)
        .isThrownBy(() -> TelemetryApi.open(ApiTestNode.loopback(api.port()), () -> "", health))
        .withMessageContaining("--telemetry-port or TelemetryPort");
  }

  private String get(String path) throws IOException {
    return RawHttp.exchange(
        api.port(), "GET " + path + " HTTP/1.1", "Host: 127.0.0.1:" + api.port());
  }

  @Test
  void rebuildOfTheTopicIndexCountsOnlyOnRequest() throws IOException {
    assertThat(get("/readyz?topics=true")).startsWith("HTTP/1.1 200 ");
    health.topicsUnready =
        TopicRules.unready(
            new TopicFacts("", true, "", Optional.empty(), 0, 0, 0, OriginFacts.NONE, List.of()));

    assertThat(get("/readyz")).startsWith("HTTP/1.1 200 ");
    assertThat(get("/readyz?topics=true"))
        .startsWith("HTTP/1.1 503 ")
        .contains("topics.rebuilding");
  }
}
