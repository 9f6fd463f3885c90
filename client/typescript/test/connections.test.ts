// Node.js's transport: what a program has set up for it, and what a dead connection costs.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import dns from "node:dns";
import { once } from "node:events";
import { mkdtempSync, readFileSync } from "node:fs";
import type { ServerResponse } from "node:http";
import { createSecureServer } from "node:http2";
import net, { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { type TestContext, test } from "node:test";
import { setImmediate } from "node:timers/promises";
import type { TLSSocket } from "node:tls";
import { Worker } from "node:worker_threads";
import { Firn } from "@firndb/client";
import { runModule, serve, transports } from "./helpers.js";

const body = '{"position":7}';
const position = async (firn: Firn) => (await firn.head()).position;

/** Answers each request on a plain socket. */
async function serveBytes(t: TestContext, answer: (socket: Socket) => void): Promise<string> {
  const server = createServer((socket) => {
    t.after(() => socket.destroy());
    socket.on("error", () => {});
    socket.on("data", (data) => {
      if (data.includes("/v1/cluster"))
        socket.end("HTTP/1.1 200 OK\r\nConnection: close\r\n\r\n{}");
      else answer(socket);
    });
  });
  t.after(() => server.close());
  await once(server.listen(0, "127.0.0.1"), "listening");
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test("a response that is cut short, or is not HTTP, is a failed attempt", async (t) => {
  const responses = [
    `HTTP/1.1 200 OK\r\nContent-Length: 99\r\n\r\n{"position":1}`,
    `HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\ne\r\n{"position":1}\r\n`,
    "SSH-2.0\r\n",
    "",
  ];
  const good = `HTTP/1.0 200 OK\r\n\r\n${body}`;
  const address = await serveBytes(t, (socket) => socket.end(responses.shift() ?? good));
  assert.equal(await position(new Firn(address)), 7);
});

test("a line break in a header is not sent", async (t) => {
  const address = await serve(t, () => assert.fail("it was sent"));
  const token = "a\r\nX-Admin: yes";
  assert.throws(() => new Firn(address, { token }), /a line break/);
  await assert.rejects(new Firn(address, { token: () => token }).head(), /invalid characters/);
});

test("a response may have any framing", async (t) => {
  const sized = `Content-Length: ${body.length}\r\n\r\n${body}`;
  const responses = [
    `HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n4\r\n{"po\r\na\r\nsition":7}\r\n0\r\nA: b\r\n\r\n`,
    `HTTP/1.1 103 Early Hints\r\n\r\nHTTP/1.1 200 OK\r\n${sized}`,
    `HTTP/1.1 200 OK\r\n${"A: b\r\n".repeat(100)}${sized}`,
    // The second response must not answer the next request.
    `HTTP/1.1 200 OK\r\n${sized}HTTP/1.1 200 OK\r\nContent-Length: 14\r\n\r\n{"posi`,
    `HTTP/1.0 200 OK\r\n\r\n${body}`,
  ];
  for (const response of responses) {
    const address = await serveBytes(t, (socket) => {
      socket.write(response);
      if (response.startsWith("HTTP/1.0")) socket.end();
    });
    const firn = new Firn(address);
    assert.deepEqual([await position(firn), await position(firn)], [7, 7], response);
  }
});

test("the cluster's header is found among many", async (t) => {
  const head = `HTTP/1.0 200 OK\r\nfirn-cluster-id: other\r\n${"A: b\r\n".repeat(100)}\r\n`;
  const address = await serveBytes(t, (socket) => socket.end(head + body));
  const warned = new AbortController();
  const firn = new Firn(address, { onWarning: ({ kind }) => warned.abort(kind) });
  await assert.rejects(
    firn.head({ signal: warned.signal }),
    (reason) => reason === "unused_address",
  );
});

test("a request has the address's path, and a User-Agent", async (t) => {
  const address = await serve(t, ({ url, headers }, response) => {
    const isRight = url?.startsWith("/base/v1/") && headers["user-agent"] === "firn-typescript";
    response.writeHead(isRight ? 200 : 403).end(body);
  });
  assert.equal(await position(new Firn(`${address}/base`)), 7);
});

test("a character may be split between two reads", async (t) => {
  const bytes = Buffer.from('HTTP/1.0 200 OK\r\n\r\n{"history":"€"}');
  const address = await serveBytes(t, (socket) => {
    socket.write(bytes.subarray(0, -3));
    setTimeout(() => socket.end(bytes.subarray(-3)), 20);
  });
  assert.equal((await new Firn(address).head()).history, "€");
});

test("Node.js's proxy settings apply", async (t) => {
  const node = await serve(t, (_, response) => response.end(body));
  const proxy = await serve(t, (_, response) => response.end('{"position":8}'));
  const program = `
    import { Firn } from "@firndb/client";
    console.log((await new Firn("${node}").head()).position);`;
  const env = { NODE_USE_ENV_PROXY: "1", http_proxy: proxy, no_proxy: "", NO_PROXY: "" };
  assert.equal(await runModule(program, env), "8\n");
});

test("an empty variable names no proxy", async (t) => {
  const node = await serve(t, (_, response) => response.end(body));
  const program = `
    import { Firn } from "@firndb/client";
    globalThis.fetch = () => process.exit(1);
    console.log((await new Firn("${node}").head()).position);`;
  const env = { http_proxy: "", https_proxy: "", HTTP_PROXY: "", HTTPS_PROXY: "" };
  assert.equal(await runModule(program, env), "7\n");
});

test("an append that gives up before it has a connection is never sent", async (t) => {
  const paths: string[] = [];
  const address = await serve(t, ({ url }, response) => {
    paths.push(String(url?.split("?")[0]));
    response.setHeader("Connection", "close").end(body);
  });
  const firn = new Firn(address);
  await position(firn);
  const giveUp = new AbortController();
  const closed = Promise.withResolvers();
  t.mock.method(net, "connect", (options: net.NetConnectOpts) => {
    queueMicrotask(() => giveUp.abort());
    return net.createConnection(options).on("close", closed.resolve);
  });
  const appending = firn.append("a", [{ type: "A" }], { signal: giveUp.signal });
  await assert.rejects(appending, (error) => error === giveUp.signal.reason);
  await closed.promise;
  assert.ok(!paths.includes("/v1/append"));
});

test("TLS checks the certificate, and an idle connection keeps no process alive", async (t) => {
  const dir = mkdtempSync("tls-");
  const [key, cert] = [`${dir}/key.pem`, `${dir}/cert.pem`];
  const request = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 2";
  const names = "-subj /CN=test -addext subjectAltName=DNS:localhost";
  execFileSync("openssl", `${request} ${names} -keyout ${key} -out ${cert}`.split(" "), {
    stdio: "pipe",
  });
  const server = createSecureServer(
    { key: readFileSync(key), cert: readFileSync(cert), allowHTTP1: true },
    ({ socket, httpVersion }, response) => {
      response.setHeader("Keep-Alive", "timeout=600"); // longer than the program may run
      response.end(
        JSON.stringify({ history: `${(socket as TLSSocket).servername} ${httpVersion}` }),
      );
    },
  );
  t.after(() => server.close());
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address() as AddressInfo;
  await assert.rejects(new Firn(`https://localhost:${port}`).head(), /check the CA/);

  const program = `
    const { Firn } = await import("@firndb/client");
    console.log((await new Firn("https://localhost:${port}").head()).history);
    console.log((await new Firn("https://localhost:${port}").head()).history);
    console.log(await new Firn("https://127.0.0.1:${port}").head().catch((error) => error.kind));
  `;
  const stdout = await runModule(program, { NODE_EXTRA_CA_CERTS: cert });
  assert.equal(stdout, "localhost 1.1\nlocalhost 1.1\nunauthenticated\n");
});

/** Listens without accepting, and fills the backlog, so that the kernel drops further packets. */
async function dropPackets(t: TestContext, host: string, port: number): Promise<void> {
  const program = `
    const { parentPort, workerData } = require("node:worker_threads");
    require("node:net").createServer().listen(workerData, () => {
      parentPort.postMessage("listening");
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
    });`;
  const worker = new Worker(program, { eval: true, workerData: { host, port, backlog: 1 } });
  t.after(() => worker.terminate());
  await once(worker, "message");
  for (let i = 0; i < 2; i++) {
    const socket = connect(port, host).on("error", () => {});
    t.after(() => socket.destroy());
    await once(socket, "connect");
  }
}

for (const [transport, base] of Object.entries(transports)) {
  for (const death of ["reset", "silent"]) {
    test(`${transport}: ${death} connections fail no call, and are not tried one by one`, async (t) => {
      const [known, dead] = [new Set<Socket>(), new Set<Socket>()];
      const waiting: ServerResponse[] = [];
      let tried = 0;
      const address = await serve(t, ({ socket, url }, response) => {
        known.add(socket);
        if (url?.startsWith("/v1/cluster")) {
          response.setHeader("Firn-Cluster-Id", "c").end('{"nodes":[]}');
        } else if (dead.has(socket)) {
          tried++;
          if (death === "reset") socket.resetAndDestroy();
        } else if (waiting.push(response) >= 16) {
          for (const each of waiting) if (!each.writableEnded) each.end(body);
        }
      });
      const firn = new Firn(address, base);
      await Promise.all(Array.from({ length: 16 }, () => position(firn)));
      await setImmediate(); // until then, the connections do not count as idle
      for (const socket of known) dead.add(socket);
      assert.equal(await position(firn), 7);
      // fetch cannot drop them. The check of the node and the call use its first two in turn.
      assert.ok(tried <= (transport === "fetch" ? 2 : 1), `${tried} dead connections were tried`);
    });
  }

  test(`${transport}: each address of a name is tried`, async (t) => {
    const { port } = new URL(await serve(t, (_, response) => response.end(body)));
    await dropPackets(t, "127.0.0.3", Number(port));
    const addresses = [2, 3, 1].map((n) => ({ address: `127.0.0.${n}`, family: 4 }));
    t.mock.method(dns, "lookup", (_: string, __: object, found: (...all: unknown[]) => void) => {
      process.nextTick(found, null, addresses);
    });
    assert.equal(await position(new Firn(`http://several.test:${port}`, base)), 7);
  });
}
