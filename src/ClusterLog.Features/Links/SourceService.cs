using System.Buffers;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Services;
using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Features.Links;

/// <summary>
/// Answers the polls of another cluster's links. Reads are linearizable and write no log entry. What the caller may not
/// see is left out or flagged without an audit record, as in other listings.
/// </summary>
internal sealed class SourceService(ClientServices services)
{
    private const int PatternLengthMax = 512;
    private const int PageBytes = 2 << 20;
    private const int OffsetOverheadBytes = 32;
    private const int ConfirmMilliseconds = 5_000;

    public async Task<SourceView> DescribeAsync(
        ServiceRequest request,
        IReadOnlyList<string> patterns,
        IReadOnlyList<string> names,
        IReadOnlyList<string> groups,
        bool withSettings)
    {
        RequireBounded(patterns);
        RequireBounded(groups);
        var snapshot = await ReadLatestAsync();
        var (filter, named) = (new LinkFilter(patterns, []), names.ToHashSet(StringComparer.Ordinal));
        var denied = named.Where(name => !request.Access.CanSee(AclResourceType.Topic, name))
            .Select(Denied);
        var topics = snapshot.Topics.Values
            .Where(topic => request.Access.CanSee(AclResourceType.Topic, topic.Name)
                && (named.Contains(topic.Name) || filter.Matches(topic.Name)
                    || DelayedTopics.FeedsOnly(snapshot, topic.Name, filter.Matches))
                && IsCopyable(snapshot, topic))
            .Select(topic => Describe(request, topic, withSettings));
        var brokers = snapshot.Brokers.Values.Select(request.Caller.Advertise)
            .Select(static broker => new MetadataBroker(broker.BrokerId, broker.ClientHost, broker.ClientPort));
        return new(
            snapshot.ClusterId,
            snapshot.Recoveries.Find(static one => one.FormerClusterId != 0)?.FormerClusterId ?? snapshot.ClusterId,
            [.. brokers],
            [.. topics.Concat(denied).OrderBy(static topic => topic.Name, StringComparer.Ordinal)],
            snapshot.Coordinators() is { } coordinators ? LeadersOf(coordinators) : [],
            RightsOf(request, snapshot, patterns, groups));
    }

    /// <summary>Includes offsets of deleted topics. Their TopicCreatedAt tells them apart.</summary>
    public async Task<(List<ExportedOffset> Offsets, bool HasMore)> ListOffsetsAsync(
        ServiceRequest request, int coordinator, IReadOnlyList<string> topics, string after)
    {
        RequireBounded(topics);
        services.RequireCaughtUp();
        var partition = services.Metadata.Snapshot.Coordinators()?.Partitions.ElementAtOrDefault(coordinator)
            ?? throw new BrokerException(
                ErrorCode.NotLeader, $"Broker {services.Options.BrokerId} knows no group coordinator {coordinator}.");
        var all = await services.AskLeaderAsync(partition, static (GroupCoordinator one) => one.ExportOffsets());
        var filter = new LinkFilter(topics, []);
        var selected = all.Select(static offset => offset.Topic).Distinct()
            .Where(topic => filter.Matches(topic) && request.Access.CanSee(AclResourceType.Topic, topic))
            .ToHashSet();
        var groups = all.Where(offset => selected.Contains(offset.Topic))
            .GroupBy(static offset => offset.Group)
            .Where(group => string.CompareOrdinal(group.Key, after) > 0
                && request.Access.CanSee(AclResourceType.Group, group.Key))
            .OrderBy(static group => group.Key, StringComparer.Ordinal);
        var (page, bytes) = (new List<ExportedOffset>(), 0L);
        foreach (var group in groups)
        {
            if (bytes >= PageBytes)
            {
                return (page, true);
            }

            page.AddRange(group);
            bytes += group.Sum(static one =>
                (long)OffsetOverheadBytes + one.Group.Length + one.Topic.Length + one.Metadata.Length);
        }

        return (page, false);
    }

    public async Task<SourceRangeResult[]> ListRangesAsync(
        ServiceRequest request, IReadOnlyList<SourceRangeQuery> partitions)
    {
        // A repeated partition is read once.
        var reads = partitions.Distinct().ToDictionary(static one => one, one => ReadRangeAsync(request, one));
        return await Task.WhenAll(partitions.Select(one => reads[one]));
    }

    private static void RequireBounded(IReadOnlyList<string> patterns)
    {
        const int CountMax = LinkLimits.PatternsMax;
        if (patterns.Count > CountMax || patterns.Any(static pattern => pattern.Length > PatternLengthMax))
        {
            throw new BrokerException(
                ErrorCode.InvalidArgument, $"A list has at most {CountMax} patterns of {PatternLengthMax} characters.");
        }
    }

