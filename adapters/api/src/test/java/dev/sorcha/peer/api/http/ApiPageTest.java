package dev.sorcha.peer.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.api.auth.Right;
import dev.sorcha.peer.api.grpc.CallRights;
import dev.sorcha.peer.api.grpc.GrpcErrors;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.support.Checkout;
import dev.sorcha.peer.support.GeneratedPart;
import dev.sorcha.peer.wire.node.v1.NodeServiceGrpc;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * {@code docs/reference/api.md} has every route, gRPC call and error code of the program, and no
 * others.
 */
final class ApiPageTest {

  private static final Pattern CODE = Pattern.compile("`([^`]+)`");
  private static final Pattern REQUEST = Pattern.compile("`(GET|POST|DELETE) (/[^`]+)`");
  private static final Pattern CURL = Pattern.compile("curl ([^\\n#]*)\\$API(/[^\\s\"?]+)");
  private static final Pattern OPTION = Pattern.compile("-X (\\w+)");
  private static final Pattern CALL = Pattern.compile("[`/]([A-Z][a-z]\\w+)[`\\s]");

  /** {@code -Dupdate} writes the table. {@link RightsIT} shows that routes need these rights. */
  @Test
  void tableHasEveryRouteWithItsRight() throws IOException {
    GeneratedPart.check(Checkout.file("docs/reference/api.md"), ApiPageTest.class, routes());
  }

  /** Returns a table in which the routes of a subject share a row if they need the same. */
  private static String routes() {
    record Row(String subject, String method, String right) {}
    Map<Row, List<String>> rows = new LinkedHashMap<>();
    for (Route route : Route.all()) {
      String subject = route.right().isPresent() ? route.path().split("/", -1)[3] : "";
      Row row = new Row(subject, route.method(), route.right().map(Right::word).orElse("none"));
      rows.computeIfAbsent(row, _ -> new ArrayList<>()).add("`" + route.path() + "`");
    }
    StringBuilder table = new StringBuilder("| method | path | right |\n|---|---|---|\n");
    rows.forEach((row, paths) ->
        table.append(
            "| `"
                + row.method()
                + "` | "
                + String.join(", ", paths)
                + " | "
                + row.right()
                + " |\n"));
    return table.toString();
  }

  @Test
  void everyNoteBelongsToAnOperation() {
    assertThat(OpenApi.notes().stringPropertyNames())
        .isNotEmpty()
        .isSubsetOf(Operations.ALL.stream().map(Operation::id).toList());
  }

  @Test
  void examplesCallRoutesThatExist() throws IOException {
    List<Route> examples = new ArrayList<>();
    for (Path file : Checkout.files(name -> name.endsWith(".md"))) {
      find(CURL, Files.readString(file))
          .forEach(found -> examples.add(example(found.group(1), found.group(2))));
    }
    find(REQUEST, page() + Checkout.read("design/client-protocol.md"))
        .forEach(found -> examples.add(new Route(found.group(1), found.group(2))));
    List<Route> routes = Route.all();

    assertThat(examples)
        .hasSizeGreaterThan(20)
        .allSatisfy(example ->
            assertThat(routes)
                .anyMatch(route ->
                    route.method().equals(example.method()) && route.serves(example.path())));
  }

  private static Route example(String options, String path) {
    boolean sends = options.contains(" -d ") || options.contains("--data");
    String method =
        find(OPTION, options)
            .map(found -> found.group(1))
            .findFirst()
            .orElse(sends ? "POST" : "GET");
    return new Route(method, "/api/v1" + path);
  }

  @Test
  void tableHasEveryGrpcCall() throws IOException {
    List<String> calls =
        NodeServiceGrpc.getServiceDescriptor().getMethods().stream()
            .map(MethodDescriptor::getBareMethodName)
            .toList();
    List<List<String>> rows =
        rows("gRPC").stream().filter(row -> Right.of(row.get(1)).isPresent()).toList();
    List<String> listed = rows.stream().flatMap(row -> codes(row.getFirst()).stream()).toList();

    assertThat(listed).containsExactlyInAnyOrderElementsOf(calls);
    assertThat(rows)
        .allSatisfy(row ->
            assertThat(codes(row.getFirst()))
                .extracting(call -> CallRights.CALLS.get(call))
                .containsOnly(Right.of(row.get(1)).orElseThrow()));
    assertThat(find(CALL, section("gRPC")).map(found -> found.group(1))).isSubsetOf(calls);
  }

  /** A blank cell says that no gRPC call ends with this code. */
  @Test
  void tableHasEveryErrorCode() throws IOException {
    List<List<String>> rows = rows("Errors");

    assertThat(rows)
        .extracting(row -> codes(row.getFirst()).getFirst())
        .containsExactlyInAnyOrderElementsOf(
            Arrays.stream(ErrorCode.values()).map(ErrorCode::name).toList());
    assertThat(rows)
        .allSatisfy(row -> {
          ErrorCode code = ErrorCode.valueOf(codes(row.getFirst()).getFirst());
          assertThat(row.get(1)).startsWith(Integer.toString(code.httpStatus()));
          assertThat(row.get(2)).isIn("", "`" + GrpcErrors.status(code, "").getCode() + "`");
        });
  }

  /** The cells of the tables of a section, without their heads. */
  private static List<List<String>> rows(String heading) throws IOException {
    List<String> lines = section(heading).lines().toList();
    List<List<String>> rows = new ArrayList<>();
    for (int i = 0; i < lines.size(); i++) {
      boolean isHead = i + 1 < lines.size() && lines.get(i + 1).startsWith("|---");
      if (lines.get(i).startsWith("| ") && !isHead) {
        String line = lines.get(i);
        rows.add(
            Arrays.stream(line.substring(1, line.length() - 1).split("\\|", -1))
                .map(String::strip)
                .toList());
      }
    }
    return rows;
  }

  private static String section(String heading) throws IOException {
    String after = page().split("\n## " + heading + "\n", 2)[1];
    return after.split("\n## ", 2)[0];
  }

  private static List<String> codes(String cell) {
    return find(CODE, cell).map(found -> found.group(1)).toList();
  }

  private static Stream<MatchResult> find(Pattern pattern, String text) {
    return pattern.matcher(text).results();
  }

  private static String page() throws IOException {
    return Files.readString(Checkout.file("docs/reference/api.md"));
  }
}
