import { createRequire } from "node:module";
import { resolve } from "node:path";

/** The npm package that has the server for this machine. */
export const serverPackage = `@firndb/server-${process.platform}-${process.arch}`;

/** FIRN_BIN, or else the server package's binary, or else `firn` in the PATH. */
export function findBinary(): string {
  // A linked client, or one that a workspace shares, does not see the project's own packages.
  const project = resolve("package.json");
  return process.env.FIRN_BIN || packaged(project) || packaged(import.meta.url) || "firn";
}

function packaged(from: string): string | undefined {
  const program = process.platform === "win32" ? "firn.exe" : "firn";
  try {
    return createRequire(from).resolve(`${serverPackage}/bin/${program}`);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "MODULE_NOT_FOUND") return undefined;
    throw error;
  }
}
