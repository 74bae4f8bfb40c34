package dev.sorcha.peer.app.demo;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The result of a demo: its last line of JSON, and its exit code.
 *
 * @param nodes living ones
 * @param killed number of killed nodes
 * @param stranded transactions that are only on disks of killed nodes
 * @param unanswered submissions to nodes that were killed before they answered
 * @param outage transactions that wait for unreachable nodes, and late ones
 * @param stopped whether a user ended the demo early
 */
record DemoVerdict(
    int nodes,
    int killed,
    DemoDiscovery discovery,
    int submitted,
    int refused,
    int everywhere,
    int stranded,
    int unanswered,
    int duplicates,
    Latencies latencies,
    double wireBytesPerDelivery,
    Map<String, Integer> transports,
    long elapsedMillis,
    Outage outage,
    boolean stopped) {

  /** Whether every transaction reached every living node exactly once. */
  boolean isGood() {
    return refused == 0 && lost() == 0 && duplicates == 0;
  }

  /** The result in one word. {@code STOPPED}: transactions are missing for known reasons. */
  String word() {
    boolean explained = refused == 0 && duplicates == 0 && outage.late() == 0;
    boolean waits = stopped || outage.waiting() > 0;
    return isGood() ? "GOOD" : explained && waits ? "STOPPED" : "BAD";
  }

  /** Explains incomplete transactions of a demo that was stopped early. */
  String open() {
    int underWay = lost() - outage.waiting();
    String waiting =
        outage.waiting() == 0
            ? ""
            : outage.waiting()
                + " of "
                + submitted
                + " transactions wait: "
                + outage.cause()
                + ". Nothing was lost: "
                + outage.remedy()
                + ".";
    String moving = underWay <= 0 ? "" : underWay + " of " + submitted + " were still under way.";
    return (waiting + " " + moving).strip();
  }

  /** Transactions that some living node lacks, for any reason. */
  int lost() {
    return submitted - everywhere - stranded;
  }

  /** Further remarks for people. */
  List<String> remarks() {
    List<String> remarks = new ArrayList<>();
    if (stopped) {
      remarks.add("stopped before its end");
    }
    if (killed > 0) {
      remarks.add("killed nodes, which are not counted: " + killed);
    }
    if (stranded > 0) {
      remarks.add(stranded + " transactions are only on disks of killed nodes");
    }
    if (unanswered > 0) {
      remarks.add(unanswered + " submissions got no answer, because their node was killed");
    }
    return remarks;
  }

  double percentile(double share) {
    return latencies.percentile(share);
  }

  Map<String, Object> toJson() {
    Map<String, Object> latency = new LinkedHashMap<>();
    latency.put("p50", rounded(percentile(0.50)));
    latency.put("p95", rounded(percentile(0.95)));
    latency.put("p99", rounded(percentile(0.99)));
    latency.put("max", rounded(percentile(1.0)));
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("schema", "demo/v1");
    json.put("nodes", nodes);
    json.put("submitted", submitted);
    json.put("deliveredEverywhere", everywhere);
    json.put("lost", lost());
    json.put("duplicateDeliveries", duplicates);
    json.put("latencyMs", latency);
    json.put("wireBytesPerDelivery", Math.round(wireBytesPerDelivery));
    json.put("rungs", transports);
    json.put("discovery", discovery.toJson());
    json.put("elapsedMs", elapsedMillis);
    json.put("result", word().toLowerCase(Locale.ROOT));
    if (outage.waiting() > 0) {
      json.put("waiting", outage.waiting());
      json.put("waitingBecause", outage.cause());
    }
    if (killed > 0) {
      json.put("killed", killed);
      json.put("onKilledNodesOnly", stranded);
      json.put("unanswered", unanswered);
    }
    if (stopped) {
      json.put("stopped", true);
    }
    if (refused > 0) {
      json.put("refused", refused);
    }
    return json;
  }

  private static double rounded(double millis) {
    return Math.round(millis * 100) / 100.0;
  }
}
