"""Finds a node that answers, and repeats requests as far as that is safe."""

import logging
import os
import random
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from copy import copy
from dataclasses import dataclass, field, replace
from functools import partial
from time import monotonic
from typing import Any
from urllib.parse import quote, urlsplit

from . import errors
from ._cluster import Cluster, Shown, known_id
from ._connections import Connections
from ._effects import Captured, Operation, Receive, Send, Sleep
from ._failures import final_error, from_answer, from_proxy, from_transport, out_of_time
from ._http import Request, Response, Store, TransportError, encode_query
from ._json import Json, dumps, present
from ._points import checkpoint_of
from ._shared_appends import SharingRefused, send_append
from ._survey import SURVEY_SECONDS, Surveys
from ._tokens import Start, Token, TokenFunction, TokenSource, fixed_token
from ._version import OLDEST_RELEASE, OldNode, check_version

log = logging.getLogger("firn")

_FIRN_UP = "http://127.0.0.1:7420,http://127.0.0.1:7421,http://127.0.0.1:7422"
_MEMBERS_AGE_MAX = 5.0
_LONG_WORK = 30.0  # a node that has held a long call for so many seconds was working on it
_ANY_STORE = Store()
_UNCHECKED = ("", _ANY_STORE, 0.0)
_QUERY_ROUTES = ("events", "follow", "streams")  # they take their parameters in a body too
_URL_LONG = 4000  # proxies often refuse 8 KiB, with the headers
_CHECKPOINTS_MAX = 64  # likewise; a restore loses the highest positions first
_ACCEPTED = (200, 201, 409)  # a node has looked at the token before it gives these

# A node gives these only after it has looked for an earlier attempt. Other refusals say nothing about one.
_CONCLUSIVE = (
    errors.ConflictError,
    errors.IdReusedError,
    errors.PartialRepeatError,
    errors.DeletedSinceError,
    errors.IncompleteError,
    errors.AlreadyExistsError,
    errors.NotFoundError,
    errors.DeletedError,
    errors.TombstonedError,
)


@dataclass(eq=False)
class Call:
    """Serves one operation at a time, because it is what holds a turn."""

    method: str
    path: str
    params: Json | None = None
    body: Json | None = None
    key: str | None = None  # the Idempotency-Key
    changes: bool = False  # a lost answer leaves the outcome unknown
    idempotent: bool = True  # it may be repeated after an unknown outcome
    wait: float = 0  # how long a node may hold the request on purpose
    patience: float = 3  # for the first attempt, besides `wait`
    timeout: float | None = None  # for all attempts, instead of the client's
    long: bool = False  # a node may work on it for any time
    blocks: bool = False  # a node may hold it until its time limit
    stream: bool = False  # Receive reads the answer; the call returns its token
    may_be_applied: bool = False  # the session sets it, after an answer or an unknown outcome

    @property
    def takes(self) -> bool:
        """It takes events from a group. A worker that could not acknowledge them must not."""
        return self.method == "POST" and self.path.endswith("/take")

    @property
    def queue(self) -> str | None:
        """Each route has its own queue, so that slow queries do not hold up appends.

        Calls that last on purpose have none. Nor have those of groups, whose leases are running.
        """
        route = self.path.partition("/")[0]
        if self.wait or self.long or self.blocks or route == "groups":
            return None
        return f"{route} with wait_for" if (self.params or {}).get("wait-for") else route


def segment(name: str) -> str:
    """Escapes a name for a path. Dots too, because ".." would leave it."""
    if not name:
        raise ValueError("the name is empty; pass a non-empty string")
    return quote(name, safe="").replace(".", "%2E")


@dataclass
class _Nodes:
    """Threads share this without a lock: each field is replaced whole, and is only a hint."""

    current: str
    learned: list[str] = field(default_factory=list)
    checked: tuple[str, Store, float] = _UNCHECKED  # the node that last gave the members, and when
    reached: bool = False  # one has answered, so the client's TLS settings are right
    warned: bool = False  # that the cluster version cannot be read


