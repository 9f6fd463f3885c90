"""The environment's proxies and certificate authorities."""

import socket
import ssl
import struct
import subprocess
import threading
from collections.abc import Iterator
from contextlib import closing
from dataclasses import replace
from pathlib import Path
from traceback import format_exception

import pytest
from clients import MODES, client
from cluster import free_addresses
from proxy import Exchange, Proxy

import firn
from firn import Firn, NewEvent
from firn._address import Address
from firn._http import Request
from firn.testing import binary

EVENT = NewEvent("a-1", "A")
USER, BASIC = "ann:se%40cret@", "Basic YW5uOnNlQGNyZXQ="

each_mode = pytest.mark.parametrize("mode", MODES)


@pytest.fixture(autouse=True)
def without_exemptions(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("no_proxy", "")


@pytest.fixture
def patient_attempts(monkeypatch: pytest.MonkeyPatch) -> None:
    """However short the client's timeout is, each attempt gets the proxy's answer."""
    monkeypatch.setattr(
        "firn._session.Request",
        lambda *fields: replace(Request(*fields), connect_seconds=60, silence_seconds=60),
    )


@pytest.fixture(scope="module")
def certificates(tmp_path_factory: pytest.TempPathFactory) -> Path:
    directory = tmp_path_factory.mktemp("certificates")
    for what in (["ca"], ["node", "n1", "--host=firn.test"]):
        subprocess.run([binary(), "cert", "create", *what, f"--dir={directory}"], check=True)
    return directory


@pytest.fixture(scope="module")
def secured(url: str, certificates: Path) -> Iterator[Proxy]:
    """The node behind TLS, with a certificate for firn.test."""
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(certificates / "node-n1.crt", certificates / "node-n1.key")
    with Proxy(url, tls=tls) as front:
        yield front


@each_mode
def test_a_proxy_gets_the_whole_url(url: str, mode: str, monkeypatch: pytest.MonkeyPatch) -> None:
    with Proxy(url) as proxy:
        monkeypatch.setenv("http_proxy", proxy.url.replace("http://", USER))
        with closing(client(mode, ["http://firn.test"])) as db:
            db.head()
    exchange = proxy.exchanges[-1]
    assert exchange.url.startswith("http://firn.test/v1/head")
    assert (exchange.headers["Host"], exchange.headers["Proxy-Authorization"]) == ("firn.test", BASIC)


@each_mode
def test_tls_goes_through_a_tunnel(
    secured: Proxy, certificates: Path, mode: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("SSL_CERT_FILE", str(certificates / "ca.crt"))
    with Proxy(secured.url, Exchange.tunnel) as proxy:
        monkeypatch.setenv("https_proxy", proxy.url.replace("//", f"//{USER}"))
        with closing(client(mode, ["https://firn.test"])) as db:
            assert db.append(EVENT).position == db.head()
        assert {(e.url, e.headers["Proxy-Authorization"]) for e in proxy.exchanges} == {
            ("firn.test:443", BASIC)
        }
        assert not any("Proxy-Authorization" in exchange.headers for exchange in secured.exchanges)

        with (
            closing(client(mode, ["https://other.test"])) as db,
            pytest.raises(firn.UnauthenticatedError, match="not trusted"),
        ):
            db.head()


@each_mode
@pytest.mark.usefixtures("patient_attempts")
def test_an_append_without_a_tunnel_is_not_sent(url: str, mode: str, monkeypatch: pytest.MonkeyPatch) -> None:
    with Proxy(url, lambda exchange: exchange.reply(407, b"who are you?")) as proxy:
        monkeypatch.setenv("https_proxy", proxy.url)
        with (
            closing(client(mode, ["https://firn.test"], timeout=0.3)) as db,
            pytest.raises(firn.UnavailableError, match="status 407"),
        ):
            db.append(EVENT)
    assert {exchange.url for exchange in proxy.exchanges} == {"firn.test:443"}


@each_mode
def test_a_refusal_that_ends_with_a_reset_is_read(
    url: str, mode: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    def refuse(exchange: Exchange) -> None:
        """Tinyproxy answers a wrong password like this, and closes before it has read the request."""
        exchange.write(b"HTTP/1.0 401 Unauthorized\r\n\r\nwho are you?")
        exchange.handler.connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
        exchange.handler.rfile.close()
        exchange.handler.connection.close()

    with Proxy(url, refuse) as proxy:
        monkeypatch.setenv("http_proxy", proxy.url)
        with (
            closing(client(mode, ["http://firn.test"], timeout=5)) as db,
            pytest.raises(firn.UnauthenticatedError, match="who are you"),
        ):
            db.append(EVENT)


@pytest.mark.usefixtures("patient_attempts")
def test_a_refused_tunnel_carries_no_later_request(url: str, monkeypatch: pytest.MonkeyPatch) -> None:
    stop = threading.Event()

    def refuse(exchange: Exchange) -> None:
        stop.set()  # so the connection does not count as failed
        exchange.reply(407, b"")

    with Proxy(url, refuse) as proxy:
        monkeypatch.setenv("https_proxy", proxy.url)
        with Firn("https://firn.test", token="secret", timeout=0.3) as db:
            assert list(db.follow(stop=stop)) == []
            with pytest.raises(firn.UnavailableError):
                db.head()
    assert {exchange.url for exchange in proxy.exchanges} == {"firn.test:443"}


@pytest.mark.parametrize("start", [f"https://{USER}", f"socks5://{USER}", "http://ann:secret/@"])
def test_an_unusable_proxy_is_refused(start: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("http_proxy", start + free_addresses(1)[0])
    with pytest.raises(ValueError, match="http_client") as raised:
        Firn("http://firn.test").append(EVENT)
    assert "cret" not in "".join(format_exception(raised.value))


@pytest.mark.usefixtures("patient_attempts")
def test_a_member_behind_an_unusable_proxy_is_passed_over(url: str, monkeypatch: pytest.MonkeyPatch) -> None:
    def lose_the_first_response(exchange: Exchange) -> None:
        if exchange.path != "/v1/head" or len(given.to("/head")) > 1:
            exchange.forward()
        else:
            db._session._nodes.learned = ["http://member.test"]

    monkeypatch.setenv("http_proxy", f"socks5://{free_addresses(1)[0]}")
    with Proxy(url, lose_the_first_response) as given, Firn(given.url) as db:
        assert db.head() >= 0


def test_plain_http_needs_no_authorities(url: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("SSL_CERT_FILE", str(tmp_path / "missing.crt"))
    with Firn(url) as db:
        assert db.head() >= 0


def test_loopback_bypasses_a_proxy(url: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("http_proxy", f"http://{free_addresses(1)[0]}")
    for address in (url, url.replace("127.0.0.1", "localhost")):
        with Firn(address) as db:
            assert not db.append(EVENT).repeated


@pytest.mark.parametrize(
    ("host", "proxied"),
    {
        "127.0.0.2": False,
        "[::1]": False,
        "firn.test": True,
        "192.0.2.1": True,
        "192.0.2.2": False,
        "[2001:db8::1]": False,
        "inner.test": False,
        "a.inner.test": False,
        "winner.test": True,
        "below.test": True,
        "a.below.test": False,
        "port.test": True,
        "port.test:7420": False,
        "url.test": False,
        "198.51.100.7": False,
        "[2001:db8:1::7]": False,
    }.items(),
)
def test_which_hosts_use_a_proxy(host: str, proxied: bool) -> None:
    exempt = "Inner.test, .below.test,192.0.2.2,2001:db8::1,port.test:7420,http://url.test"
    exempt += ",198.51.100.0/24,2001:db8:1::/48"
    proxies = {"http": "http://proxy.test", "no": exempt}
    assert bool(Address(f"http://{host}", proxies).proxy) == proxied  # this sends nothing
    assert not Address(f"https://{host}", proxies).proxy
    assert not Address(f"http://{host}", proxies | {"no": "a.test,*"}).proxy
