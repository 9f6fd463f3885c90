import { formatTime } from "./time.js";

export const checkpointHeader = "Firn-Checkpoint";

/**
 * Returns the positions and times by which a node tells whether it has lost one of the results among
 * the points, or undefined if there is no result.
 */
export function checkpointsOf(...points: unknown[]): string | undefined {
  return [...new Set(points.map(checkpointOf))].filter(Boolean).join(", ") || undefined;
}

function checkpointOf(point: unknown): string | undefined {
  // The time of an EventStatus is not that of its event.
  if (typeof point !== "object" || point === null || "failures" in point) return undefined;
  const result = point as Record<string, unknown>;
  const { position, time = result.checkpointTime ?? result.checkpoint_time } = result;
  if (!position) return undefined;
  if (time instanceof Date) return `${position} ${formatTime(time)}`;
  return typeof time === "string" ? `${position} ${time}` : undefined; // as it is in JSON
}