    // A broker that lags would make a new topic look deleted, and a link would stop its copy.
    private async Task<MetadataSnapshot> ReadLatestAsync()
    {
        services.RequireCaughtUp();
        var isCurrent = await services.MetadataBarrier.TryPassAsync();
        return isCurrent && services.Metadata.Snapshot is { ClusterId: not 0 } latest
            ? latest
            : throw new BrokerException(
                ErrorCode.MetadataNotAvailable,
                $"Broker {services.Options.BrokerId} cannot confirm with a majority that its metadata is current.");
    }

    private static DescribedSourceTopic Denied(string name) =>
        new(name, ErrorCode.AccessDenied, Guid.Empty, CreatedAt: 0, [], IsReadable: false, RecordBytesMax: 0, default);

    private static bool IsCopyable(MetadataSnapshot snapshot, TopicInfo topic) =>
        topic is { IsInternal: false, Config.IsRestoring: false, Name: not InternalTopics.Audit }
        && !QueueRules.IsTemporary(snapshot, topic)
        && !RetirementRules.IsOldCopy(topic);

    private DescribedSourceTopic Describe(ServiceRequest request, TopicInfo topic, bool withSettings) => new(
        topic.Name,
        ErrorCode.None,
        topic.Id,
        (long)topic.CreatedAt.Value,
        LeadersOf(topic),
        request.Access.Mode != AuthorizationMode.Enforce
            || request.Access.Allows(AclResourceType.Topic, topic.Name, AclOperation.Read),
        topic.Config.RecordBytesMax(services.Options.Limits),
        withSettings ? new ReadOnlySequence<byte>(EncodeSettings(topic.Config)) : default)
    {
        MirrorOf = LinkRules.SourceClusterOf(services.Metadata.Snapshot, topic),
        Lineage = topic.Config.Lineage,
        MayDemote = DemotionService.Allows(request, topic.Name),
        IsDemoted = topic.Config.IsDemoted,
    };

    // An older standby would report these as settings that it cannot copy.
    private static ReadOnlyMemory<byte> EncodeSettings(TopicConfig config) =>
        TopicConfigCodec.Encode(config with { Demotion = "", Lineage = null, IdleGraceEndMs = 0 });

    private int[] LeadersOf(TopicInfo topic) =>
        [.. topic.Partitions.Select(partition => services.Leaders.LeaderOf(partition.Group).Leader.Value)];

    private static SourceRights RightsOf(
        ServiceRequest request, MetadataSnapshot snapshot, IReadOnlyList<string> topics, IReadOnlyList<string> groups)
    {
        if (request.Access.Mode != AuthorizationMode.Enforce)
        {
            return new(IsEnforced: false, SeesCluster: true, SeesAllTopics: true, SeesAllGroups: true);
        }

        return new(
            IsEnforced: true,
            request.Access.CanSee(AclResourceType.Cluster, SecurityNames.Any),
            topics.All(pattern => Covers(AclResourceType.Topic, pattern) ?? true),
            groups.All(pattern =>
                Covers(AclResourceType.Group, pattern) ?? request.Access.CanSee(AclResourceType.Group, pattern)));

        // Null for a plain name.
        bool? Covers(AclResourceType type, string pattern) => pattern.Split('*') is [var prefix, _, ..]
            ? snapshot.Security.AllowsPrefix(
                request.Caller.Principal.Name, request.Caller.Host, type, prefix, AclOperation.Describe)
            : null;
    }

    private async Task<SourceRangeResult> ReadRangeAsync(ServiceRequest request, SourceRangeQuery query)
    {
        try
        {
            request.Access.Topic(query.Topic, AclOperation.Describe);
            var group = services.FindPartition(new(query.Topic, query.Partition, query.TopicId)).Group;
            return await new LeaderWork<Partition, SourceRangeResult>(group, RangeOf)
                .PostAsync(services.Shards, services.Time.GetMilliseconds() + ConfirmMilliseconds);
        }
        catch (BrokerException error)
        {
            return new(error.Code, -1, -1, -1);
        }
    }

    private static SourceRangeResult RangeOf(Partition partition)
    {
        var start = partition.FirstWorkOffset;
        return new(ErrorCode.None, start, Math.Max(start, partition.StableOffset), partition.HighWatermark);
    }
}

/// <summary>This cluster as a link of another one sees it.</summary>
internal sealed record SourceView(
    long ClusterId,
    long FirstClusterId,
    IReadOnlyList<MetadataBroker> Brokers,
    IReadOnlyList<DescribedSourceTopic> Topics,
    IReadOnlyList<int> Coordinators,
    SourceRights Rights);
