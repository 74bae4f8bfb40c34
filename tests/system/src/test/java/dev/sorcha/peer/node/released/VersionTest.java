package dev.sorcha.peer.node.released;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.node.PeerNode;
import dev.sorcha.peer.support.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Everything has the version of {@code pom.xml}, which {@code build/set-version} changes. */
final class VersionTest {

  @Test
  void nodeHasTheVersion() {
    assertThat(PeerNode.VERSION).isEqualTo(Checkout.version());
  }

  @Test
  void modulesAndExamplesHaveTheVersion() throws IOException {
    List<Path> poms = Checkout.files("pom.xml"::equals);
    assertThat(poms).contains(Checkout.file("examples/ledger/pom.xml"));
    for (Path pom : poms) {
      assertThat(find("<artifactId>sorcha-peer[\\w-]*</artifactId>\\s*<version>([^<$]+)<", pom))
          .as("%s", pom)
          .allMatch(Checkout.version()::equals);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          CHANGELOG.md;                        \\A# Changelog\\s+## (\\S+)
          client-python/pyproject.toml;        (?m)^version = "(.+)"
          client-typescript/package.json;      "version": "(.+)"
          client-typescript/package-lock.json; "sorcha-peer-client",\\s+"version": "(.+)"
          deploy/helm/sorcha-peer/Chart.yaml;  (?m)^(?:version|appVersion): (.+)
          deploy/kubernetes/sorcha-peer.yaml;  (?:/version: "|"sorcha-peer:)(.+)"
          docs/develop/java.md;                <version>(.+)</version>
          docs/operate/backup.md;              sorcha-peer[-_:](\\d+\\.\\d+\\.\\d+(?:-rc\\.\\d+)?)
          docs/operate/deploy.md;              sorcha-peer[-_:](\\d+\\.\\d+\\.\\d+(?:-rc\\.\\d+)?)
          docs/start/install.md;               sorcha-peer[-_:](\\d+\\.\\d+\\.\\d+(?:-rc\\.\\d+)?)
          examples/README.md;                  sorcha-peer-client-(\\S+)\\.tgz
          examples/nodejs/package.json;        "sorcha-peer-client": "(.+)"
          """)
  void fileRepeatsTheVersion(String file, String pattern) throws IOException {
    assertThat(find(pattern, Checkout.file(file))).containsOnly(Checkout.version());
  }

  @Test
  void packageForGitUrlsMatchesTheClient() throws IOException {
    JsonNode root = JsonMapper.shared().readTree(Checkout.read("package.json"));
    JsonNode client = JsonMapper.shared().readTree(Checkout.read("client-typescript/package.json"));

    for (String member : List.of("name", "version", "exports", "engines", "dependencies")) {
      assertThat(root.path(member).toString().replace("./client-typescript/", "./"))
          .as(member)
          .isEqualTo(client.path(member).toString());
    }
  }

  private static List<String> find(String pattern, Path file) throws IOException {
    return Pattern.compile(pattern)
        .matcher(Files.readString(file))
        .results()
        .map(match -> match.group(1))
        .toList();
  }
}
