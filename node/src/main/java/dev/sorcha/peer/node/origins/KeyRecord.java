package dev.sorcha.peer.node.origins;

import dev.sorcha.peer.core.model.PeerName;
import dev.sorcha.peer.net.tls.CertifiedName;
import dev.sorcha.peer.topics.order.KeyStatus;
import dev.sorcha.peer.topics.order.KeyValidity;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What a node remembers of a signing key.
 *
 * @param name its certified name, or empty
 * @param chain the certificates with which it was admitted, if any
 * @param until when that chain expires
 */
record KeyRecord(KeyValidity validity, String name, List<X509Certificate> chain, Instant until) {
  KeyRecord {
    chain = List.copyOf(chain);
  }

  /** Describes a key without a certificate. */
  KeyRecord(KeyValidity validity) {
    this(validity, "", List.of(), Instant.EPOCH);
  }

  KeyRecord with(KeyValidity next) {
    return new KeyRecord(next, name, chain, until);
  }

  byte[] toBytes() {
    var bytes = new ByteArrayOutputStream();
    try (var out = new DataOutputStream(bytes)) {
      out.writeUTF(validity.initial().name());
      out.writeInt(validity.transitions().size());
      for (KeyValidity.Transition transition : validity.transitions()) {
        out.writeLong(transition.afterSequence());
        out.writeLong(transition.since());
        out.writeUTF(transition.status().name());
      }
      out.writeUTF(name);
      out.writeLong(until.getEpochSecond());
      out.writeInt(chain.size());
      for (X509Certificate certificate : chain) {
        out.write(certificate.getEncoded());
      }
    } catch (IOException | CertificateException impossible) {
      throw new IllegalStateException("an accepted certificate cannot be encoded", impossible);
    }
    return bytes.toByteArray();
  }

  /** Returns empty if this runtime cannot read the row, which then counts as missing. */
  static Optional<KeyRecord> parse(byte[] bytes) {
    try (var in = new DataInputStream(new ByteArrayInputStream(bytes))) {
      KeyStatus initial = KeyStatus.valueOf(in.readUTF());
      List<KeyValidity.Transition> transitions = new ArrayList<>();
      for (int left = in.readInt(); left > 0; left--) {
        transitions.add(
            new KeyValidity.Transition(
                in.readLong(), in.readLong(), KeyStatus.valueOf(in.readUTF())));
      }
      String name = in.readUTF();
      Instant until = Instant.ofEpochSecond(in.readLong());
      List<X509Certificate> chain = new ArrayList<>();
      for (int left = in.readInt(); left > 0; left--) {
        chain.add(
            (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in));
      }
      if (name.isEmpty() && !chain.isEmpty()) {
        // Version 0.5.0 saved only the names in URIs.
        name = CertifiedName.ofSubject(chain.getFirst()).map(PeerName::text).orElse("");
      }
      return Optional.of(new KeyRecord(new KeyValidity(initial, transitions), name, chain, until));
    } catch (IOException | CertificateException _) {
      return Optional.empty();
    }
  }
}
