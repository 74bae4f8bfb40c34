package dev.sorcha.peer.base.facts;

import dev.sorcha.peer.core.boundary.Exclusion;
import java.security.cert.CertificateException;

/** This node refuses the certificate of a peer that it dialled. */
public final class ExcludedException extends CertificateException {

  private static final long serialVersionUID = 1L;

  private final Exclusion why;

  public ExcludedException(Admission.Refused refused) {
    super(refused.detail());
    this.why = refused.why();
  }

  /** The cause. */
  public Exclusion why() {
    return why;
  }
}
