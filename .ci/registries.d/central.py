"""Stands in for Maven Central's Publisher API, which cannot run here. It unpacks the bundle into a directory.

https://central.sonatype.org/publish/publish-portal-api
"""

import base64
import io
import json
import sys
import zipfile
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from urllib.parse import parse_qs, urlsplit

PORT, TOKEN, DIRECTORY = int(sys.argv[1]), sys.argv[2], Path(sys.argv[3])


class Publisher(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        url = urlsplit(self.path)
        query = parse_qs(url.query)
        if self.headers["Authorization"] != "Bearer " + base64.b64encode(TOKEN.encode()).decode():
            self.answer(401, "Invalid token")
        elif url.path == "/api/v1/publisher/upload" and query["publishingType"] == ["AUTOMATIC"]:
            self.answer(201, self.upload(body))
        elif url.path == "/api/v1/publisher/status" and query["id"] == ["new"]:
            self.answer(200, json.dumps({"deploymentState": "PUBLISHED"}))
        elif url.path == "/api/v1/publisher/status" and query["id"] == ["again"]:
            self.answer(200, json.dumps({"deploymentState": "FAILED", "errors": {"all": ["already exists"]}}))
        else:
            self.answer(404, "Not found")

    def upload(self, form: bytes) -> str:
        """Returns the id of the deployment."""
        if DIRECTORY.exists():
            return "again"
        headers, _, rest = form.partition(b"\r\n\r\n")
        assert b'name="bundle"' in headers, headers
        zipfile.ZipFile(io.BytesIO(rest[: rest.rindex(b"\r\n--")])).extractall(DIRECTORY)
        return "new"

    def answer(self, status: int, text: str) -> None:
        self.send_response(status)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text.encode())


HTTPServer(("127.0.0.1", PORT), Publisher).serve_forever()
