package dev.sorcha.peer.sinks;

import dev.sorcha.peer.support.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The files of a broker and its clients, in the forms in which cloud brokers hand them out. */
record BridgeCertificates(Path folder) {

  private static final String SCRIPT =
      """
      set -e
      authority=basicConstraints=critical,CA:TRUE
      issue() {
        echo "$3" >extensions
        openssl req -new -key "$1.key" -subj "/CN=$1" |
          openssl x509 -req -CA "$2.crt" -CAkey "$2.key" -days "${4:-2}" -extfile extensions -out "$1.crt"
      }
      for name in ca stranger; do
        openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj "/CN=$name" -keyout $name.key -out $name.crt
      done
      for name in broker intermediate pkcs8 expired; do
        openssl genpkey -algorithm ec -pkeyopt ec_paramgen_curve:prime256v1 -out $name.key
      done
      openssl genrsa -traditional -out pkcs1.key 2048
      openssl ecparam -genkey -name secp384r1 -out sec1.key
      openssl genpkey -algorithm ed25519 -out ed25519.key
      issue broker ca subjectAltName=IP:127.0.0.1
      issue intermediate ca $authority
      issue pkcs1 ca extendedKeyUsage=clientAuth
      issue pkcs8 ca extendedKeyUsage=clientAuth
      issue ed25519 ca extendedKeyUsage=clientAuth
      issue expired ca extendedKeyUsage=clientAuth 0
      issue sec1 intermediate extendedKeyUsage=clientAuth
      cat sec1.crt intermediate.crt >chain.crt
      cat intermediate.crt sec1.crt >reversed.crt
      cat sec1.crt stranger.crt >unrelated.crt
      cat pkcs8.key pkcs8.crt >both.pem
      cat pkcs8.key pkcs1.key >two.key
      head -n 3 pkcs8.key >cut.key
      openssl pkey -in pkcs8.key -pubout -out public.key
      openssl pkey -in pkcs8.key -aes128 -passout pass:hunter2 -out encrypted.key
      openssl rsa -in pkcs1.key -traditional -aes128 -passout pass:hunter2 -out encrypted-pkcs1.key
      """;

  static BridgeCertificates create(Path folder) throws IOException {
    Command.of("sh", "-c", SCRIPT).in(Files.createDirectories(folder)).succeed();
    return new BridgeCertificates(folder);
  }

  Path file(String name) {
    return folder.resolve(name);
  }

  /** Returns the lines of the section {@code mqtt} for two files, of which the key may be none. */
  String settings(String certificate, String key) {
    return "  certificate: %s\n".formatted(file(certificate))
        + (key.isEmpty() ? "" : "  key: %s\n".formatted(file(key)));
  }
}
