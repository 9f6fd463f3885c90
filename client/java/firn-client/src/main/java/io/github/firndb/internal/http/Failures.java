package io.github.firndb.internal.http;

import io.github.firndb.error.BusyException;
import io.github.firndb.error.FirnException;
import io.github.firndb.error.ForbiddenException;
import io.github.firndb.error.TooLargeException;
import io.github.firndb.error.UnauthenticatedException;
import io.github.firndb.error.UnavailableException;
import io.github.firndb.error.UnknownOutcomeException;
import io.github.firndb.error.UnsupportedException;
import io.github.firndb.json.Json;
import java.io.IOException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import org.jspecify.annotations.Nullable;

/** Turns what goes wrong on the way to a node into exceptions that say whether to retry. */
final class Failures {
  private Failures() {}

  /** The address leads to another cluster. */
  static final class OtherClusterException extends UnavailableException {
    private static final long serialVersionUID = 1;

    OtherClusterException(String message) {
      super(message);
    }
  }

  /** The node shows too low a cluster version. It may only lag, so another one may still do. */
  static final class OldNodeException extends UnavailableException {
    private static final long serialVersionUID = 1;

    OldNodeException(String message) {
      super(message);
    }
  }

  static FirnException causedBy(@Nullable Throwable cause, FirnException error) {
    error.initCause(cause);
    return error;
  }

  /**
   * Classifies a request without a complete response.
   *
   * @param reached whether any node has ever answered. From then on, a bad certificate is one
   *     node's fault, which a renewal can repair.
   */
  static FirnException ofNetwork(String url, IOException lost, boolean sent, boolean reached) {
    String message = lost instanceof ConnectException ? "cannot connect" : lost.toString();
    boolean untrusted = false;
    for (Throwable cause = lost; cause != null && !untrusted; cause = cause.getCause()) {
      if (cause instanceof CertificateException) {
        untrusted = true;
        message =
            "the certificate of "
                + url
                + " is not trusted; check tlsCa and the host name: "
                + cause.getMessage();
      } else if (cause instanceof UnknownHostException) {
        message = "the host name cannot be resolved";
      }
    }
    if (sent) {
      return causedBy(lost, new UnknownOutcomeException(message));
    }
    return causedBy(
        lost,
        untrusted && !reached
            ? new UnauthenticatedException(message)
            : new UnavailableException(message));
  }

  /** Classifies a response that is not a result. */
  static FirnException ofResponse(String url, Response response, boolean changes) {
    Json problem = response.json();
    if (problem == null || problem.find("kind").filter(Json::isString).isEmpty()) {
      return ofProxy(url, response, changes);
    }
    try {
      return FirnException.fromProblem(problem);
    } catch (RuntimeException malformed) {
      return causedBy(malformed, ofProxy(url, response, changes));
    }
  }

  /** After a 2xx or a 5xx, a proxy may have passed the request on. */
  private static FirnException ofProxy(String url, Response response, boolean changes) {
    int status = response.status();
    String text = response.excerpt();
    String what =
        status / 100 == 3 ? " is a redirect, which is never followed" : " is not from Firn's API";
    String message =
        "status " + status + " from " + url + what + "; check the address: \"" + text + "\"";
    boolean mayBeResult = text.isEmpty() || text.startsWith("{") || response.clusterId() != null;
    boolean mayBeDone = response.isSuccess() && (changes || mayBeResult);
    if (status >= 500 || status == 408 || mayBeDone) {
      return new UnknownOutcomeException(message);
    }
    return switch (status) {
      case 401, 407 -> new UnauthenticatedException(message);
      case 403 -> new ForbiddenException(message);
      case 413 -> new TooLargeException(message);
      case 429 -> new BusyException(message);
      default -> new UnsupportedException(message);
    };
  }
}
