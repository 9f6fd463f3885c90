"""How a client reaches the URL of a node."""

from base64 import b64encode
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from ipaddress import ip_address, ip_network
from time import monotonic
from typing import Any
from urllib.parse import SplitResult, quote, unquote_to_bytes, urlsplit

type Resolved = Sequence[Any]  # the result of getaddrinfo

_CONNECT_SECONDS_MIN = 0.5  # for each IP address of a name


class Address:
    """`proxies` are the environment's, as urllib returns them."""

    def __init__(self, url: str, proxies: Mapping[str, str]) -> None:
        parsed = urlsplit(url)
        if not parsed.hostname:
            raise ValueError("an address has no host; pass URLs like http://127.0.0.1:7420")
        self.has_tls = parsed.scheme == "https"
        self.host = parsed.hostname.encode("idna").decode()
        port = parsed.port or (443 if self.has_tls else 80)
        name = f"[{self.host}]" if ":" in self.host else self.host
        self.host_and_port = f"{name}:{port}"
        self.proxy = proxy = None if _is_exempt(parsed, port, proxies) else _proxy(parsed.scheme, proxies)
        self.peer = (proxy.hostname or "", proxy.port or 80) if proxy else (self.host, port)
        self.proxy_headers = _basic("Proxy-Authorization", proxy) if proxy else ""

        # Each request's target begins with the prefix, and its headers with these.
        authority = self.host_and_port if parsed.port else name
        self.prefix = quote(parsed.path.rstrip("/"), safe="/%:@!$&'()*+,;=")
        self.headers = f"Host: {authority}\r\nAccept-Encoding: identity\r\n" + _basic("Authorization", parsed)
        if proxy and not self.has_tls:
            self.prefix = f"http://{authority}{self.prefix}"
            self.headers += self.proxy_headers
        self._failed_at: dict[str, float] = {}  # by IP address

    def record_failure(self, ip: str) -> None:
        self._failed_at[ip] = monotonic()

    def candidates(self, resolved: Resolved, seconds: float) -> Iterator[tuple[int, Any, float]]:
        """Yields the family, the socket address and the time limit for each IP address.

        One that has failed comes after the others, so that it delays only one connection.
        """
        ips = {found[4][0] for found in resolved}
        self._failed_at = failed_at = {ip: at for ip, at in self._failed_at.copy().items() if ip in ips}
        share = max(seconds / len(resolved), min(seconds, _CONNECT_SECONDS_MIN))
        for family, _, _, _, peer in sorted(resolved, key=lambda found: failed_at.get(found[4][0], 0)):
            # After a failure it gets the whole time, since the network may just be slow.
            yield family, peer, seconds if peer[0] in failed_at else share


def _is_exempt(url: SplitResult, port: int, proxies: Mapping[str, str]) -> bool:
    host = url.hostname or ""
    name = f"[{host}]" if ":" in host else host
    for entry in proxies.get("no", "").lower().replace(",", " ").split():
        entry = entry.removeprefix(f"{url.scheme}://").removesuffix(f":{port}")
        if entry in ("*", host, name) or host.endswith("." + entry.lstrip("*.")):
            return True
        with suppress(ValueError):  # one of them is a name
            if ip_address(host) in ip_network(entry, strict=False):
                return True
    try:
        return ip_address(host).is_loopback
    except ValueError:
        return host.rstrip(".") == "localhost"


def _proxy(scheme: str, proxies: Mapping[str, str]) -> SplitResult | None:
    if not (url := proxies.get(scheme) or proxies.get("all")):
        return None
    with suppress(ValueError):  # no error shows the URL, since it may have a password
        proxy = urlsplit(url if "://" in url else f"http://{url}")
        if proxy.scheme == "http" and proxy.hostname and proxy.port != 0:
            return proxy
    raise ValueError(
        f"the environment's proxy for {scheme} is not like http://proxy:3128; correct it,"
        " add the node to no_proxy, or pass an http_client that can use this proxy"
    )


def _basic(header: str, url: SplitResult) -> str:
    if not (url.username or url.password):
        return ""
    user = unquote_to_bytes(f"{url.username}:{url.password or ''}")
    return f"{header}: Basic {b64encode(user).decode()}\r\n"
