import assert from "node:assert/strict";
import { type ChildProcess, execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";

interface Member {
  id: string;
  url: string;
  args: string[];
  process?: ChildProcess;
}

/** Three nodes, each a process of its own. */
export class Cluster {
  readonly #members: Member[] = [];
  #dir = "";
  #tcpAddresses = "";

  get addresses(): string[] {
    return this.#members.map((member) => member.url);
  }

  async start(...flags: string[]): Promise<void> {
    this.#dir = await mkdtemp(join(tmpdir(), "firn-"));
    const free = await freeAddresses(9);
    this.#tcpAddresses = free.slice(3, 6).join();
    const bootstrap = [0, 1, 2].map((i) => `n${i}=${free[i]}`).join();
    for (const i of [0, 1, 2]) {
      const id = `n${i}`;
      const args = ["serve", `--id=${id}`, `--dir=${join(this.#dir, id)}`, `--peer=${free[i]}`];
      args.push(`--listen=${free[3 + i]}`, `--http=${free[6 + i]}`, `--bootstrap=${bootstrap}`);
      this.#members.push({ id, url: `http://${free[6 + i]}`, args: [...args, ...flags] });
    }
    await this.revive();
  }

  /** Starts the nodes that do not run, and waits until all are ready. */
  async revive(): Promise<void> {
    for (const member of this.#members) {
      member.process ??= spawn(process.env.FIRN_BIN ?? "firn", member.args, { stdio: "ignore" });
    }
    for (const member of this.#members) {
      while (!(await fetch(`${member.url}/health/ready`).catch(() => undefined))?.ok) {
        assert.equal(member.process?.exitCode, null, `${member.id} has ended`);
        await sleep(50);
      }
    }
  }

  /** Returns the address that the leader had. */
  async killLeader(): Promise<string> {
    for (;;) {
      const { leader } = await (await fetch(`${this.addresses[0]}/v1/cluster`)).json();
      const member = this.#members.find(({ id }) => id === leader);
      if (member) {
        await kill(member);
        return member.url;
      }
      await sleep(50);
    }
  }

  async scavenge(): Promise<void> {
    await this.run("scavenge");
  }

  /** Runs a command of the binary against the nodes. */
  async run(...command: string[]): Promise<void> {
    const args = [...command, `--addr=${this.#tcpAddresses}`, "--timeout=60s"];
    await promisify(execFile)(process.env.FIRN_BIN ?? "firn", args);
  }

  async stop(): Promise<void> {
    await Promise.all(this.#members.map(kill));
    await rm(this.#dir, { recursive: true });
  }
}

async function kill(member: Member): Promise<void> {
  if (member.process?.kill("SIGKILL")) await once(member.process, "exit");
  member.process = undefined;
}

async function freeAddresses(count: number): Promise<string[]> {
  const servers = Array.from({ length: count }, () => createServer().listen(0, "127.0.0.1"));
  await Promise.all(servers.map((server) => once(server, "listening")));
  const addresses = servers.map((server) => `127.0.0.1:${(server.address() as AddressInfo).port}`);
  await Promise.all(servers.map((server) => once(server.close(), "close")));
  return addresses;
}
