using System.Runtime.ExceptionServices;
using System.Text;
using ClusterLog.Broker.Services;
using ClusterLog.Broker.Services.Groups;
using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Links.Checking;
using ClusterLog.Links.Rounds;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Text;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Links.Offsets;

/// <summary>Copies the committed offsets of consumer groups. <see cref="OffsetTrack"/> decides when.</summary>
internal sealed class OffsetCopier(SourceContext context, ILinkSource source) : IStateCopier
{
    /// <summary>Keeps a command below 1 MiB, even if every offset has the longest metadata.</summary>
    private const int OffsetsPerCommand = 200;

    private const int NoteBytesMax = 4_096;
    private const long Earliest = -2;

    /// <summary>How often unchanged offsets are sent again, which restores those that were deleted here.</summary>
    private const long ResendMs = 30_000;

    private readonly Dictionary<(string Group, string Topic, int Partition), OffsetTrack> _tracks = [];
    private readonly UncommittedPartitions _uncommitted = new(context, source);
    private MetadataSnapshot _snapshot = MetadataSnapshot.Empty;
    private long _readAtMs;
    private long _resendAtMs;
    private long _installedAtMs;

    public TimeSpan Interval => TimeSpan.FromSeconds(1);

    /// <summary>The offsets here are the source's of this time or later; 0 if unknown. Thread safe.</summary>
    public long OffsetsReadAtMs => Volatile.Read(ref _installedAtMs);

    public IEnumerable<(string Topic, string Group)> WaitingGroups => OffsetTrack.FindWaiting(_tracks.Values);

    private ClientServices Services => context.Services;

    public async Task CopyAsync(CopyRound round, ICollection<LinkFinding> findings, CancellationToken cancellationToken)
    {
        ForgetReplacedTopics();
        foreach (var track in _tracks.Values)
        {
            track.DiscardBefore(round.ConnectedAtMs);
        }

        // Earlier readings are installed even if the source is gone, because a failover follows then.
        ExceptionDispatchInfo? failure = null;
        try
        {
            Observe(round, round.Topics.Count == 0 ? [] : await ReadAsync(round, findings, cancellationToken));
        }
        catch (SourceException error)
        {
            failure = ExceptionDispatchInfo.Capture(error);
        }

        var resends = Services.Time.GetMilliseconds() >= _resendAtMs;
        _resendAtMs = resends ? Services.Time.GetMilliseconds() + ResendMs : _resendAtMs;
        foreach (var (key, track) in _tracks)
        {
            var isFinal = failure is null && round.Final.Contains(key.Topic);
            track.Release(isFinal ? long.MaxValue : round.CaughtUpAtMs);
            track.Written = isFinal || resends ? null : track.Written;
        }

        var (changes, unknown) = await ChooseAsync(round, isSourceDown: failure is not null, cancellationToken);
        await WriteAsync(round.Link.Id, changes, findings, cancellationToken);
        failure?.Throw();
        if (unknown.Find(partition => round.Final.Contains(partition.Topic)) is ({ } topic, var number))
        {
            throw new BrokerException(
                ErrorCode.LeaderNotAvailable, $"Group offsets wait for a leader of {topic}/{number}.");
        }

        if (unknown.Count == 0)
        {
            var safeUntil = _tracks.Values.Min(static track => track.SafeUntilMs) ?? _readAtMs;
            Volatile.Write(ref _installedAtMs, safeUntil);
        }
    }

    public async Task CheckAsync(
        SourceCluster cluster,
        LinkInfo? existing,
        ICollection<LinkFinding> findings,
        CancellationToken cancellationToken)
    {
        var topics = cluster.Topics.Select(static one => one.Name).ToHashSet();
        var offsets = await ReadAsync(topics, findings, cancellationToken);
        var scope = new CheckScope(cluster, existing, Services.Metadata.Snapshot);
        var left = offsets.FindAll(offset => scope.Promoted.Contains(offset.Topic));
        await new LateProgress(Services, findings).CheckGroupsAsync(existing?.Id ?? 0, left, cancellationToken);
        if (scope.HasEnded)
        {
            return;
        }

        var uncommitted = await _uncommitted.ReadAsync(cluster, scope.Open, offsets, findings, cancellationToken);
        if (uncommitted.Count > 0)
        {
            var ranges = await source.ReadRangesAsync(uncommitted.ConvertAll(PartitionOf), cancellationToken);
            var replayed = uncommitted.Where(offset => ranges.GetValueOrDefault(PartitionOf(offset)).End > 0);
            UncommittedPartitions.Explain(replayed).ToList().ForEach(findings.Add);
        }

        var groups = offsets.Where(one => scope.Open.Contains(one.Topic)).Select(one => one.Group).Distinct().ToList();
        findings.Add(FindingList.Summary("group", $"the offsets of {HumanFormat.Count(groups.Count, "group")}"));
        foreach (var group in groups.Where(name => ShareSubscriptions.OwnedBy(Services.Metadata.Snapshot, name).Any()))
        {
            findings.Add(NotCopied(group, "It is a share group here."));
        }
    }

