package dev.sorcha.peer.app.cli.network;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.api.model.NetworkStatusJson;
import dev.sorcha.peer.api.model.NetworkStatusJson.Member;
import dev.sorcha.peer.api.model.NetworkStatusJson.Problem;
import dev.sorcha.peer.api.model.NetworkStatusJson.Summary;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class NetworkStatusTextTest {

  private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

  private static Member member(
      String name, String state, int group, @Nullable Summary summary, Problem... problems) {
    return new Member(
        "0123456789".repeat(6) + "abcd",
        name,
        !name.startsWith("x"),
        false,
        name.equals("lab"),
        state,
        problems.length == 0 ? "ok" : problems[0].severity(),
        List.of(problems),
        group,
        0L,
        "full",
        NOW.plus(Duration.ofDays(89)).toEpochMilli(),
        summary,
        summary == null || name.equals("east-2") ? null : summary.behind(),
        "",
        null,
        null,
        null);
  }

  private static Summary summary(String text, long figure) {
    return new Summary(
        14_000,
        text,
        false,
        "healthy",
        figure,
        0,
        41_000_000_000L,
        0,
        figure,
        0,
        List.of(),
        null,
        null,
        List.of());
  }

  private static List<String> lines(Member... members) {
    return lines(false, members);
  }

  private static List<String> lines(boolean listsLeaves, Member... members) {
    return new NetworkStatusText(
            new NetworkStatusJson.Overview(
                NetworkStatusJson.SCHEMA,
                "acme",
                "",
                true,
                "2 of 4 members need attention",
                2,
                2,
                List.of(members),
                List.of(),
                null,
                List.of()),
            NOW,
            listsLeaves)
        .lines();
  }

  @Test
  void archivesShowTheirLastMatch() {
    var overview =
        new NetworkStatusJson.Overview(
            NetworkStatusJson.SCHEMA,
            "acme",
            "",
            true,
            "",
            0,
            1,
            List.of(),
            List.of(),
            new NetworkStatusJson.Archives("same", 2_100),
            List.of());

    assertThat(new NetworkStatusText(overview, NOW, false).lines())
        .anyMatch(line -> line.matches("archives +same through 2,100"));
  }

  @Test
  void problemsComeFirstAndAPartitionIsNamed() {
    Problem silent = new Problem("member.silent", "critical", "Cut off", "no sign of life", "");

    assertThat(
            String.join(
                "\n",
                lines(
                    member("east-1", "silent", 1, summary("1.1", 3), silent),
                    member("east-2", "silent", 1, summary("1.0", 0), silent),
                    member("lab", "online", 0, summary("1.1", 0)),
                    member("old", "online", 0, null))))
        .isEqualTo(
            """
            2 of 4 members need attention

            partition?  lost at the same time: east-1, east-2
            critical    east-1 0123456789: Cut off
                          no sign of life
            critical    east-2 0123456789: Cut off
                          no sign of life

            NAME    ID          HEALTH   OUTBOX  BEHIND  FREE DISK  CERT  AGE
            east-1  0123456789  silent   3 tx    3 tx    41 GB      89 d  14 s
            east-2  0123456789  silent   0       ?       41 GB      89 d  14 s
            lab     0123456789  healthy  0       0       41 GB      89 d  14 s
            old     0123456789  online   -       -       -          89 d  -

            units       msg: messages; tx: transactions, which can hold many messages
            version     1.0: east-2
            version     1.1: east-1, lab
            role        full: all members
            authority   lab
            no summary  old\
            """);
  }

  @Test
  void rowShowsWhatTheDashboardShows() {
    Summary fetching =
        new Summary(
            14_000,
            "1",
            false,
            "healthy",
            0,
            0,
            48_900_000_000L,
            0,
            500,
            500,
            List.of(),
            null,
            null,
            List.of());
    Problem stuck = new Problem("subscriber.stuck", "warning", "Stuck", "billing", "");

    assertThat(lines(member("lab", "online", 0, fetching, stuck)))
        .contains("lab   0123456789  warning  0       500 tx  49 GB      89 d  14 s");
  }

  @Test
  void selfSignedCertificateNeverExpires() {
    long end = Instant.parse("9999-12-31T23:59:59Z").toEpochMilli();
    Member open =
        new Member(
            "ab", "lab", false, false, false, "online", "ok", List.of(), 0, 0L, "", end, null, null,
            "", null, null, null);

    assertThat(lines(open)).anyMatch(line -> line.endsWith(" never  -"));
  }

  @Test
  void longAndHostileValuesStayTextWithinEightyColumns() {
    String text = "x\u001b[2J".repeat(30);

    List<String> lines =
        lines(
            member(
                text,
                "online",
                0,
                summary(text, Long.MAX_VALUE),
                new Problem(text, "warning", text, text, "")));

    assertThat(lines).allMatch(line -> line.length() <= 80 && !line.contains("\u001b"));
    assertThat(lines).anyMatch(line -> line.startsWith("\"x") && line.endsWith("14 s"));
  }

  private static Member leaf(int number, Problem problem) {
    return new Member(
        "%064x".formatted(number),
        "shop-" + number,
        true,
        false,
        false,
        "online",
        problem.severity(),
        List.of(problem),
        0,
        0L,
        "leaf",
        null,
        null,
        number == 1 ? null : (long) number,
        "",
        null,
        null,
        null);
  }

  @Test
  void manyLeavesAreSummedUpUnlessTheyAreAskedFor() {
    Problem low = new Problem("disk.low", "critical", "Disk is low", "1 MB", "");
    Member[] members =
        IntStream.rangeClosed(0, 200)
            .mapToObj(i -> i == 0 ? member("lab", "online", 0, summary("1.1", 0)) : leaf(i, low))
            .toArray(Member[]::new);

    assertThat(lines(members)).hasSizeLessThan(15);
    assertThat(String.join("\n", lines(members)))
        .containsOnlyOnce("Disk is low")
        .contains("190 more", "199 behind by up to 200 messages, 1 unknown");
    assertThat(lines(true, members)).filteredOn(line -> line.startsWith("shop-")).hasSize(200);
  }

  @Test
  void trafficTableTellsUnknownValuesAndLowerBoundsFromMeasuredOnes() {
    assertThat(
            TrafficTable.lines(
                List.of(
                    member("busy", "online", 0, waitingFor(120_000)),
                    member("restarted", "online", 0, waitingFor(3_600_000)),
                    member("earlier", "online", 0, summary("0.5.0", 3)),
                    member("unheard", "unverified", 0, null))))
        .startsWith(
            "NAME       BEHIND  OLDEST  OUTBOX  OLDEST  OUT    IN      UPTIME  AGE",
            "busy       0       -       679 tx  2 min   72 GB  900 KB  1 h     14 s",
            "restarted  0       -       679 tx  >1 h    72 GB  900 KB  1 h     14 s",
            "earlier    3 tx    ?       3 tx    ?       ?      ?       ?       14 s",
            "unheard    ?       ?       ?       ?       ?      ?       ?       ?");
  }

  private static Summary waitingFor(long millis) {
    var traffic = new NetworkStatusJson.Traffic(3_600_000, 72_000_000_000L, 900_000, 1, millis);
    return new Summary(
        14_000, "0.5.0", false, "healthy", 679, 0, 0, 0, 0, 0, List.of(), traffic, null, List.of());
  }

  @Test
  void ownTableShowsTheVersionOfEachSite() {
    var table =
        new NetworkStatusJson.OwnTable(
            "prices",
            20,
            List.of(
                new NetworkStatusJson.Sites("newer", 30L, true, List.of(1)),
                new NetworkStatusJson.Sites("same", 20L, false, List.of(0))));
    List<Member> members =
        List.of(member("shop-1", "online", 0, null), member("shop-2", "online", 0, null));
    var overview =
        new NetworkStatusJson.Overview(
            NetworkStatusJson.SCHEMA,
            "acme",
            "",
            true,
            "",
            0,
            1,
            members,
            List.of(),
            null,
            List.of(table));

    assertThat(new NetworkStatusText(overview, NOW, false).lines())
        .map(line -> line.strip().replaceAll(" +", " "))
        .containsSequence(
            "table prices, version 20", "newer 30, incomplete: shop-2", "same: shop-1");
  }
}
