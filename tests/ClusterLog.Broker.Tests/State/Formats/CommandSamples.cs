using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Groups.Kafka;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Broker.State.Queues.Pending;
using ClusterLog.Broker.State.Queues.Rescheduling;
using ClusterLog.Broker.State.Retention;
using ClusterLog.Broker.State.Tiering;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;
using ClusterLog.Storage.Encryption;
using ClusterLog.Storage.Objects;
using ClusterLog.Testing;

namespace ClusterLog.Broker.Tests.State.Formats;

/// <summary>Samples of partition and coordinator commands that are valid and have no unlogged values.</summary>
internal static class CommandSamples
{
    public static WireSamples Create(int seed) => new WireSamples(seed).WithPartitions().WithQueues().WithGroups();

    /// <summary>Shows the private state of an <see cref="ImportCommand"/> to <see cref="WireDump"/>.</summary>
    public static object Substitute(object value) => value switch
    {
        QueueTable table => new { table.Freed.Ranges, Queues = table.Queues.Select(static queue => queue.Next) },
        AppendTimes times => new { times.TrackedFrom, times.Marks },
        _ => value,
    };

    private static WireSamples WithPartitions(this WireSamples samples) => samples
        .With<DurabilityCommand>("At", static s => new Raft.LogIndex(1 + s.Next<ulong>()))
        .With(static s => new AppendedBatch(s.Next<int>(), Count(s), s.Next<long>()))
        .With(static s => s.Create<ExpireCommand>() with { End = long.MaxValue - s.Next<int>() })
        .With(static s => Ranges(s, s.Next<long>()))
        .With<UploadedCommand>("Key", Key)
        .With<DataKeyCommand>("Key", Key)
        .With(static s => new TrackIdsCommand([new(s.Next<long>(), Count(s))]))
        .With(Segment)
        .With(Import);

    private static WireSamples WithQueues(this WireSamples samples) => samples
        .With(Lease)
        .With(Sort)
        .With<PendingBudget>("ConsumersMax", static s => Count(s))
        .With<PendingClaim>("RecordsMax", static s => Count(s))
        .With(Changes)
        .With<DelayChange>("DueAt", static s => Math.Min(s.Next<long>(), DeliveryAttributes.NotBeforeMax))
        .With<DelayChange>("Priority", static s => Math.Min(s.Next<byte>(), DeliveryAttributes.PriorityMax))
        .With<SettleChange>("Count", static s => Count(s))
        .With<SettleChange>("Priority", static s => Priority(s))
        .With(static s => new QueuePick(s.Next<long>(), Count(s), s.Next<ulong>(), Priority(s)));

    private static WireSamples WithGroups(this WireSamples samples) => samples
        .With(static s => Subscription.Of(s.Next<string[]>(), s.Next<string>()))
        .With<ConsumerMember>("Named", static s => Subscription.Of(s.Next<string[]>(), string.Empty))
        .With<ShareMember>("RebalanceMs", static _ => 0)
        .With(static s => new MemberClaim(s.Next<string>(), s.Next<string>(), s.Next<int>() - 1));

    private static SegmentObjectInfo Segment(WireSamples samples)
    {
        var info = samples.Create<SegmentObjectInfo>();
        return info with { NextOffset = info.BaseOffset + Count(samples) };
    }

    private static ImportCommand Import(WireSamples samples)
    {
        var start = samples.Next<long>();
        var table = new QueueTable { Freed = new(Ranges(samples, start)) };
        table.Add(new PartitionQueue(new(1 + samples.Next<ulong>()), start + samples.Next<int>()));
        var times = new AppendTimes(samples.Next<long>());
        times.Add(times.TrackedFrom + Count(samples), samples.Next<long>());
        return new(start, samples.Next<long>(), samples.Next<long>(), table)
        {
            SortedFrom = samples.Next<long>(),
            Times = samples.Fill != SampleFill.Required && samples.Next<bool>() ? times : null,
        };
    }

    private static QueueCommand Changes(WireSamples samples)
    {
        var command = new QueueCommand(samples.Next<long>(), samples.Next<QueueChange[]>());
        var leases = new[] { samples.Next<QueueLease>() with { Count = Count(samples), IsSuspect = false } };
        leases[0] = leases[0] with { Consumer = null };
        var note = samples.Next<LeaseNote>() with { At = command.Now / 2, Leases = leases };
        return samples.Fill != SampleFill.Required && samples.Next<bool>() ? command with { Notes = [note] } : command;
    }

    private static LeaseChange Lease(WireSamples samples)
    {
        var lease = samples.Create<LeaseChange>();
        return lease with
        {
            RecordsMax = Count(samples),
            Limits = lease.Limits with { LeasedMax = Math.Max(1, lease.Limits.LeasedMax) },
            IsStrict = lease.IsStrict && lease.Picks?.Any(static pick => pick.Priority > 0) == true,
        };
    }

    private static SortChange Sort(WireSamples samples)
    {
        var sort = samples.Create<SortChange>();
        var kept = Ranges(samples, sort.First);
        return sort with { Kept = kept, End = kept[^1].End + samples.Next<int>() };
    }

    private static IReadOnlyList<(long First, long End)> Ranges(WireSamples samples, long start)
    {
        var first = start + samples.Next<int>();
        var end = first + Count(samples);
        var next = end + Count(samples);
        return [(first, end), (next, next + Count(samples))];
    }

    private static byte[] Key(WireSamples samples)
    {
        var key = new byte[samples.Fill != SampleFill.Required && samples.Next<bool>() ? EncryptionKey.SizeBytes : 0];
        samples.Random.NextBytes(key);
        return key;
    }

    private static int Count(WireSamples samples) => Math.Max(1, samples.Next<int>());

    private static byte Priority(WireSamples samples) =>
        (byte)(samples.Next<bool>() ? samples.Random.Next(1, DeliveryAttributes.PriorityMax + 1) : 0);
}