class Session:
    def __init__(
        self,
        given: list[str],
        connections: Connections,
        token: str | TokenFunction | None,
        timeout: float,
        start: Start,
        cluster_id: str | None,
    ) -> None:
        if timeout <= 0:
            raise ValueError(f"the timeout is {timeout}; pass a positive number of seconds")
        self.timeout = timeout
        self._given, self._connections, self._start = given, connections, start
        self._sign_in(token)
        self._nodes = _Nodes(self._given[0])
        self._cluster = Cluster(self._given, cluster_id)
        self._surveys = Surveys(given, self._cluster, lambda operation: connections.pool().start(operation))
        self._began_in = _ANY_STORE  # see for_operation
        self._checkpoints: tuple[str, ...] = ()  # see rely_on
        self._streams_from = ""  # the node that the operation's stream comes from

    def for_operation(self) -> Session:
        """Returns a session whose calls all go to one history, even if the client moves on.

        The positions, tokens and outcomes of one mean nothing in the other.
        """
        other = object.__new__(Session)  # copy() takes five times as long
        other.__dict__ = self.__dict__.copy()
        return other

    def rely_on(self, *points: object) -> None:
        """Makes the operation fail with OtherHistoryError if a point is a result that the store has lost."""
        if found := set(filter(None, map(checkpoint_of, points))):
            found.update(self._checkpoints)
            self._checkpoints = tuple(sorted(found, key=lambda text: -int(text.split()[0])))

    def _sign_in(self, token: str | TokenFunction | None) -> None:
        if token is not None and any("@" in urlsplit(url).netloc for url in self._given):
            raise ValueError(
                "the user in an address would replace the token; remove one, and check FIRN_TOKEN"
            )
        self._source = TokenSource(token, self._start, self.timeout) if callable(token) else None
        self._fixed = None if token is None or callable(token) else fixed_token(token)

    def with_token(self, token: str | TokenFunction) -> Session:
        """The two sessions share what they learn about the nodes."""
        other = copy(self)
        try:
            other._sign_in("" if token is None else token)  # None must not make a client without a user
        except ValueError as error:  # it comes from a service's caller, not from its settings
            raise errors.UnauthenticatedError(str(error)) from None
        return other

    def get(self, path: str, **params: object) -> Operation[Any]:
        return self.call(Call("GET", path, params))

    def call(self, call: Call) -> Operation[Any]:
        """Returns the answer of the first node that has one."""
        body = None if call.body is None else dumps(call.body).encode()
        yield Captured()
        end = monotonic() + (call.timeout or self.timeout) + call.wait
        patience, pause, uncertain = call.patience, 0.02, False
        failures: dict[str, errors.FirnError] = {}
        refused: tuple[str, errors.FirnError] | None = None  # the last attempt's token, and the answer
        queue = call.queue
        while True:
            if self._source:
                yield from _wait_for_token(self._source, end, failures, uncertain)
            turns = self._connections.pool().turns
            try:
                if queue and not (yield from turns.take(queue, call, end - monotonic())):
                    crowded = f"too many calls of /v1/{call.path} waited; send fewer, or raise the timeout"
                    failures["this client"] = errors.UnavailableError(crowded)
                    raise out_of_time(failures, uncertain)
                token = self._source.kept if self._source else self._fixed
                if token and refused and token.text == refused[0]:
                    token.refused = True
                    raise final_error(refused[1], uncertain)
                refused = None
                if self._surveys.is_due(self._nodes.current):
                    yield from self._survey(token)
                if (conflict := self._surveys.lineage.conflict) and (call.changes or call.takes):
                    raise final_error(errors.UnavailableError(conflict), uncertain)
                url, began, sent = self._nodes.current, monotonic(), False
                most = max(call.patience, 300) if call.path == "sql" else 300  # that a node accepts
                limit = max(min(patience, end - began - call.wait, most), 0.05)
                store = _ANY_STORE
                try:
                    store = yield from self._check(url, token, min(limit, 2))
                    self._refuse_other_than_first(store)
                    if token and token.on_trial and (call.wait or call.long or call.blocks):
                        yield from self._try_out(url, token, min(limit, 2))
                    sent = True
                    answer = yield from self._send(url, call, token, body, limit, store)
                    call.may_be_applied = True
                    self._began_in = store if store.cluster else self._store()
                    return answer
                except SharingRefused:
                    continue
                except TransportError as lost:
                    error = from_transport(url, lost, self._nodes.reached)
                except errors.FirnError as refusal:
                    error = refusal
                    if self._source and token and isinstance(error, errors.UnauthenticatedError):
                        token.refused = True
                        if not token.on_trial:  # by now, for a node may hold a request until the token ends
                            refused = token.text, error
            finally:
                if queue:
                    turns.leave(queue, call)
            if refused:
                failures[url] = error
                self._nodes.checked = _UNCHECKED  # the question for the members may have been refused too
                if call.long:
                    end = max(end, monotonic() + self.timeout)
                continue
            uncertain |= call.changes and sent and error.retry == "same-ids"
            call.may_be_applied = uncertain
            if sent and (uncertain or error.retry == "no"):
                self._began_in = store if store.cluster else self._store()
            if error.retry == "no":
                raise final_error(error, uncertain and not (sent and isinstance(error, _CONCLUSIVE)))
            failures[url] = error
            self._leave(url)
            all_are_old = all(isinstance(failures.get(given), OldNode) for given in self._given)
            if all_are_old and self._nodes.current in failures:  # so the other members were tried too
                raise final_error(errors.UnsupportedError(str(failures[self._given[0]])), uncertain)
            if uncertain and not call.idempotent:
                message = f"the change may have been made, and a retry could make it twice: {error}"
                raise errors.UnknownError(message) from error
            if call.long and monotonic() - began >= _LONG_WORK:
                end = monotonic() + self.timeout
            if monotonic() + pause >= end:
                if not uncertain and error.retry == "safe" and not isinstance(error, errors.UnavailableError):
                    raise error
                raise out_of_time(failures, uncertain) from error
            if monotonic() - began >= limit:  # the request may be slow on every node
                patience *= 2
            yield Sleep(random.uniform(pause / 2, pause))
            pause = min(2 * pause, 0.5)

    def persist(self, call: Call) -> Operation[Any]:
        """Like call, but outlasts an outage of any length."""
        while True:
            try:
                return (yield from self.call(call))
            except errors.FirnError as error:
                if error.retry == "no":
                    raise
                log.warning("still trying: %s", error)
                yield Sleep(0.5)

    def receive(self, seconds: float) -> Operation[bytes]:
        """Returns the next bytes of the stream. Raises once the client has left the stream's history."""
        if self._surveys.lineage.own:
            self._refuse_other_than_first(self._store())
        chunk: bytes = yield Receive(seconds)
        if self._surveys.is_due(self._nodes.current):  # apart, because a request would end the stream
            self._connections.pool().start(self._survey(self._source.kept if self._source else self._fixed))
        return chunk

    @contextmanager
    def streaming(self) -> Iterator[None]:
        """Surrounds the reading of a stream. Once it ends, breaks or falls silent, another node is next."""
        with suppress(TransportError):
            yield
        self._leave(self._streams_from)

    @contextmanager
    def renewing(self, token: Token | None) -> Iterator[None]:
        """Surrounds the reading of a stream. The end of its token is no error if another can be had."""
        try:
            yield
        except errors.UnauthenticatedError:
            if self._source is None or token is None:
                raise
            token.refused = True

    def _try_out(self, url: str, token: Token, limit: float) -> Operation[None]:
        """A held request that is cut at its token's end looks like a refused one. This tells them apart."""
        try:
            yield from self._send(url, Call("GET", "whoami"), token, None, limit)
        except errors.FirnError as error:
            if error.retry != "no":  # otherwise the request itself will tell
                raise

    def _store(self) -> Store:
        return Store(self._cluster.id, self._surveys.lineage.own)

    def _refuse_other_than_first(self, store: Store) -> None:
        history = self._began_in.history
        if history not in (None, store.history):
            raise errors.OtherHistoryError(
                f"the call began in history {history}, but the cluster has history {store.history} now;"
                " it was restored or recovered, so start again, and rebuild any read model of the old history"
            )

    def _survey(self, token: Token | None) -> Operation[None]:
        before, probe = self._store(), partial(self._probe, token, min(self.timeout, SURVEY_SECONDS))
        usable = yield from self._surveys.run(probe, self._nodes.learned)
        if usable and self._store() != before:
            self._nodes.learned, self._nodes.current = [], usable[0]

    def _probe(
        self, token: Token | None, limit: float, url: str, with_token: bool, store: Store
    ) -> Operation[Shown]:
        token = token if with_token else None
        try:
            response: Response = yield Send(_request(url, Call("GET", "cluster"), token, None, limit, store))
        except TransportError:
            return Shown()
        self._nodes.reached = True
        about = ((response.is_success or response.status == 401) and response.object()) or {}
        cluster = known_id(response.cluster or about.get("id"))
        return Shown(response.status, cluster, known_id(about.get("history")))

    def _send(
        self,
        url: str,
        call: Call,
        token: Token | None,
        body: bytes | None,
        limit: float,
        store: Store = _ANY_STORE,
    ) -> Operation[Any]:
        request = _request(url, call, token, body, limit, store)
        if self._checkpoints and call.path not in ("cluster", "whoami"):
            request.checkpoints = ", ".join(self._checkpoints[:_CHECKPOINTS_MAX])
        if call.path == "append" and not request.checkpoints:  # a shared request has one header for all
            pool = self._connections.pool()
            response = yield from send_append(request, pool.appends, lambda: pool.turns.leave("append", call))
        elif len(request.query) > _URL_LONG and call.path in _QUERY_ROUTES:
            in_body = dumps(present(**(call.params or {}))).encode()
            response = yield Send(replace(request, method="POST", query="", body=in_body))
        else:
            response = yield Send(request)
        self._nodes.reached = True
        if shown := response.cluster:
            self._cluster.admit(url, shown)
            if response.status == 421:
                self._surveys.note_refusal(url)
        if token and response.status in _ACCEPTED and call.path != "cluster":
            token.accepted = True
        if call.stream and response.is_success:
            self._streams_from = url
            return token
        if (answer := response.object()) is not None:
            if response.is_success:
                return answer
            if isinstance(answer.get("kind"), str):
                raise from_answer(answer)
        raise from_proxy(url, response, call.changes)

    def _check(self, url: str, token: Token | None, limit: float) -> Operation[Store]:
        """Learns the members, and makes sure that the address has the client's store and is not too old."""
        checked, store, when = self._nodes.checked
        if checked == url and store == self._store() and monotonic() - when < _MEMBERS_AGE_MAX:
            return store
        given = url in self._given
        try:
            cluster = yield from self._ask_cluster(url, token, limit, trusted=given)
        except (errors.FirnError, TransportError, ValueError) as error:  # the last is for an unusable proxy
            if not given:  # whatever answers there now, the other nodes may still do
                raise errors.UnavailableError(str(error)) from error
            if not isinstance(error, errors.FirnError) or error.retry == "safe":
                raise
            if error.retry != "no" or isinstance(error, errors.UnauthenticatedError):
                return self._store()  # the request itself will tell, and the next one asks again
            self._warn_of_hidden_version(url)
            cluster = {}
        shown = known_id(cluster.get("id"))
        if shown is not None:
            self._cluster.admit(url, shown)
        elif "id" in cluster:
            if self._cluster.id is not None:
                raise errors.UnavailableError("the node has not joined a cluster yet")
            check_version(cluster)
            return _ANY_STORE
        history = known_id(cluster.get("history"))
        if given and shown and history:
            self._surveys.admit(history)
        if not given and (shown, history) != self._store():
            raise errors.UnavailableError(
                "the node's history id differs from that of the node that listed it"
            )
        if "nodes" in cluster:
            scheme = "https" if any(own.startswith("https:") for own in self._given) else "http"
            self._nodes.learned = [f"{scheme}://{node['http']}" for node in cluster["nodes"] if node["http"]]
            check_version(cluster)
        store = Store(shown or self._cluster.id, history or self._surveys.lineage.own)
        self._nodes.checked = (url, store, monotonic())
        return store

    def _warn_of_hidden_version(self, url: str) -> None:
        if not self._nodes.warned:
            self._nodes.warned = True
            log.warning(
                "cannot read the cluster version at %s/v1/cluster, so the client cannot refuse nodes before"
                " Firn %s; let your proxy pass that route on",
                url,
                OLDEST_RELEASE,
            )

    def _ask_cluster(self, url: str, token: Token | None, limit: float, trusted: bool) -> Operation[Any]:
        """A learned address gets the token only over TLS, and if it does not say who it is without."""
        call = Call("GET", "cluster")
        if token and not trusted:
            with suppress(errors.UnauthenticatedError):
                return (yield from self._send(url, call, None, None, limit))
            # Another cluster may have taken over the address, so a certificate must vouch for it.
            if not url.startswith("https:"):
                raise errors.UnavailableError(
                    "a discovered node is not trusted without TLS; add it to addresses"
                )
        try:
            return (yield from self._send(url, call, token, None, limit))
        except errors.UnauthenticatedError:
            # The token may have ended. It stays in use meanwhile, since this may be another cluster.
            if self._source and not trusted:
                self._source.renew(token)
            raise

    def _leave(self, url: str) -> None:
        self._nodes.checked = _UNCHECKED
        if self._nodes.current == url:  # otherwise another call has moved on already
            urls = list(dict.fromkeys(self._given + self._nodes.learned))
            self._nodes.current = urls[(urls.index(url) + 1) % len(urls)] if url in urls else urls[0]