    private static TopicPartition PartitionOf(SourceOffset offset) => new(offset.Topic, offset.Partition);

    private static LinkFinding NotCopied(string group, string reason) =>
        new(FindingSeverity.Warning, "group", PrintableText.Shorten(group), $"Offsets are not copied. {reason}");

    /// <summary>Fixes the round's metadata before it reads, so that no offset reaches a later mirror.</summary>
    private void ForgetReplacedTopics()
    {
        var before = _snapshot;
        _snapshot = Services.Metadata.Snapshot;
        foreach (var key in _tracks.Keys.Where(key => IdIn(before, key.Topic) != IdIn(_snapshot, key.Topic)).ToList())
        {
            _tracks.Remove(key);
        }

        static Guid? IdIn(MetadataSnapshot snapshot, string topic) => snapshot.Topics.GetValueOrDefault(topic)?.Id;
    }

    private async Task<List<SourceOffset>> ReadAsync(
        CopyRound round, ICollection<LinkFinding> findings, CancellationToken cancellationToken)
    {
        var offsets = await ReadAsync(round.Topics, findings, cancellationToken);
        var uncommitted =
            await _uncommitted.ReadAsync(round.Cluster, round.Topics, offsets, findings, cancellationToken);
        var replayed = uncommitted.Where(offset => round.Ends.GetValueOrDefault(PartitionOf(offset)) > 0);
        UncommittedPartitions.Explain(replayed).ToList().ForEach(findings.Add);
        return [.. offsets, .. uncommitted];
    }

    private async Task<List<SourceOffset>> ReadAsync(
        IReadOnlySet<string> topics, ICollection<LinkFinding> findings, CancellationToken cancellationToken)
    {
        var offsets = await source.ReadOffsetsAsync(topics, findings, cancellationToken);
        var valid = new List<SourceOffset>(offsets.Count);
        foreach (var group in offsets.Where(static one => one.Offset >= 0).GroupBy(static one => one.Group))
        {
            if (!GroupRouter.IsValidName(group.Key))
            {
                findings.Add(NotCopied(group.Key, "Its name is empty, too long, or has control characters."));
                continue;
            }

            if (group.Any(IsNoteTooLong))
            {
                var message = $"Its offsets are copied without their metadata, which exceeds {NoteBytesMax} bytes.";
                findings.Add(new(FindingSeverity.Warning, "group", group.Key, message));
            }

            if (group.Any(static one => one.IsPaused))
            {
                const string Message = "It is paused at the source, and so here. Resume it after the promotion.";
                findings.Add(new(FindingSeverity.Info, "group", group.Key, Message));
            }

            valid.AddRange(group.Select(static one => IsNoteTooLong(one) ? one with { Metadata = "" } : one));
        }

        return valid;

        static bool IsNoteTooLong(SourceOffset offset) => Encoding.UTF8.GetByteCount(offset.Metadata) > NoteBytesMax;
    }

    private void Observe(CopyRound round, List<SourceOffset> offsets)
    {
        var (previous, gone) = (_readAtMs, _tracks.Keys.ToHashSet());
        _readAtMs = Services.Clock.LatestMs;
        foreach (var offset in offsets)
        {
            var key = (offset.Group, offset.Topic, offset.Partition);
            gone.Remove(key);
            var track = _tracks.GetValueOrDefault(key);
            if (track is not null && track.Latest.IsUncommitted == offset.IsUncommitted)
            {
                track.Observe(offset, _readAtMs, previous);
            }
            else
            {
                _tracks[key] = new(offset, _readAtMs, previous);
            }
        }

        // An offset that the source has dropped stays here, once its last reading is released.
        foreach (var key in gone)
        {
            if (!round.Topics.Contains(key.Topic) || _tracks[key] is { SafeUntilMs: null } or { IsOutdated: true })
            {
                _tracks.Remove(key);
            }
        }
    }

