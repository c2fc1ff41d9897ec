using System.Collections.Concurrent;
using ClusterLog.Broker.Services;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Links.Native;
using ClusterLog.Links.Rounds;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Messages;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Links.Queues;

/// <summary>
/// Copies the queue progress and hidden records of one link's partitions that this broker leads. Progress is installed
/// only after the link has caught up to the time when it was read, so the output and dead letters of finished work are
/// here.
/// </summary>
/// <param name="linkTimes">Gives the controller's latest times.</param>
/// <param name="interval">The time between two reads of a partition.</param>
internal sealed class ProgressCopier(
    LinkInfo link,
    NativeSource source,
    ClientServices services,
    Func<LinkTimes> linkTimes,
    TimeSpan interval,
    ProgressErrors errors)
{
    private const string NoLeader = "The source has deleted it, or has no leader for it.";

    /// <summary>A partition with a large state is read less often: 256 KiB per second.</summary>
    private const int BytesPerMs = 256;

    /// <summary>Nothing more is read while this much waits to be installed.</summary>
    private const long PendingBytesMax = 16 << 20;
    private const int PartsPerRequestMax = 5_000;

    /// <summary>A partition without queues is read so many times less often, until it uses record ids.</summary>
    private const int IntervalsWithoutState = 5;

    // The partitions whose final progress is being installed. An older state must not follow it.
    private readonly ConcurrentDictionary<GroupId, bool> _final = [];
    private Dictionary<GroupId, PartitionProgress> _partitions = [];

    /// <summary>When the oldest progress that this broker has installed was read. Thread safe.</summary>
    public long InstalledAtMs => _partitions.Values.Where(static one => !one.Partition.Subscriptions.IsEmpty)
        .Min(static one => (long?)one.InstalledAtMs) ?? long.MaxValue;

    private long IntervalMs => (long)interval.TotalMilliseconds;

    private TimeSpan Tick => interval / 8;

    private bool CopiesIds => services.Metadata.Snapshot.FeatureLevel >= FeatureLevel.Streams;

    private long Now => services.Time.GetMilliseconds();

    // The rest of a snapshot needs room in the same frame.
    private long StateBytesMax => services.Options.Limits.PeerFrameBytesMax / 2;

    /// <summary>The id of the partition's newest subscription with installed progress, or 0. Thread safe.</summary>
    public long NewestCopiedQueueOf(GroupId group)
    {
        if (_partitions.GetValueOrDefault(group) is not { InstalledAtMs: > 0 } progress)
        {
            return 0;
        }

        return progress.Partition.Subscriptions.Select(static queue => (long)queue.Id.Value).DefaultIfEmpty().Max();
    }

    /// <summary>Runs until it is cancelled, and then returns normally.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(Tick, services.Time);
        try
        {
            while (await timer.WaitForNextTickAsync(cancellationToken))
            {
                await ProcessAsync(cancellationToken);
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // The next leader reads everything again.
        }
    }

    /// <summary>Reads and installs a partition's exact progress before its fence. Thread safe.</summary>
    /// <remarks>The caller limits the time, and logs a failure.</remarks>
    public async Task CopyFinalAsync(PartitionInfo partition, CancellationToken cancellationToken)
    {
        var snapshot = services.Metadata.Snapshot;
        var mirror = snapshot.Links.GetValueOrDefault(link.Name)?.Mirrors.GetValueOrDefault(partition.Topic);
        var current = snapshot.ByGroup.GetValueOrDefault(partition.Group);
        if (mirror is null || current is null || (current.Subscriptions.IsEmpty && !CopiesIds))
        {
            return;
        }

        _final[partition.Group] = true;
        if (!current.Subscriptions.IsEmpty || _partitions.GetValueOrDefault(partition.Group) is { HasState: true })
        {
            errors.BeginFinal(partition);
        }

        try
        {
            var progress = new PartitionProgress(current, mirror.SourceTopicId, default) { CopiesIds = CopiesIds };
            progress.Accept(await ReadFinalAsync(progress, cancellationToken), readAtMs: 0, StateBytesMax);
            await InstallAsync(progress, isFinal: true).WaitAsync(cancellationToken);
        }
        catch (BrokerException error) when (error.Code == ErrorCode.ProducerFenced)
        {
            // An earlier leader has done it.
        }

        errors.EndFinal(partition);
    }

    private async Task<ChangedProgress> ReadFinalAsync(PartitionProgress progress, CancellationToken cancellationToken)
    {
        for (var pause = TimeSpan.Zero; ; pause = Tick)
        {
            await Task.Delay(pause, services.Time, cancellationToken);
            var routes = await source.LocateAsync([progress.Partition.Topic], cancellationToken);
            if (LeaderOf(routes, progress.Partition) is >= 0 and var leader
                && await AskAsync(leader, [progress], isLinearizable: true, cancellationToken) is [var answer]
                && !ErrorCodes.IsTransient(answer.Error))
            {
                return answer;
            }
        }
    }

    private async Task ProcessAsync(CancellationToken cancellationToken)
    {
        var times = linkTimes();
        _partitions = FindLed(times.ConnectedAtMs).ToDictionary(static one => one.Partition.Group);
        errors.KeepOnly(_partitions.ContainsKey);
        var ripe = _partitions.Values.Where(one => one.Pending?.ReadAtMs < times.CaughtUpAtMs);
        await Task.WhenAll(ripe.Select(one => TryAsync(InstallAsync(one, false), [one], cancellationToken)));

        var due = _partitions.Values.Where(one => one.Pending is null && one.ReadAtMs <= Now).ToList();
        if (due.Count == 0 || _partitions.Values.Sum(static one => one.Pending?.Command.Length ?? 0L) > PendingBytesMax)
        {
            return;
        }

        // The one that has waited longest goes first, because an answer may not have room for all.
        due.Sort(static (a, b) => a.ReadAtMs.CompareTo(b.ReadAtMs));
        await TryAsync(ReadAllAsync(due, cancellationToken), due, cancellationToken);
    }

    private async Task ReadAllAsync(List<PartitionProgress> due, CancellationToken cancellationToken)
    {
        var routes = await source.LocateAsync(
            [.. due.Select(static one => one.Partition.Topic).Distinct()], cancellationToken);
        await Task.WhenAll(due.GroupBy(one => LeaderOf(routes, one.Partition)).Select(ofLeader =>
            TryAsync(ReadAsync(ofLeader.Key, [.. ofLeader], cancellationToken), ofLeader, cancellationToken)));
    }

    private IEnumerable<PartitionProgress> FindLed(long connectedAtMs)
    {
        var snapshot = services.Metadata.Snapshot;
        var current = snapshot.Links.GetValueOrDefault(link.Name);
        return current is not { IsPaused: false } || current.Id != link.Id ? [] :
            from mirror in current.Mirrors.Values
            where mirror.State is MirrorState.Copying or MirrorState.Promoting
            from partition in snapshot.Topics.GetValueOrDefault(mirror.Topic)?.Partitions ?? []
            where CopiesIds || !partition.Subscriptions.IsEmpty
            let lead = services.Leaders.LeaderOf(partition.Group)
            where lead.Leader.Value == services.Options.BrokerId
            select _partitions.GetValueOrDefault(partition.Group) is { } known
                && known.Fits(partition.Subscriptions, lead.Term, connectedAtMs)
                    ? known
                    : new PartitionProgress(partition, mirror.SourceTopicId, lead.Term);
    }

    private static int LeaderOf(SourceRoutes routes, PartitionInfo partition) =>
        routes.Topics.GetValueOrDefault(partition.Topic)?.Leaders is { } leaders && partition.Partition < leaders.Count
            ? leaders[partition.Partition]
            : -1;

    private async Task ReadAsync(int leader, List<PartitionProgress> due, CancellationToken cancellationToken)
    {
        var (parts, dueAt) = (0, due.ConvertAll(static one => one.ReadAtMs));
        due.ForEach(one => (one.ReadAtMs, one.CopiesIds) = (Now + IntervalMs, CopiesIds));
        if (leader < 0)
        {
            due.ForEach(one => Report(one, NoLeader, isTransient: true));
            return;
        }

        var asked = due.TakeWhile(one => (parts += one.Partition.Subscriptions.Length + 2) <= PartsPerRequestMax);
        var answers = await AskAsync(leader, asked, isLinearizable: false, cancellationToken);
        var readAtMs = services.Clock.LatestMs;
        for (var i = 0; i < due.Count; i++)
        {
            if (i >= answers.Count)
            {
                due[i].ReadAtMs = dueAt[i];
            }
            else
            {
                Accept(due[i], answers[i], readAtMs);
            }
        }
    }

    private void Accept(PartitionProgress progress, ChangedProgress answer, long readAtMs)
    {
        progress.ReadAtMs = Now + Math.Max(IntervalMs, Math.Min(answer.SizeBytes, StateBytesMax) / BytesPerMs);
        try
        {
            progress.Accept(answer, readAtMs, StateBytesMax);
            progress.ReadAtMs += progress.HasState ? 0 : (IntervalsWithoutState - 1) * IntervalMs;
            errors.Clear(progress.Partition);
        }
        catch (SourceException error)
        {
            Report(progress, error.Message, isTransient: ErrorCodes.IsTransient(answer.Error));
        }
    }

    private void Report(PartitionProgress progress, string reason, bool isTransient)
    {
        if (progress.HasState)
        {
            errors.Set(progress.Partition, reason, isTransient);
        }
    }

    private async Task<IReadOnlyList<ChangedProgress>> AskAsync(
        int leader, IEnumerable<PartitionProgress> partitions, bool isLinearizable, CancellationToken cancellationToken)
    {
        var response = await source.Brokers.CallAsync<ReadQueueProgressRequest, ReadQueueProgressResponse>(
            leader, new([.. partitions.Select(static one => one.ToRequest())], isLinearizable), cancellationToken);
        return response.Partitions;
    }

    private async Task InstallAsync(PartitionProgress progress, bool isFinal)
    {
        if (progress.Pending is not { } pending)
        {
            return;
        }

        if (pending.HasNamedConsumers)
        {
            FeatureGate.Require(FeatureLevel.Streams, "copying named consumers", services.Metadata);
        }

        if (pending.HasChangedDelays)
        {
            FeatureGate.Require(FeatureLevel.Letters, "copying cancelled or rescheduled records", services.Metadata);
        }

        var group = progress.Partition.Group;
        await services.AskLeaderAsync<Partition, bool>(progress.Partition, static _ => true, (partition, proposal) =>
        {
            if (isFinal || !_final.ContainsKey(group))
            {
                partition.Mirror.Install(proposal, pending.Command, pending.EndOffsetMin);
            }
            else
            {
                proposal.Complete();
            }
        });
        progress.OnInstalled();
        errors.Clear(progress.Partition);
    }

    private async Task TryAsync(Task work, IEnumerable<PartitionProgress> affected, CancellationToken cancellationToken)
    {
        try
        {
            await work.WaitAsync(cancellationToken);
        }
        catch (BrokerException error)
            when (error.Code is ErrorCode.OffsetOutOfRange or ErrorCode.ProducerFenced or ErrorCode.NotLeader)
        {
            // The mirror is still in its first copy, or is no longer this broker's to copy.
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            foreach (var progress in affected)
            {
                Report(progress, error.Message, isTransient: false);
            }
        }
    }
}
