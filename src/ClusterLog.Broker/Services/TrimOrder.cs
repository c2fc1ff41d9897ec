using ClusterLog.Broker.Controllers.Growth;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Replication.Foundation.Threads;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Services;

/// <summary>Trims a grown compacted topic parents first; see <see cref="AncestorStarts"/>. Thread safe.</summary>
internal sealed class TrimOrder(ClientServices services)
{
    /// <summary>Clients trim all partitions at once, so a refusal waits 2 seconds for the ancestors' trims.</summary>
    private const int AttemptsMax = 20;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    public Rounds CreateRounds() => new(
        services.Options.Compaction.Interval, services.Time, ReleaseRetentionAsync, services.Logger.TrimOrderFailed);

    /// <summary>Refuses to trim a partition to this offset if that could bring an ancestor's record back.</summary>
    public async Task RequireAsync(PartitionInfo child, long offset, CancellationToken cancellationToken)
    {
        for (var attempt = 1; child.ReplacesAncestors; attempt++)
        {
            var ancestors = child.Config.Splits!.AncestorsOf(child.Partition)
                .Select(split => services.FindPartition(new(child.Topic, split.Parent)));
            var facts = await services.NewProbe().AskLeadersAsync([child, .. ancestors], cancellationToken);
            var deletesNothing = facts.TryGetValue(new(child.Topic, child.Partition), out var own)
                && Math.Min(offset, own.EndOffset) <= own.FirstOffset;
            if (deletesNothing || AncestorStarts.FindUntrimmed(child, facts) is not { } split)
            {
                return;
            }

            if (attempt == AttemptsMax)
            {
                throw AncestorStarts.Refuse(child, split, facts);
            }

            await Task.Delay(Pause, services.Time, cancellationToken);
        }
    }

    /// <summary>Lets retention run in the children that this broker leads, once their ancestors are trimmed.</summary>
    private async Task ReleaseRetentionAsync(CancellationToken cancellationToken)
    {
        foreach (var topic in services.Metadata.Snapshot.Topics.Values.Where(topic => topic.Config.Splits is not null))
        {
            var led = topic.Partitions.Where(child => child.ReplacesAncestors && IsLedHere(child)).ToList();
            if (led.Count == 0)
            {
                continue;
            }

            var parents = topic.Partitions.Where(static partition => partition.HasChildren);
            var facts = await services.NewProbe().AskLeadersAsync(parents, cancellationToken);
            foreach (var child in led.Where(child => AncestorStarts.FindUntrimmed(child, facts) is null))
            {
                await services.Shards.AskAsync(child.Group, shard =>
                    shard.Find(child.Group)?.Machine is Partition partition && partition.Retention.Release());
            }
        }
    }

    private bool IsLedHere(PartitionInfo partition) =>
        services.Leaders.LeaderOf(partition.Group).Leader.Value == services.Options.BrokerId;
}
