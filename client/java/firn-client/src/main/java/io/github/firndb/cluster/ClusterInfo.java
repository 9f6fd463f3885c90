package io.github.firndb.cluster;

import io.github.firndb.internal.http.Call;
import io.github.firndb.internal.http.Session;
import io.github.firndb.json.Json;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A cluster as one node sees it. A node answers even if it has lost contact with the others.
 *
 * @param id the cluster's id, which a restore keeps
 * @param history the id of the store's history, which a restore changes
 * @param version the cluster version, which says what all members support
 * @param node the id of the node that answered
 * @param leader the leader's id, or null if that node knows of none
 * @param nodes all members
 * @param warnings problems that need an operator's attention
 */
public record ClusterInfo(
    UUID id,
    UUID history,
    int version,
    String node,
    @Nullable String leader,
    List<Node> nodes,
    List<String> warnings) {
  /** Copies the lists. */
  public ClusterInfo {
    nodes = List.copyOf(nodes);
    warnings = List.copyOf(warnings);
  }

  /**
   * A member of the cluster.
   *
   * @param id the node's name
   * @param role its role, such as {@code leader} or {@code follower}
   * @param up whether it is reachable
   * @param http the host and port of its HTTP API, or empty if they are unknown
   * @param lag how many entries of the Raft log it is behind
   * @param version the release that it runs
   */
  public record Node(String id, String role, boolean up, String http, long lag, String version) {}

  /** Asks a node for its view. Called by {@code Firn}. */
  public static ClusterInfo read(Session session) {
    Json json = session.call(Call.get("cluster"));
    return new ClusterInfo(
        json.get("id").asUuid(),
        json.get("history").asUuid(),
        json.get("version").asInt(),
        json.get("node").asString(),
        json.find("leader").map(Json::asString).filter(id -> !id.isEmpty()).orElse(null),
        json.get("nodes").asList().stream().map(ClusterInfo::parseNode).toList(),
        json.get("warnings").asList().stream().map(Json::asString).toList());
  }

  private static Node parseNode(Json json) {
    return new Node(
        json.get("id").asString(),
        json.get("role").asString(),
        json.get("up").asBoolean(),
        json.get("http").asString(),
        json.get("lag").asLong(),
        json.get("version").asString());
  }
}
