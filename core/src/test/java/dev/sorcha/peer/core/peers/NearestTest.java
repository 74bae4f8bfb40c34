package dev.sorcha.peer.core.peers;

import static dev.sorcha.peer.core.Samples.START;
import static dev.sorcha.peer.core.Samples.info;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.model.NetGroup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class NearestTest {

  /** One row per value; 0 ms stands for a peer without a measurement. */
  private static Nearest among(int... millis) {
    int[] number = {0};
    return new Nearest(
        Arrays.stream(millis)
            .mapToObj(distance -> {
              PeerRecord row =
                  new PeerRecord(info(++number[0]), new NetGroup("20.1/16"), START, START);
              row.distance = Optional.of(Duration.ofMillis(distance)).filter(it -> !it.isZero());
              return row;
            })
            .toList());
  }

  private static Optional<Duration> found(Nearest nearest) {
    return nearest.find(Optional.empty(), row -> true).flatMap(row -> row.distance);
  }

  @Test
  void findsPeerMuchNearerThanMedian() {
    assertThat(found(among(200, 150, 90, 210, 120, 240, 180, 230))).contains(Duration.ofMillis(90));
  }

  @Test
  void findsNoneIfAllAreInOnePlace() {
    assertThat(found(among(9, 5, 14, 2, 19, 7, 12, 21))).isEmpty();
  }

  @Test
  void findsNoneIfAllAreSimilarlyFar() {
    assertThat(found(among(200, 190, 185, 210, 180, 240, 195, 230))).isEmpty();
  }

  @Test
  void requiresMuchLowerLatencyThanReplacedPeer() {
    Nearest nearest = among(200, 150, 90, 210, 120, 240, 180, 230);
    assertThat(nearest.find(Optional.of(Duration.ofMillis(100)), row -> true)).isEmpty();
    assertThat(nearest.find(Optional.of(Duration.ofMillis(115)), row -> true)).isPresent();
  }

  @Test
  void takesNextIfNearestIsExcluded() {
    Nearest nearest = among(200, 150, 90, 210, 120, 240, 180, 230);
    List<Duration> looked = new ArrayList<>();
    assertThat(
            nearest
                .find(
                    Optional.empty(),
                    row -> !looked.add(row.distance.orElseThrow()) || looked.size() > 1)
                .flatMap(row -> row.distance))
        .contains(Duration.ofMillis(120));
  }

  @Test
  void measuresThreeIfMostAreUnknown() {
    Nearest nearest = among(200, 0, 90, 0, 0, 0, 120, 0);
    assertThat(found(nearest)).isEmpty();
    assertThat(nearest.unmeasured()).hasSize(3).allMatch(row -> row.distance.isEmpty());
  }

  @Test
  void measuresNoneIfMostAreKnown() {
    assertThat(among(200, 150, 0, 210, 120).unmeasured()).isEmpty();
  }
}
