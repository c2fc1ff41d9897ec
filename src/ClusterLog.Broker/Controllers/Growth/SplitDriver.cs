using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Threads;
using ClusterLog.Replication.Shards;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Controllers.Growth;

/// <summary>
/// Splits the parents that this broker leads. Their <see cref="GrowthFence"/> stops producers that name their count,
/// and the quiet time waits for the others. It keeps nothing on disk: a new leader starts over.
/// </summary>
internal sealed class SplitDriver(
    IMetadataGroup metadata,
    MetadataService service,
    IShards shards,
    StaleWrites stale,
    TimeProvider time,
    ILogger logger)
{
    /// <summary>After a leader change, clients back off for up to a second each for metadata and a retry.</summary>
    private const long LeadsMinMs = 3_000;

    /// <summary>A producer that never learns the count, or has its own rule, must not block the others.</summary>
    private const long WaitMaxMs = 15_000;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan ProposalTimeout = TimeSpan.FromSeconds(2);

    private readonly HashSet<string> _pending = new(StringComparer.Ordinal);
    private readonly Dictionary<GroupId, (Sample? Sample, bool IsQuiet)> _samples = [];
    private MetadataSnapshot _seen = MetadataSnapshot.Empty;

    /// <summary>How long a parent must get no stale batch.</summary>
    public required TimeSpan QuietTime { get; init; }

    public Rounds CreateRounds() => new(Interval, time, ProcessAsync, logger.SplitDriverFailed);

    /// <summary>Runs until it is cancelled. It keeps its own pace, because producers wait for it.</summary>
    public async Task ProcessAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await Task.Delay(Interval, time, cancellationToken);
            if (metadata.HasCaughtUp)
            {
                await RunOnceAsync(cancellationToken);
            }
        }
    }

    /// <summary>While no topic grows, this waits for the next change of the metadata.</summary>
    private async Task RunOnceAsync(CancellationToken cancellationToken)
    {
        if (_pending.Count == 0)
        {
            _samples.Clear();
            await metadata.WaitForVersionAsync(new(_seen.Version.Value + 1), cancellationToken);
        }

        Follow(metadata.Snapshot);
        foreach (var name in _pending)
        {
            await SplitAsync(_seen.Topics[name], cancellationToken);
        }
    }

    private void Follow(MetadataSnapshot snapshot)
    {
        foreach (var change in snapshot.Topics.ChangesSince(_seen.Topics))
        {
            // A copy gets its splits from its source. It completes them itself once it accepts records.
            if (change.After is not { Config: { Splits.Last: var step, IsMirror: false, IsRestoring: false } } topic)
            {
                _pending.Remove(change.Key);
                continue;
            }

            var hasGrown = change.Before?.Id == topic.Id && change.Before.Partitions.Length <= step.From;
            var wasPending = _pending.Remove(topic.Name);
            if (hasGrown || (step.IsPending && !wasPending))
            {
                logger.TopicGrows(topic.Name, step.To);
                stale.Begin(topic, step);
            }

            if (step.IsPending)
            {
                _pending.Add(topic.Name);
            }
        }

        _seen = snapshot;
    }

    private async Task SplitAsync(TopicInfo topic, CancellationToken cancellationToken)
    {
        var step = topic.Config.Splits!.Last;
        var parents = topic.Partitions.Take(step.From)
            .Where(parent => step.Offsets[parent.Partition] == ParentSplit.Pending)
            .ToArray();
        var samples = await Task.WhenAll(parents.Select(SampleAsync));
        List<(int, long)> splits = [];
        foreach (var (parent, sample) in parents.Zip(samples))
        {
            if (sample is not null && IsSettled(parent, sample, step.To))
            {
                splits.Add((parent.Partition, sample.HighWatermark));
            }
        }

        if (splits.Count == 0)
        {
            return;
        }

        try
        {
            var command = new SplitPartitionsCommand(topic.Name, step.To, [.. splits])
            {
                Guard = new(topic.Name, topic.Id),
            };
            await service.ChangeAsync(command, $"Topic '{topic.Name}' is split", ProposalTimeout, cancellationToken);
        }
        catch (BrokerException error)
        {
            logger.SplitRetried(topic.Name, error.Message);
        }
    }

    private async Task<Sample?> SampleAsync(PartitionInfo parent) =>
        await shards.AskAsync(parent.Group, shard => Sample.Of(shard, parent.Group));

    private bool IsSettled(PartitionInfo parent, Sample sample, int partitionCount)
    {
        var quietMs = (long)QuietTime.TotalMilliseconds;
        var age = stale.AgeOf(parent.Group);
        var isQuiet = age.Quiet >= quietMs && !sample.HoldsBatches;
        var (earlier, wasQuiet) = _samples.GetValueOrDefault(parent.Group);
        _samples[parent.Group] = (sample, isQuiet);

        // A stale batch that is not committed may be lost, and sent again after the split.
        if (earlier?.Term != sample.Term || sample.HighWatermark < earlier.LogEnd || sample.LeadsMs < LeadsMinMs)
        {
            return false;
        }

        // Nothing stale was appended after the earlier sample if that had the fence, so all such lie below the split.
        if (earlier.FencedBelow < partitionCount)
        {
            return false;
        }

        if (wasQuiet && isQuiet)
        {
            return true;
        }

        var isOverdue = age.Watched >= WaitMaxMs + quietMs;
        if (isOverdue)
        {
            logger.SplitOverdue(parent.Topic, parent.Partition, (WaitMaxMs + quietMs) / 1000);
        }

        return isOverdue;
    }

    private sealed record Sample(Term Term, long LeadsMs, long HighWatermark, long LogEnd, bool HoldsBatches)
    {
        /// <summary>Batches that name a lower count are refused. Null if the feature level has no fences.</summary>
        public int? FencedBelow { get; init; }

        /// <summary>Raises the partition's fence. Null unless this broker leads the partition.</summary>
        public static Sample? Of(Shard shard, GroupId group)
        {
            if (shard.Find(group) is not { Machine: Partition { IsServing: true } partition } replica)
            {
                return null;
            }

            partition.Fence.Raise();

            // The first leader has no predecessor whose batches could be retried.
            var leadsMs = replica.Term.Value <= 1 ? long.MaxValue : replica.NowMilliseconds - partition.LeaderSince;
            return new(replica.Term, leadsMs, partition.HighWatermark, replica.Log.NextOffset, partition.HoldsBatches)
            {
                FencedBelow = partition.Fence.IsSupported ? partition.Fence.CountMin : null,
            };
        }
    }
}
