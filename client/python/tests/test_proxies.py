"""The environment's proxies and certificate authorities."""

import ssl
import subprocess
import threading
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest
from clients import MODES, client
from cluster import free_addresses
from proxy import Exchange, Proxy

import firn
from firn import Firn, NewEvent
from firn._address import Address
from firn.testing import binary

EVENT = NewEvent("a-1", "A")
USER, BASIC = "ann:se%40cret@", "Basic YW5uOnNlQGNyZXQ="

each_mode = pytest.mark.parametrize("mode", MODES)


@pytest.fixture(autouse=True)
def without_exemptions(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("no_proxy", "")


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
def test_an_append_without_a_tunnel_is_not_sent(url: str, mode: str, monkeypatch: pytest.MonkeyPatch) -> None:
    with Proxy(url, lambda exchange: exchange.reply(407, b"who are you?")) as proxy:
        monkeypatch.setenv("https_proxy", proxy.url)
        with (
            closing(client(mode, ["https://firn.test"], timeout=0.3)) as db,
            pytest.raises(firn.UnavailableError),
        ):
            db.append(EVENT)
    assert {exchange.url for exchange in proxy.exchanges} == {"firn.test:443"}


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


@pytest.mark.parametrize("scheme", ["https", "socks5"])
def test_another_kind_of_proxy_is_refused(scheme: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("http_proxy", f"{scheme}://{USER}{free_addresses(1)[0]}")
    with pytest.raises(ValueError, match="http_client") as raised:
        Firn("http://firn.test").append(EVENT)
    assert "cret" not in str(raised.value)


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
    }.items(),
)
def test_which_hosts_use_a_proxy(host: str, proxied: bool) -> None:
    exempt = "Inner.test, .below.test,192.0.2.2,2001:db8::1,port.test:7420,http://url.test"
    proxies = {"http": "http://proxy.test", "no": exempt}
    assert bool(Address(f"http://{host}", proxies).proxy) == proxied  # this sends nothing
    assert not Address(f"https://{host}", proxies).proxy
    assert not Address(f"http://{host}", proxies | {"no": "a.test,*"}).proxy
