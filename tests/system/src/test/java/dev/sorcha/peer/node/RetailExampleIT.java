package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.sorcha.peer.support.Checkout;
import dev.sorcha.peer.support.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code examples/retail} in the layout of the tarball, and compares it with its page. */
@Tag("system")
@Timeout(value = 25, unit = TimeUnit.MINUTES)
final class RetailExampleIT {

  private static final String PYTHON = PythonPackage.SYSTEM_PYTHON;
  private static final String EXAMPLE = "share/doc/sorcha-peer/examples/retail";
  private static final String PRINT_TOTALS =
      """
      import psycopg, sys
      query = "SELECT shop, count(*), sum(cents) FROM retail_sales GROUP BY shop ORDER BY shop"
      with psycopg.connect(sys.argv[1]) as db:
          for row in db.execute(query):
              print(*row)
      """;

  /** Stores two sales in databases of three encodings, as a role that cannot create tables. */
  private static final String STORE_AS_CLERK =
      """
      import psycopg, sys
      from test_handlers import SALE, Reject, Sales, message
      server = psycopg.connect(sys.argv[1], autocommit=True)
      server.execute("CREATE ROLE clerk LOGIN")
      for encoding in ("utf8", "latin1", "sql_ascii"):
          server.execute(f"CREATE DATABASE {encoding} ENCODING '{encoding}' TEMPLATE template0")
          url = sys.argv[1].replace("/postgres?", f"/{encoding}?")
          owner = Sales(url, create=True).db
          owner.execute("REVOKE CREATE ON SCHEMA public FROM PUBLIC")
          owner.execute("GRANT SELECT, INSERT ON retail_sales TO clerk")
          sales = Sales(url.replace("user=test", "user=clerk"), create=True)
          for receipt, article in enumerate(("1 " + chr(0x20AC), "tea")):
              try:
                  sales.store(message({**SALE, "receipt": str(receipt), "article": article}))
              except Reject as reason:
                  print(encoding, reason)
          print(encoding, ascii([row[2] for row in sales.rows()]))
      """;

  @TempDir Path root;

  @BeforeEach
  void copyExample() throws IOException {
    assumeTrue(Files.isExecutable(Path.of(PYTHON)), "python3 is not installed");
    Path example = Files.createDirectories(root.resolve(EXAMPLE));
    for (Path source : sources()) {
      Files.copy(source, example.resolve(source.getFileName()));
    }
    PythonPackage.copyTo(example.resolve("../../client-python").normalize());
  }

  @Test
  void demoPrintsWhatThePageShowsAndPostgresHasEachSaleOnce(@TempDir Path database)
      throws Exception {
    InstalledProgram.in(root.resolve("bin"));
    PostgresServer server = startPostgres(database);
    try {
      assertThat(python("demo.py", server.url())).isEqualTo(blocks("text").getFirst());
      assertThat(python("-c", PRINT_TOTALS, server.url()).lines())
          .containsExactly("shop-1 30 8400", "shop-2 20 4000", "shop-3 10 2700");
    } finally {
      server.stop();
    }
  }

  @Test
  void salesAreStoredByALimitedRoleAndInAnyEncoding(@TempDir Path database) throws Exception {
    PostgresServer server = startPostgres(database);
    try {
      assertThat(withPackage("-c", STORE_AS_CLERK, server.url()).output().lines())
          .containsExactly(
              "utf8 ['1 \\u20ac', 'tea']",
              "latin1 receipt or article: the database's encoding lacks a character; use UTF8",
              "latin1 ['tea']",
              "sql_ascii ['1 \\u20ac', 'tea']");
    } finally {
      server.stop();
    }
  }

  @Test
  @Tag("long")
  void demoPrintsTheSameOnSqlite() throws Exception {
    InstalledProgram.in(root.resolve("bin"));

    assertThat(python("demo.py")).isEqualTo(blocks("text").getFirst());
  }

  @Test
  void handlersPassTheirOwnTestsOnSqlite() throws Exception {
    assertThat(withPackage("-m", "unittest").errors()).containsPattern("Ran [1-9]\\d* tests");
  }

  @Test
  void codeOnThePageIsFromTheExample() throws IOException {
    StringBuilder code = new StringBuilder();
    for (Path source : sources()) {
      code.append(Files.readString(source));
    }

    assertThat(blocks("python"))
        .isNotEmpty()
        .allSatisfy(block -> assertThat(code).containsIgnoringWhitespaces(block));
  }

  private static PostgresServer startPostgres(Path folder) throws Exception {
    assumeTrue(PostgresServer.findPrograms().isPresent(), "postgresql is not installed");
    assumeTrue(
        Command.of(PYTHON, "-c", "import psycopg").run().exitCode() == 0,
        "python3-psycopg is not installed");
    return PostgresServer.start(folder);
  }

  private static List<Path> sources() throws IOException {
    try (Stream<Path> files = Files.list(Checkout.file("examples/retail"))) {
      return files.filter(file -> file.toString().endsWith(".py")).toList();
    }
  }

  private static List<String> blocks(String language) throws IOException {
    return Pattern.compile("(?s)```" + language + "\n(.*?)```")
        .matcher(Checkout.read("examples/retail/README.md"))
        .results()
        .map(block -> block.group(1))
        .toList();
  }

  /** Runs a Python that lacks the package, as the demo's users do. */
  private String python(String... arguments) {
    return run(PYTHON, arguments).output();
  }

  private Command.Ended withPackage(String... arguments) throws IOException {
    return run(PythonPackage.installIn(root.resolve("python")).toString(), arguments);
  }

  /** Runs Python in the example's folder, and expects success. */
  private Command.Ended run(String python, String... arguments) {
    return Command.of(python, "-u", List.of(arguments))
        .in(root.resolve(EXAMPLE))
        .separateErrors()
        // A mistake in the example must not make the test contact public servers or the router.
        .with(Command.NO_ADDRESS_LOOKUP)
        .with("PIP_NO_INDEX", "1")
        .timeout(Duration.ofMinutes(20))
        .succeed();
  }
}
