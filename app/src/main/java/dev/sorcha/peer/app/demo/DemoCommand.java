package dev.sorcha.peer.app.demo;

import dev.sorcha.peer.app.input.TransactionLines;
import dev.sorcha.peer.core.model.Transport;
import dev.sorcha.peer.net.faults.TcpModel;
import dev.sorcha.peer.node.StartException;
import java.io.Console;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code demo}: a network in this process, a load, and a verdict as exit code. */
@Command(
    name = "demo",
    description = {
      "Run real nodes in this process and watch transactions spread.",
      "",
      "Each node has its own key, data folder, store and sockets on loopback, with mutual TLS. The"
          + " demo contacts no other machine and removes its data at the end. Up to 50 nodes form a"
          + " private network with a subscriber and an archive node, and the dashboard shows them"
          + " all.",
      "",
      "In a terminal, single keys change the network: k kills a node, p starts a partition, h heals"
          + " it, f blocks or unblocks gRPC at a node, o takes a node offline or back online, +"
          + " adds a node, t traces the last transaction, q quits.",
      ""
    },
    footer = {
      "",
      "Exit codes: 0 every transaction reached every living node once; 1 otherwise; 2 wrong usage.",
      "",
      "Examples:",
      "  sorcha-peer demo",
      "  sorcha-peer demo --nodes 20 --transactions 500 --rate 100 --output json",
      "  sorcha-peer demo --for 120           leaves time to try the keys",
      "  sorcha-peer demo --latency 40+-10 --loss 1 --partition 10",
      "  sorcha-peer demo --input FILE        each line of the file is a transaction"
    },
    mixinStandardHelpOptions = true,
    sortOptions = false)
public final class DemoCommand implements Callable<Integer> {

  /** {@code 40}, {@code 40ms}, {@code 40±10}, and {@code 40+-10} for keyboards without ±. */
  private static final Pattern LATENCY =
      Pattern.compile("(\\d+(?:\\.\\d+)?)(?:ms)?(?:(?:±|\\+-)(\\d+(?:\\.\\d+)?)(?:ms)?)?");

  private static final String LEVEL = "SORCHA_PEER_LOG";

