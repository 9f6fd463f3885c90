import { createHmac, timingSafeEqual } from "node:crypto";
import { createServer, type IncomingMessage } from "node:http";
import { ConstraintError, type Field, FirnError } from "@firndb/client";
import { constraints, Deposited, Disputed, Opened, Placed, type Store, sales } from "./firn.gen.js";
import { confirmDelivery, dispute, getOrder, placeOrder, refund } from "./orders.js";
import { Refusal } from "./refusal.js";
import { deposit, getWallet, openWallet } from "./wallets.js";

const bodyBytesMax = 16_384;

export function createApi(firn: Store, webhookSecret: string) {
  async function route(request: IncomingMessage): Promise<object> {
    const body = await readBody(request);
    const [, kind, id = "", action = ""] =
      /^\/(\w+)(?:\/([\w-]{1,64})(\/\w+)?)?(?:\?|$)/.exec(request.url ?? "") ?? [];
    switch (`${request.method} /${kind}${id && "/:id"}${action}`) {
      case "PUT /wallets/:id":
        await openWallet(firn, id, parse(Opened, body));
        return getWallet(firn, id);
      case "GET /wallets/:id":
        return getWallet(firn, id);
      case "GET /wallets/:id/sales": {
        const items = await firn.rows(sales({ seller: id }));
        return { items, cents: items.reduce((sum, row) => sum + row.cents, 0) };
      }
      case "POST /deposits": {
        checkSignature(webhookSecret, body, String(request.headers["x-signature"]));
        const { repeated } = await deposit(firn, parse(Deposited, body));
        return { repeated };
      }
      case "PUT /orders/:id":
        await placeOrder(firn, id, parse(Placed, body));
        return getOrder(firn, id);
      case "GET /orders/:id":
        return getOrder(firn, id);
      case "POST /orders/:id/delivery":
        await confirmDelivery(firn, id);
        return getOrder(firn, id);
      case "POST /orders/:id/dispute":
        await dispute(firn, id, parse(Disputed, body));
        return getOrder(firn, id);
      case "POST /orders/:id/refund":
        await refund(firn, id);
        return getOrder(firn, id);
      default:
        throw new Refusal(404, "there is no such route");
    }
  }

  return createServer(async (request, response) => {
    response.setHeader("content-type", "application/json");
    try {
      response.end(JSON.stringify(await route(request)));
    } catch (error) {
      const { status, message } = explain(error);
      if (status >= 500) console.error(error);
      response.writeHead(status).end(JSON.stringify({ error: message }));
    }
  });
}

function explain(error: unknown): Refusal {
  if (error instanceof Refusal) return error;
  if (error instanceof ConstraintError) {
    const { name } = error.constraint;
    if (name === constraints.noOverdraft) return new Refusal(402, "the balance is too low");
    if (name === constraints.shopName) return new Refusal(409, "the shop's name is taken");
    if (name === constraints.opened) return new Refusal(422, "the wallet does not exist");
  } else if (error instanceof FirnError) {
    if (error.kind === "invalid") return new Refusal(400, error.message);
    if (error.kind === "id-reused") return new Refusal(409, "the id was used with other content");
    // Every route is idempotent, so the caller may retry even if the outcome is unknown.
    if (error.retry !== "no" || error.kind === "conflict") return new Refusal(503, "try again");
  }
  return new Refusal(500, "internal error");
}

async function readBody(request: IncomingMessage) {
  let body = Buffer.alloc(0);
  for await (const chunk of request) {
    body = Buffer.concat([body, chunk]);
    if (body.length > bodyBytesMax) throw new Refusal(413, "the body is too large");
  }
  return body;
}

/** Checks the fields and their types. The store checks the schema's bounds and patterns. */
function parse<T>(shape: Field<T>, body: Buffer): T {
  try {
    return shape.parse(JSON.parse(body.toString()));
  } catch (error) {
    throw new Refusal(400, (error as Error).message);
  }
}

function checkSignature(secret: string, body: Buffer, signature: string) {
  const expected = createHmac("sha256", secret).update(body).digest();
  const given = Buffer.from(signature, "hex");
  if (given.length !== expected.length || !timingSafeEqual(given, expected)) {
    throw new Refusal(401, "the signature is wrong");
  }
}
