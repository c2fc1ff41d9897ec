using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Metadata;

/// <content>What a later version has written is not passed over: this broker's metadata would not be what others hold.</content>
internal sealed partial class MetadataGroup
{
    /// <summary>Told why this version cannot go on with the metadata, before the replica stops. On the group's shard.</summary>
    public Action<Exception> OnUnreadable { get; set; } = static _ => { };

    private void RequireKnown(LogEntry entry)
    {
        if (MetadataCommandCodec.IsOfALaterVersion(entry.Payload, out var kind))
        {
            throw Unreadable(new FeatureLevelException(
                $"Metadata entry {entry.Index} is a command of kind {kind}, which this version does not support. It "
                + $"supports {FeatureLevel.Spoken}, and the cluster is at a higher level."));
        }
    }

    private void RequireSpoken()
    {
        if (!FeatureLevel.Spoken.Contains(Snapshot.FeatureLevel))
        {
            throw Unreadable(MetadataSnapshotCodec.NotSpoken(Snapshot.FeatureLevel));
        }
    }

    private void RestoreOrStop(RaftSnapshot snapshot)
    {
        try
        {
            _state.Restore(snapshot.Index, snapshot.State);
        }
        catch (FeatureLevelException later)
        {
            throw Unreadable(later);
        }
    }

    private FeatureLevelException Unreadable(FeatureLevelException reason)
    {
        OnUnreadable(reason);
        return reason;
    }

    public async Task WaitForFeatureLevelAsync(int level, CancellationToken cancellationToken)
    {
        for (var snapshot = Snapshot; snapshot.FeatureLevel < level; snapshot = Snapshot)
        {
            await WaitForVersionAsync(new(snapshot.Version.Value + 1), cancellationToken);
        }
    }
}
