"""Turns failed attempts into the error that the caller gets."""

import ssl

from . import errors
from ._http import NotSent, Response, TransportError
from ._json import Json


def final_error(error: errors.FirnError, uncertain: bool) -> errors.FirnError:
    if not uncertain:
        return error
    unknown = errors.UnknownError(f"an earlier attempt may have succeeded, but the retry failed: {error}")
    unknown.__cause__ = error
    return unknown


def out_of_time(failures: dict[str, errors.FirnError], uncertain: bool) -> errors.FirnError:
    summary = "; ".join(f"{place}: {failure}" for place, failure in failures.items())
    if uncertain:
        return errors.UnknownError(f"the change may have been made; retry it with the same ids: {summary}")
    return errors.UnavailableError(
        f"no node answered in time; check the addresses and that Firn is running: {summary}"
    )


def from_transport(url: str, lost: TransportError, reached: bool) -> errors.FirnError:
    """Once a node was reached, a bad certificate is one node's fault, which a renewal can repair."""
    message = str(lost)
    cause: BaseException | None = lost
    while cause is not None:
        if isinstance(cause, ssl.SSLCertVerificationError):
            kind = errors.UnavailableError if reached else errors.UnauthenticatedError
            return kind(f"the certificate of {url} is not trusted; check tls_ca: {message}")
        cause = cause.__cause__ or cause.__context__
    return errors.UnavailableError(message) if isinstance(lost, NotSent) else errors.UnknownError(message)


def from_answer(problem: Json) -> errors.FirnError:
    try:
        return errors.from_problem(problem)
    except Exception as error:
        return errors.UnknownError(f"an error's answer is garbled; check the address: {error!r}")


def from_proxy(url: str, response: Response, changes: bool) -> errors.FirnError:
    """Judges an answer that is not Firn's. After a 2xx or a 5xx, a proxy may have passed the request on."""
    status, text = response.status, response.content.decode(errors="replace")
    message = f"status {status} from {url} is not from Firn's API; check the address: {text[:200]!r}"
    may_be_garbled = response.cluster is not None or response.content[:1] in (b"", b"{")
    if status >= 500 or status == 408 or (response.is_success and (changes or may_be_garbled)):
        return errors.UnknownError(message)
    known: dict[int, type[errors.FirnError]] = {
        401: errors.UnauthenticatedError,
        403: errors.ForbiddenError,
        413: errors.TooLargeError,
        429: errors.BusyError,
    }
    return known.get(status, errors.UnsupportedError)(message)