  /** Limit for all lines of an input together, which are in memory while the demo runs. */
  private static final int MAX_INPUT_BYTES = 64 << 20;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--nodes",
      paramLabel = "N",
      defaultValue = "8",
      description = "Number of nodes, 2 to 200 (${DEFAULT-VALUE}).")
  private int nodes;

  @Option(
      names = "--transactions",
      paramLabel = "N",
      defaultValue = "200",
      description = "Number of transactions (${DEFAULT-VALUE}).")
  private int transactions;

  @Option(
      names = "--rate",
      paramLabel = "R",
      defaultValue = "50",
      description = "Transactions per second, all nodes together (${DEFAULT-VALUE}).")
  private double rate;

  @Option(
      names = "--size",
      paramLabel = "BYTES",
      defaultValue = "1024",
      description = "Bytes of each transaction, 4 to 1048576 (${DEFAULT-VALUE}).")
  private int size;

  @Option(
      names = "--for",
      paramLabel = "SECONDS",
      description = "Submit for this time, regardless of --transactions.")
  private @Nullable Integer seconds;

  @Option(
      names = "--input",
      paramLabel = "FILE",
      description = "Submit each line of this file as a transaction, except blank lines.")
  private @Nullable Path input;

  @Option(
      names = "--seed",
      paramLabel = "S",
      defaultValue = "1",
      description = "Seed of bytes, origins and losses (${DEFAULT-VALUE}).")
  private long seed;

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FORM",
      defaultValue = "text",
      description = "text or json: one object per line, the verdict last (${DEFAULT-VALUE}).")
  private Output output = Output.text;

  @Option(
      names = "--block",
      paramLabel = "WAY",
      description = "grpc-stream or grpc: every third node refuses it without announcing that.")
  private @Nullable String block;

  @Option(
      names = "--latency",
      paramLabel = "MS",
      description =
          "Latency between nodes in one direction, 0 to 10000: 40, or 40+-10 with jitter.")
  private @Nullable String latency;

  @Option(
      names = "--loss",
      paramLabel = "PERCENT",
      defaultValue = "0",
      description = "Lost TCP segments, which are sent again later, 0 to 50.")
  private double loss;

  @Option(
      names = "--partition",
      paramLabel = "SECONDS",
      description = "Length of a partition, which begins in the middle of the load.")
  private @Nullable Integer partition;

  @Option(
      names = "--keep",
      paramLabel = "DIR",
      description = "Keep the nodes' data in this folder.")
  private @Nullable Path keep;

  /** Format of the output; the names are the values of the option. */
  public enum Output {
    text,
    json
  }

  /** Protocols that some servers refuse; the names are the values of the option. */
  enum Block {
    GRPC_STREAM,
    GRPC;

    /** The remaining protocols. */
    Set<Transport> served() {
      return switch (this) {
        case GRPC_STREAM -> Set.of(Transport.GRPC, Transport.REST);
        case GRPC -> Set.of(Transport.REST);
      };
    }

    static Optional<Block> of(String text) {
      return switch (text) {
        case "grpc-stream" -> Optional.of(GRPC_STREAM);
        case "grpc" -> Optional.of(GRPC);
        default -> Optional.empty();
      };
    }
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    check();
    DemoSettings settings = settings();
    quieten();
    try {
      return run(settings).filter(DemoVerdict::isGood).isPresent() ? 0 : 1;
    } catch (StartException problem) {
      System.err.println(problem.stage() + "  FAIL  " + problem.getMessage());
      return 1;
    } catch (RuntimeException failure) {
      if (!DemoNetwork.isExiting()) {
        throw failure;
      }
      return 1;
    }
  }

  private Optional<DemoVerdict> run(DemoSettings settings)
      throws StartException, IOException, InterruptedException {
    DemoScreen.Form form = form(output, isTerminal(), System.getenv("TERM"));
    if (form != DemoScreen.Form.LIVE) {
      return new DemoRun(settings, new DemoScreen(System.out, form), Optional.empty()).run();
    }
    Optional<DemoTerminal> terminal = DemoTerminal.open();
    if (terminal.isEmpty()) {
      try (DemoLog _ = DemoLog.open()) {
        return new DemoRun(
                settings, new DemoScreen(System.out, DemoScreen.Form.LIVE), Optional.empty())
            .run();
      }
    }
    try (DemoLog _ = DemoLog.open();
        DemoTerminal opened = terminal.get()) {
      return new DemoRun(
              settings,
              new DemoScreen(System.out, DemoScreen.Form.LIVE, opened::columns, opened::rows),
              Optional.of(DemoKeys.from(opened::key)))
          .run();
    }
  }

  /**
   * Returns the form of the output.
   *
   * @param terminal whether standard output is a terminal
   * @param type value of {@code TERM}; a dumb terminal cannot redraw lines
   */
  static DemoScreen.Form form(Output output, boolean terminal, @Nullable String type) {
    if (output == Output.json) {
      return DemoScreen.Form.JSON;
    }
    return terminal && !"dumb".equals(type) ? DemoScreen.Form.LIVE : DemoScreen.Form.LINES;
  }

  /**
   * Silences the log, because a demo does not show what many nodes report about each other. Must
   * run before the first logger is created, which reads the level.
   */
  public static void quieten() {
    if (!isLevelChosen(System.getenv(LEVEL), System.getProperty(LEVEL))) {
      System.setProperty(LEVEL, "error");
    }
  }

  /** Whether a user chose a level. Otherwise the program has set the default. */
  static boolean isLevelChosen(@Nullable String environment, @Nullable String property) {
    boolean usual = property == null || property.equals("info");
    return !usual || (environment != null && !environment.isBlank());
  }

  private static boolean isTerminal() {
    return Optional.ofNullable(System.console()).map(Console::isTerminal).orElse(false);
  }

  private void check() {
    require(nodes >= 2 && nodes <= 200, "--nodes", nodes, "2..200");
    require(
        transactions >= 1 && transactions <= 1_000_000,
        "--transactions",
        transactions,
        "1..1000000");
    require(rate > 0 && rate <= 100_000, "--rate", rate, "over 0, up to 100000");
    require(size >= 4 && size <= 1 << 20, "--size", size, "4..1048576");
    require(seconds == null || seconds > 0, "--for", seconds, ">= 1");
    require(block == null || Block.of(block).isPresent(), "--block", block, "grpc-stream or grpc");
    require(loss >= 0 && loss <= 50, "--loss", loss, "0..50");
    require(
        latency == null || tcp(latency, 0).isPresent(),
        "--latency",
        latency,
        "0..10000, or 40+-10 for 30 to 50");
    require(partition == null || partition > 0, "--partition", partition, ">= 1");
  }

  private void require(boolean holds, String option, @Nullable Object value, String expected) {
    if (!holds) {
      throw new ParameterException(
          spec.commandLine(), option + ": " + value + " (expected: " + expected + ")");
    }
  }

  private DemoSettings settings() throws IOException {
    return new DemoSettings(
        nodes,
        transactions,
        rate,
        size,
        Optional.ofNullable(seconds).map(Duration::ofSeconds),
        input == null ? Optional.empty() : Optional.of(lines(input)),
        seed,
        Optional.ofNullable(block).flatMap(Block::of).map(Block::served),
        Optional.ofNullable(keep),
        tcp(latency == null ? "0" : latency, loss / 100).orElseThrow(),
        Optional.ofNullable(partition).map(Duration::ofSeconds));
  }

  /** Empty if the text is no latency, or out of range. */
  static Optional<TcpModel> tcp(String latency, double loss) {
    Matcher matcher = LATENCY.matcher(latency);
    if (!matcher.matches()) {
      return Optional.empty();
    }
    double millis = Double.parseDouble(matcher.group(1));
    double jitter = matcher.group(2) == null ? 0 : Double.parseDouble(matcher.group(2));
    return millis <= 10_000 && jitter <= millis
        ? Optional.of(new TcpModel(millis, jitter, loss))
        : Optional.empty();
  }

  /** Reads lines as {@code submit --lines} does. */
  private List<byte[]> lines(Path file) throws IOException {
    try {
      return TransactionLines.all(file, MAX_INPUT_BYTES);
    } catch (TransactionLines.Refused refused) {
      throw new ParameterException(spec.commandLine(), "--input: " + refused.getMessage(), refused);
    }
  }
}
