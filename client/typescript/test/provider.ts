import { generateKeyPairSync, randomUUID, sign } from "node:crypto";
import type { TestContext } from "node:test";
import { serve } from "./helpers.js";

const lifetimeSeconds = 5;

const newKey = () => ({ kid: randomUUID(), ...generateKeyPairSync("ed25519") });
const encoded = (part: object) => Buffer.from(JSON.stringify(part)).toString("base64url");

/** An identity provider on loopback. */
export class Provider {
  url = "";
  #key = newKey();

  async start(t: TestContext): Promise<void> {
    this.url = await serve(t, (request, response) => {
      const { kid, publicKey } = this.#key;
      const keys = [{ ...publicKey.export({ format: "jwk" }), kid, use: "sig", alg: "EdDSA" }];
      const discovery = { issuer: this.url, jwks_uri: `${this.url}/keys` };
      response.setHeader("Content-Type", "application/json");
      response.end(JSON.stringify(request.url === "/keys" ? { keys } : discovery));
    });
  }

  /** Returns the id of the new key. */
  rotate(): string {
    this.#key = newKey();
    return this.#key.kid;
  }

  issue(aud = "firn"): { token: string; kid: string; end: Date } {
    const { kid, privateKey } = this.#key;
    const iat = Math.floor(Date.now() / 1000);
    const claims = {
      iss: this.url,
      aud,
      sub: "ann",
      jti: randomUUID(),
      iat,
      exp: iat + lifetimeSeconds,
    };
    const signed = `${encoded({ alg: "EdDSA", typ: "JWT", kid })}.${encoded(claims)}`;
    const signature = sign(null, Buffer.from(signed), privateKey).toString("base64url");
    return { token: `${signed}.${signature}`, kid, end: new Date(claims.exp * 1000) };
  }
}