    /// <summary>The offsets that are not written yet, and the partitions whose leader did not answer.</summary>
    private async Task<(List<Change> Changes, List<TopicPartition> Unknown)> ChooseAsync(
        CopyRound round, bool isSourceDown, CancellationToken cancellationToken)
    {
        var tracks = _tracks.Values.Where(track => round.Topics.Contains(track.Latest.Topic)).ToList();

        // A start matters while a later offset waits, or may never be read. So idle partitions are not asked.
        var unsettled = tracks.Where(track => isSourceDown || track.SafeUntilMs is not null
            || (track.Latest.IsUncommitted && !IsEmpty(track)));
        var starts = await ReadStartsAsync(_snapshot, unsettled, cancellationToken);
        var (changes, unknown) = (new List<Change>(), new List<TopicPartition>());
        foreach (var track in tracks)
        {
            var partition = new TopicPartition(track.Latest.Topic, track.Latest.Partition);
            var start = starts.TryGetValue(partition, out var first) || IsEmpty(track) ? first : (long?)null;
            if (!_snapshot.Topics.TryGetValue(partition.Topic, out var topic)
                || (uint)partition.Partition >= topic.Partitions.Length)
            {
                continue;
            }

            if (!round.Ends.TryGetValue(partition, out var end)
                || track.Choose((long)topic.CreatedAt.Value, start, end, isSourceDown) is not { } offset)
            {
                unknown.Add(partition);
            }
            else if (track.Written != (offset, track.Latest.IsPaused))
            {
                changes.Add(new(track, offset));
            }
        }

        return (changes, unknown);

        bool IsEmpty(OffsetTrack track) => round.Ends.GetValueOrDefault(PartitionOf(track.Latest), -1) == 0;
    }

    private async Task<Dictionary<TopicPartition, long>> ReadStartsAsync(
        MetadataSnapshot snapshot, IEnumerable<OffsetTrack> tracks, CancellationToken cancellationToken)
    {
        var partitions = tracks.Select(track => snapshot.FindPartition(track.Latest.Topic, track.Latest.Partition))
            .OfType<PartitionInfo>()
            .DistinctBy(static partition => partition.Group)
            .ToList();
        var starts = await new ShareLeaders(Services).LocateAsync(partitions, Earliest, cancellationToken);
        return partitions.Zip(starts).Where(static one => one.Second.Error == ErrorCode.None).ToDictionary(
            static one => new TopicPartition(one.First.Topic, one.First.Partition), static one => one.Second.Offset);
    }

    private async Task WriteAsync(
        long linkId, List<Change> changes, ICollection<LinkFinding> findings, CancellationToken cancellationToken)
    {
        if (changes.Count == 0)
        {
            return;
        }

        var now = Services.Clock.EarliestMs;
        var parts = changes.GroupBy(static change => change.Track.Latest.Group)
            .SelectMany(static group => group.Chunk(OffsetsPerCommand))
            .ToList();
        var groups = parts.ConvertAll(part =>
        {
            var group = part[0].Track.Latest;
            return new CopiedGroup(group.Group, group.IsPaused, now, [.. part.Select(static one => one.Offset)]);
        });
        var outcomes = await new OffsetCopyLink(Services).CopyAsync(linkId, groups, cancellationToken);
        foreach (var (part, _) in parts.Zip(outcomes).Where(static one => one.Second.Error == ErrorCode.None))
        {
            Array.ForEach(part, static change => change.Track.Written = (change.Offset, change.Track.Latest.IsPaused));
        }

        var failed = groups.Zip(outcomes).Where(static one => one.Second.Error != ErrorCode.None)
            .ToLookup(static one => ErrorCodes.IsTransient(one.Second.Error));
        foreach (var (group, outcome) in failed[false].DistinctBy(static one => one.First.Name))
        {
            findings.Add(NotCopied(group.Name, outcome.Message));
        }

        if (failed[true].FirstOrDefault() is ({ } waiting, var cause))
        {
            throw new BrokerException(cause.Error, $"The offsets of group '{waiting.Name}' wait: {cause.Message}");
        }
    }

    private readonly record struct Change(OffsetTrack Track, CopiedOffset Offset);
}
