"""The options of both clients, and the session and connections that they lead to."""

import os
import ssl
from collections.abc import Sequence
from copy import copy
from functools import cache
from typing import ClassVar, Self
from urllib.request import getproxies
from uuid import UUID

import certifi

from . import _async_driver, _driver
from ._address import Address
from ._async_socket import AsyncSocket
from ._cluster import expected_id
from ._connections import Connect, Connections
from ._session import Session, choose_addresses, choose_token
from ._socket import BlockingSocket
from ._tokens import TokenFunction, in_task, in_thread
from ._transport import SocketConnection
lazy from ._httpx import connector  # httpx is optional


class BaseClient[Function: TokenFunction, HttpClient]:
    _is_async: ClassVar[bool]

    def __init__(
        self,
        addresses: str | Sequence[str] | None = None,
        *,
        token: str | Function | None = None,
        tls_ca: str | None = None,
        tls_cert: str | None = None,
        tls_key: str | None = None,
        timeout: float = 30,
        cluster_id: str | UUID | None = None,
        http_client: HttpClient | None = None,
    ) -> None:
        start, driver = (in_task, _async_driver) if self._is_async else (in_thread, _driver)
        given = choose_addresses(addresses)
        if http_client is None:
            connect = self._over_sockets(_tls_context(given, tls_ca, tls_cert, tls_key))
        elif tls_ca or tls_cert or tls_key:
            raise ValueError("http_client would not use the TLS options; pass them to httpx as verify")
        else:
            connect = connector(http_client, self._is_async)
        self._connections: Connections = driver.new_connections(connect)
        self._owns_connections = True
        user = choose_token(token, tls_cert)
        self._session = Session(given, self._connections, user, timeout, start, expected_id(cluster_id))

    def with_token(self, token: str | Function) -> Self:
        """Returns a client for another user. It borrows this one's connections, and needs no closing."""
        other = copy(self)
        other._session = self._session.with_token(token)
        other._owns_connections = False
        return other

    def _over_sockets(self, tls: ssl.SSLContext) -> Connect:
        proxies = getproxies()  # on macOS, this look-up is not safe after a fork
        address = cache(lambda url: Address(url, proxies))
        new_socket = AsyncSocket if self._is_async else BlockingSocket
        return lambda url: SocketConnection(address(url), tls, new_socket())


def _tls_context(given: list[str], ca: str | None, cert: str | None, key: str | None) -> ssl.SSLContext:
    if key and not cert:
        raise ValueError("tls_key needs tls_cert; pass both")
    if (ca or cert) and not all(url.startswith("https:") for url in given):
        raise ValueError("TLS is configured, but an address with http would not use it; change it to https")
    if not any(url.startswith("https:") for url in given):
        return ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)  # it is never used, so it needs no authorities
    ca = ca or os.environ.get("SSL_CERT_FILE")
    if not ca and (directory := os.environ.get("SSL_CERT_DIR")):
        context = ssl.create_default_context(capath=directory)
    else:  # certifi, because Python's installer for macOS brings no authorities
        context = ssl.create_default_context(cafile=ca or certifi.where())
    if cert:
        context.load_cert_chain(cert, key)
    return context
