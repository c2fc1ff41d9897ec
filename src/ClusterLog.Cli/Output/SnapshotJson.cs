using ClusterLog.Client;

namespace ClusterLog.Cli.Output;

internal sealed record SnapshotListJson(IReadOnlyList<SnapshotJson> Snapshots);

internal sealed record SnapshotJson(string Name, string Topic, DateTimeOffset ExpiresAt)
{
    public static SnapshotJson From(SnapshotDescription snapshot) =>
        new(snapshot.Name, snapshot.Topic, snapshot.ExpiresAt);
}
