// The proxy of the step at_once.

import { once } from "node:events";
import { createServer, type IncomingMessage, request } from "node:http";
import type { AddressInfo } from "node:net";
import { buffer } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";

export async function startProxy(node: string, losesResponse: boolean) {
  let shared = 0;
  const server = createServer(async (incoming, response) => {
    try {
      const { method, headers, url = "" } = incoming;
      const body = await buffer(incoming);
      const isLost = url.startsWith("/v1/appends?") && ++shared === 1 && losesResponse;
      if (url.startsWith("/v1/append?")) await sleep(20); // so that the others gather
      const outgoing = request(node + url, { method, headers, agent: false }).end(body);
      const [answer] = (await once(outgoing, "response")) as [IncomingMessage];
      let text = String(await buffer(answer));
      if (isLost) return void response.destroy();
      // The client must not learn the way around the proxy.
      if (url.startsWith("/v1/cluster?")) text = JSON.stringify({ ...JSON.parse(text), nodes: [] });
      response.setHeader("Firn-Cluster-Id", answer.headers["firn-cluster-id"] ?? "");
      response.writeHead(answer.statusCode ?? 502).end(text);
    } catch {
      response.destroy();
    }
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return {
    address: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    sharedRequests: () => shared,
    stop: () => server.close().closeAllConnections(),
  };
}
