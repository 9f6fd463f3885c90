import { createRequire } from "node:module";
import { resolve } from "node:path";

const target = `${process.platform}-${process.arch}`;
const program = process.platform === "win32" ? "firn.exe" : "firn";

/** FIRN_BIN, or else the server package's binary, or else `firn` in the PATH. */
export function findBinary(): string {
  // A linked client, or one that a workspace shares, does not see the project's own packages.
  const project = resolve("package.json");
  return process.env.FIRN_BIN || packaged(project) || packaged(import.meta.url) || "firn";
}

function packaged(from: string): string | undefined {
  // With pnpm and Yarn, only @firndb/cli sees its own dependencies.
  const command = resolveFrom(from, "@firndb/cli/package.json");
  return (
    resolveFrom(from, `@firndb/server-${target}/bin/${program}`) ??
    resolveFrom(command ?? from, `@firndb/cli-${target}/bin/${program}`)
  );
}

function resolveFrom(from: string, file: string): string | undefined {
  try {
    return createRequire(from).resolve(file);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "MODULE_NOT_FOUND") return undefined;
    throw error;
  }
}
