using System.Collections.Concurrent;
using ClusterLog.Kafka.Groups;
using ClusterLog.Kafka.Wire;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol.Links;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Links.KafkaSources;

/// <summary>Reads the committed offsets of a Kafka source's groups from all coordinators, or fails.</summary>
internal sealed class GroupOffsetReader(SourceContext context, BrokerDirectory brokers)
{
    private const short BatchedFindSince = 4;
    private const short BatchedFetchSince = 8;
    private const int AttemptsMax = 5;

    /// <summary>
    /// A busy transactional group always has a pending commit. Later attempts take its last committed offsets.
    /// </summary>
    private const int StableAttempts = 2;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);

    private readonly LinkFilter _filter = LinkFilter.GroupsOf(context.Definition);
    private readonly GroupVisibility _visibility = new(context, brokers);

    // A group whose coordinator moves while the brokers are asked may be in none of their lists.
    private volatile string[] _lastSeen = [];

    public async Task<IReadOnlyList<SourceOffset>> ReadAsync(
        IReadOnlySet<string> topics, ICollection<LinkFinding> findings, CancellationToken cancellationToken)
    {
        var round = new Round(topics);
        await ListAsync(round, cancellationToken);
        Array.ForEach(_lastSeen, group => round.Pending.TryAdd(group, null));
        for (var attempt = 0; !round.Pending.IsEmpty; attempt++)
        {
            if (attempt == AttemptsMax)
            {
                var group = KafkaErrorText.Printable(round.Pending.Keys.First());
                throw new SourceException(
                    $"The source has no coordinator that returns the offsets of group '{group}'. "
                    + $"The last error was {KafkaErrorText.Of(round.LastError)}.");
            }

            await Task.Delay(RetryDelay * attempt, context.Services.Time, cancellationToken);
            await FindCoordinatorsAsync(round, cancellationToken);
            var byCoordinator = round.Pending.Where(static one => one.Value is not null)
                .ToLookup(static one => one.Value!, static one => one.Key);
            var isStable = attempt < StableAttempts;
            await ForEachAsync(
                byCoordinator,
                (groups, token) => FetchAsync(round, brokers.ChannelOf(groups.Key), groups, isStable, token),
                cancellationToken);
        }

        var hidden = await _visibility.CheckAsync(cancellationToken);
        _lastSeen = [.. round.Offsets.Select(static offset => offset.Group).Distinct()];
        foreach (var finding in round.Findings.Concat(hidden).OrderBy(static one => one.Name, StringComparer.Ordinal))
        {
            findings.Add(finding);
        }

        return [.. round.Offsets];
    }

    private static Task ForEachAsync<T>(
        IEnumerable<T> items, Func<T, CancellationToken, ValueTask> work, CancellationToken cancellationToken) =>
        Parallel.ForEachAsync(
            items,
            new ParallelOptions
            {
                MaxDegreeOfParallelism = BrokerDirectory.ParallelCallsMax,
                CancellationToken = cancellationToken,
            },
            work);

    private async Task ListAsync(Round round, CancellationToken cancellationToken)
    {
        foreach (var listed in await GroupDirectory.ListAsync(brokers, _filter, cancellationToken))
        {
            foreach (var group in listed)
            {
                round.List(group, listed.Key.Address);
            }
        }

        var named = context.Definition.Groups.Where(name => !name.Contains('*') && _filter.Matches(name));
        foreach (var name in named.Where(name => !round.Listed.ContainsKey(name)))
        {
            round.Add(FindingSeverity.Warning, name, "The source lacks this group, or hides it from the link's user.");
        }
    }

    private async Task FindCoordinatorsAsync(Round round, CancellationToken cancellationToken)
    {
        string[] groups = [.. round.Pending.Where(static one => one.Value is null).Select(static one => one.Key)];
        if (groups.Length == 0)
        {
            return;
        }

        var found = await brokers.UseAnyAsync(async channel =>
        {
            var isBatched = await channel.VersionOfAsync<FindCoordinatorRequest>(cancellationToken) >= BatchedFindSince;
            var all = new List<FoundCoordinator>();
            foreach (var chunk in groups.Chunk(isBatched ? GroupDirectory.GroupsPerRequest : 1))
            {
                var one = await channel.AskAsync<FindCoordinatorResponse>(
                    new FindCoordinatorRequest(chunk[0], 0, chunk), static one => one.ThrottleMs, cancellationToken);
                all.AddRange(
                    isBatched ? one.Coordinators : [new(chunk[0], one.NodeId, one.Host, one.Port, one.Error, null)]);
            }

            return all;
        });
        foreach (var coordinator in found.Where(one => round.Pending.ContainsKey(one.Key)))
        {
            if (coordinator.Error == KafkaError.None)
            {
                round.Pending[coordinator.Key] = new(coordinator.Host.Trim('[', ']'), coordinator.Port);
            }
            else
            {
                round.Accept(new(coordinator.Key, [], coordinator.Error));
            }
        }
    }

    private static async ValueTask FetchAsync(
        Round round,
        BrokerChannel channel,
        IEnumerable<string> groups,
        bool requiresStable,
        CancellationToken cancellationToken)
    {
        var isBatched = await channel.VersionOfAsync<OffsetFetchRequest>(cancellationToken) >= BatchedFetchSince;
        foreach (var chunk in groups.Chunk(isBatched ? GroupDirectory.GroupsPerRequest : 1))
        {
            var queries = Array.ConvertAll(chunk, static group => new OffsetQuery(group, null, -1, Topics: null));
            var response = await channel.AskAsync<OffsetFetchResponse>(
                new OffsetFetchRequest(chunk[0], Topics: null, queries, requiresStable),
                static one => one.ThrottleMs,
                cancellationToken);
            Array.ForEach(isBatched ? response.Groups : [new(chunk[0], response.Topics, response.Error)], round.Accept);
        }
    }

    /// <summary>The state of one call. Thread safe.</summary>
    private sealed class Round(IReadOnlySet<string> topics)
    {
        public ConcurrentDictionary<string, bool> Listed { get; } = [];

        /// <summary>The groups that remain to be read, with their coordinators if those are known.</summary>
        public ConcurrentDictionary<string, ListenAddress?> Pending { get; } = [];

        public ConcurrentQueue<SourceOffset> Offsets { get; } = [];

        public ConcurrentQueue<LinkFinding> Findings { get; } = [];

        public KafkaError LastError { get; private set; }

        public void Add(FindingSeverity severity, string group, string message) =>
            Findings.Enqueue(new(severity, "group", KafkaErrorText.Printable(group), message));

        public void List(GroupListing group, ListenAddress coordinator)
        {
            if (!Listed.TryAdd(group.Group, true))
            {
                return;
            }

            var (severity, message) = group.ProtocolType switch
            {
                "streams" => (FindingSeverity.Warning, "Its offsets are copied, but ClusterLog lacks the streams "
                    + "protocol. Set group.protocol=classic, and copy the changelog and repartition topics too."),
                "connect" => (FindingSeverity.Info, "Kafka Connect keeps its state in its offset, config and status "
                    + "topics. Copy those too."),
                _ => (FindingSeverity.Info, null),
            };
            if (message is not null)
            {
                Add(severity, group.Group, message);
            }

            if (group.ProtocolType != "share")
            {
                Pending[group.Group] = coordinator;
            }
        }

        public void Accept(GroupOffsets group)
        {
            var offsets = group.Topics.Where(topic => topics.Contains(topic.Name))
                .SelectMany(static topic => topic.Partitions, static (topic, stored) => (topic.Name, Stored: stored))
                .ToList();
            var error = offsets.Select(static one => one.Stored.Error).Prepend(group.Error)
                .FirstOrDefault(static error => error != KafkaError.None);
            var isDenied = error is KafkaError.GroupAuthorizationFailed or KafkaError.TopicAuthorizationFailed;
            if (!isDenied && error is not (KafkaError.None or KafkaError.GroupIdNotFound))
            {
                LastError = error;
                Pending.TryUpdate(group.Group, null, Pending.GetValueOrDefault(group.Group));
                return;
            }

            if (!Pending.TryRemove(group.Group, out _))
            {
                return;
            }

            if (isDenied)
            {
                const string Message = "Its offsets are not copied: the link's user needs Describe on the group.";
                Add(FindingSeverity.Warning, group.Group, Message);
            }

            foreach (var (topic, stored) in offsets.Where(static one => one.Stored is { Error: 0, Offset: >= 0 }))
            {
                Offsets.Enqueue(new(group.Group, topic, stored.Partition, stored.Offset, stored.Metadata ?? ""));
            }
        }
    }
}
