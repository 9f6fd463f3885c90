// When one connection to an address is dead, as after a balancer's restart, the others are too.
// Node.js's `fetch` would try them one by one, and has no call to drop them. But its diagnostics
// channel shows each request's socket, whichever dispatcher has sent it.

import type { Socket } from "node:net";

interface Sent {
  request: { origin: unknown; completed: boolean };
  socket: Socket & { alpnProtocol?: unknown };
}

const channels = globalThis.process?.getBuiltinModule?.("node:diagnostics_channel");

/** For each origin that a client uses, the last request on each open socket. */
const origins = new Map<string, Map<Socket, Sent["request"]>>();

/** Begins to note the connections to an address. It does nothing outside Node.js. */
export function watchFetchConnections(address: string): void {
  const origin = originOf(address);
  if (origin === undefined || origins.has(origin)) return;
  if (origins.size === 0) channels?.subscribe("undici:client:sendHeaders", (m) => note(m as Sent));
  origins.set(origin, new Map());
}

function note({ request, socket }: Sent): void {
  const sockets = origins.get(String(request.origin));
  // With HTTP/2, earlier requests may still run when the last one is complete.
  if (!sockets || socket.alpnProtocol === "h2") return;
  if (!sockets.has(socket)) socket.once("close", () => sockets.delete(socket));
  sockets.set(socket, request);
}

export function dropIdleFetchConnections(address: string): void {
  for (const [socket, last] of origins.get(originOf(address) ?? "") ?? []) {
    if (last.completed) socket.destroy();
  }
}

function originOf(address: string): string | undefined {
  return channels && URL.canParse(address) ? new URL(address).origin : undefined;
}