def _wait_for_token(
    source: TokenSource, end: float, failures: dict[str, errors.FirnError], uncertain: bool
) -> Operation[None]:
    failure = yield from source.wait(end)
    if failure is None:
        return
    if failure.retry == "no":
        raise final_error(copy(failure), uncertain)  # other threads raise it too
    raise out_of_time(failures | {"the token function": failure}, uncertain) from failure.__cause__


def _request(
    url: str, call: Call, token: Token | None, body: bytes | None, limit: float, store: Store
) -> Request:
    query = encode_query(call.params) if call.params else ""
    node_seconds, silence = (None, None) if call.long else (limit, call.wait + limit + 0.5)
    text = token.text if token else None
    return Request(
        url,
        call.method,
        call.path,
        query,
        node_seconds,
        store.cluster,
        text,
        call.key,
        body,
        min(limit, 2),
        silence,
        call.stream,
        store.history,
    )


def choose_addresses(addresses: str | Sequence[str] | None) -> list[str]:
    if addresses is None:
        addresses = os.environ.get("FIRN_URL") or _FIRN_UP
    if isinstance(addresses, str):
        addresses = addresses.split(",")
    given = [address.strip().rstrip("/") for address in addresses]
    if any("?" in url or "#" in url for url in given):  # not shown, since it may have a secret
        raise ValueError("an address has a query or a fragment; pass options as keyword arguments")
    if not given or not all(url.startswith(("http://", "https://")) for url in given):
        raise ValueError(f"the addresses {given} are not valid; pass URLs like http://127.0.0.1:7420")
    return given


def choose_token(token: str | TokenFunction | None, cert: str | None) -> str | TokenFunction | None:
    """FIRN_TOKEN counts only if the program names no user itself."""
    if token is not None or cert:
        return token
    return os.environ.get("FIRN_TOKEN", "").strip() or None
