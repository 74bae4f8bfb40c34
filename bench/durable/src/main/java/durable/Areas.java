package durable;

import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordedFrame;
import jdk.jfr.consumer.RecordingFile;

/** Prints the CPU time in a recording by area, thread and method. */
final class Areas {

  /** Beginnings of class names; the innermost frame that has one of them decides. */
  private static final Map<String, List<String>> AREAS = new LinkedHashMap<>();

  static {
    AREAS.put("TLS", List.of("io.netty.internal.tcnative", "io.netty.handler.ssl"));
    AREAS.put("store", List.of("dev.sorcha.peer.store", "org.sqlite"));
    AREAS.put("core", List.of("dev.sorcha.peer.core", "dev.sorcha.peer.base.loop"));
    AREAS.put("local API, our part", List.of("dev.sorcha.peer.api"));
    AREAS.put(
        "peer port, our part",
        List.of("dev.sorcha.peer.net.peerport", "dev.sorcha.peer.net.tls"));
    AREAS.put("other parts of ours", List.of("dev.sorcha.peer"));
    AREAS.put("HTTP/1.1 server", List.of("io.javalin", "org.eclipse.jetty"));
    AREAS.put("HTTP/2, gRPC, sockets", List.of("io.grpc", "io.netty", "com.google.protobuf"));
  }

  private Areas() {}

  static void print(Path recording, double fromSeconds) throws IOException {
    Map<String, Map<String, Integer>> byThread = new TreeMap<>();
    Map<String, Integer> areas = new TreeMap<>();
    Map<String, Integer> methods = new TreeMap<>();
    int all = 0;
    try (RecordingFile file = new RecordingFile(recording)) {
      java.time.Instant first = null;
      while (file.hasMoreEvents()) {
        RecordedEvent event = file.readEvent();
        if (!event.getEventType().getName().equals("jdk.CPUTimeSample")) {
          continue;
        }
        first =
            first == null || event.getStartTime().isBefore(first) ? event.getStartTime() : first;
        if (event.getStartTime().isBefore(first.plusMillis((long) (fromSeconds * 1000)))) {
          continue;
        }
        List<RecordedFrame> frames =
            event.getStackTrace() == null ? List.of() : event.getStackTrace().getFrames();
        String thread =
            event.getThread("eventThread") == null
                ? "?"
                : event.getThread("eventThread").getJavaName();
        thread =
            thread == null || thread.isEmpty()
                ? "virtual or native"
                : thread.replaceAll("\\d+", "N");
        String area = area(frames);
        all++;
        areas.merge(area, 1, Integer::sum);
        byThread.computeIfAbsent(thread, key -> new TreeMap<>()).merge(area, 1, Integer::sum);
        if (!frames.isEmpty()) {
          methods.merge(area + ": " + name(frames.get(0)), 1, Integer::sum);
        }
      }
    }
    System.out.println(all + " samples");
    print(areas, all, 20);
    Map<String, Integer> threads = new TreeMap<>();
    byThread.forEach(
        (thread, parts) ->
            parts.forEach(
                (area, count) -> threads.merge(thread + " / " + area, count, Integer::sum)));
    print(threads, all, 30);
    print(methods, all, 40);
  }

  private static void print(Map<String, Integer> counts, int all, int max) {
    System.out.println();
    counts.entrySet().stream()
        .sorted(Map.Entry.<String, Integer>comparingByValue().reversed())
        .limit(max)
        .forEach(
            entry ->
                System.out.println(
                    String.format(
                        Locale.ROOT,
                        "%5.1f %%  %s",
                        100.0 * entry.getValue() / all,
                        entry.getKey())));
  }

  private static String name(RecordedFrame frame) {
    return frame.getMethod().getType().getName() + "." + frame.getMethod().getName();
  }

  private static String area(List<RecordedFrame> frames) {
    for (RecordedFrame frame : frames) {
      String type = frame.getMethod().getType().getName();
      for (Map.Entry<String, List<String>> area : AREAS.entrySet()) {
        if (area.getValue().stream().anyMatch(type::startsWith)) {
          return area.getKey();
        }
      }
    }
    return frames.isEmpty() ? "no Java frame" : "the JDK alone";
  }
}
