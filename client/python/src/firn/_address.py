"""What a client knows about the URL of a node."""

from collections.abc import Iterator, Mapping, Sequence
from ipaddress import ip_address
from time import monotonic
from typing import Any

import httpx

_CONNECT_SECONDS_MIN = 0.5  # for each IP address of a name


class Address:
    """`proxies` are the environment's, as urllib returns them."""

    def __init__(self, url: str, proxies: Mapping[str, str]) -> None:
        parsed = httpx.URL(url)
        self.has_tls = parsed.scheme == "https"
        self.host = parsed.raw_host.decode()
        self.port = parsed.port or (443 if self.has_tls else 80)
        self.authority = parsed.netloc.decode()
        self.prefix = parsed.raw_path.decode().rstrip("/")
        self.may_use_proxy = _may_use_proxy(parsed.scheme, parsed.host, proxies)
        self.needs_httpx = self.may_use_proxy or bool(parsed.userinfo) or not self.host
        self._failed_at: dict[str, float] = {}  # by IP address

    def record_failure(self, ip: str) -> None:
        self._failed_at[ip] = monotonic()

    def candidates(self, resolved: Sequence[Any], seconds: float) -> Iterator[tuple[int, Any, float]]:
        """Yields the family, the socket address and the time limit for each result of getaddrinfo.

        One that has failed comes after the others, so that it delays only one connection.
        """
        ips = {found[4][0] for found in resolved}
        self._failed_at = failed_at = {ip: at for ip, at in self._failed_at.copy().items() if ip in ips}
        share = max(seconds / len(resolved), min(seconds, _CONNECT_SECONDS_MIN))
        for family, _, _, _, peer in sorted(resolved, key=lambda found: failed_at.get(found[4][0], 0)):
            # After a failure it gets the whole time, since the network may just be slow.
            yield family, peer, seconds if peer[0] in failed_at else share


def _may_use_proxy(scheme: str, host: str, proxies: Mapping[str, str]) -> bool:
    """Knows only the plain forms of no_proxy. httpx evaluates the others."""
    if not (proxies.get(scheme) or proxies.get("all")):
        return False
    exempt = [entry.strip().lower() for entry in proxies.get("no", "").split(",")]
    if "*" in exempt or host in exempt:
        return False
    try:
        return not ip_address(host).is_loopback
    except ValueError:
        domains = tuple("." + entry.removeprefix(".") for entry in exempt if entry not in ("", "localhost"))
        return host.rstrip(".") != "localhost" and not host.endswith(domains)
