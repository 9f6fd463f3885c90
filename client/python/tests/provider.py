"""An identity provider on loopback."""

import json
import threading
import time
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from uuid import uuid4

import jwt
from cryptography.hazmat.primitives.asymmetric import ec
from jwt.algorithms import ECAlgorithm

LIFETIME_SECONDS = 5


@dataclass(frozen=True)
class Key:
    id: str = field(default_factory=lambda: uuid4().hex)
    private: ec.EllipticCurvePrivateKey = field(
        default_factory=lambda: ec.generate_private_key(ec.SECP256R1())
    )


class Provider(ThreadingHTTPServer):
    """To rotate its key, replace `key`."""

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), _Handler)
        self.url, self.key = f"http://127.0.0.1:{self.server_port}", Key()
        threading.Thread(target=self.serve_forever, daemon=True).start()


class _Handler(BaseHTTPRequestHandler):
    server: Provider

    def do_GET(self) -> None:
        url, key = self.server.url, self.server.key
        public = ECAlgorithm.to_jwk(key.private.public_key(), as_dict=True)
        pages = {
            "/.well-known/openid-configuration": {"issuer": url, "jwks_uri": f"{url}/keys"},
            "/keys": {"keys": [public | {"kid": key.id, "use": "sig", "alg": "ES256"}]},
        }
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.end_headers()
        self.wfile.write(json.dumps(pages[self.path]).encode())


class Tokens:
    """A token function that remembers the key and the end of each token."""

    def __init__(self, provider: Provider, audience: str = "firn") -> None:
        self.provider, self.audience = provider, audience
        self.keys: list[Key] = []
        self.ends: list[int] = []

    def __call__(self) -> str:
        key, now = self.provider.key, int(time.time())
        self.keys.append(key)
        self.ends.append(now + LIFETIME_SECONDS)
        claims = {"iss": self.provider.url, "aud": self.audience, "sub": "ann", "jti": uuid4().hex}
        claims_with_times = claims | {"iat": now, "exp": now + LIFETIME_SECONDS}
        return jwt.encode(
            claims_with_times, jwt.Key.load(key.private, "ES256"), "ES256", headers={"kid": key.id}
        )
