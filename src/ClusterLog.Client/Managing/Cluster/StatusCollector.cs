using System.Globalization;
using ClusterLog.Client.Connections;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Managing;

/// <summary>Asks every broker for its state at the same time, and puts the answers together.</summary>
internal static class StatusCollector
{
    /// <summary>Asks once. Fails with a transient error if no broker tells who the others are.</summary>
    public static async Task<ClusterStatus> CollectAsync(ClusterAccess access, CancellationToken cancellationToken)
    {
        var snapshot = await access.Metadata.RefreshAsync().WaitAsync(cancellationToken).ConfigureAwait(false);
        var topics = AskForTopicsAsync(access, cancellationToken);
        var answers = await Task.WhenAll(snapshot.Brokers.Select(
            broker => AskAsync(access, broker.Key, broker.Value, new(), Timeout.InfiniteTimeSpan, cancellationToken))).ConfigureAwait(false);
        return Combine(access, snapshot, answers, await topics.ConfigureAwait(false));
    }

    /// <summary>Asks once for summaries and selected replicas. A broker that takes longer than <paramref name="timeout"/> counts as unreachable.</summary>
    public static async Task<ClusterStatus> PollAsync(
        ClusterAccess access, ClusterStatusRequest request, TimeSpan timeout, CancellationToken cancellationToken)
    {
        // The known brokers will do if the refresh fails, or goes to one that hangs.
        Task refresh = access.Metadata.RefreshAsync();
        await (access.Metadata.Current.Brokers.Count == 0
            ? refresh.WaitAsync(cancellationToken).ConfigureAwait(false)
            : refresh.WaitAsync(timeout, access.Time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing));
        return await AskEachAsync(access, access.Metadata.Current.Brokers, request, timeout, cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>As <see cref="PollAsync"/>, for brokers that the caller has found.</summary>
    public static async Task<ClusterStatus> AskEachAsync(
        ClusterAccess access,
        IReadOnlyDictionary<int, BrokerAddress> brokers,
        ClusterStatusRequest request,
        TimeSpan timeout,
        CancellationToken cancellationToken)
    {
        var asked = brokers.Select(
            broker => AskAsync(access, broker.Key, broker.Value, request, timeout, cancellationToken));
        var answers = await Task.WhenAll(asked).ConfigureAwait(false);
        return Combine(access, access.Metadata.Current, answers, []);
    }

    private static ClusterStatus Combine(ClusterAccess access, ClusterSnapshot snapshot, BrokerAnswer[] answers, IReadOnlyList<MetadataTopic> all)
    {
        var reached = answers.Where(answer => answer.Response is not null).Select(answer => answer.Response!).ToArray();
        if (reached.Length == 0)
        {
            throw new ClusterLogException(ErrorCode.MetadataNotAvailable, "No broker returned its status.");
        }

        var controller = snapshot.ControllerId != 0
            ? snapshot.ControllerId
            : reached.Select(response => response.ControllerId).FirstOrDefault(id => id != 0);
        return new ClusterStatus(
            snapshot.ClusterId.Length > 0 ? snapshot.ClusterId : reached[0].ClusterId,
            controller == 0 ? null : new BrokerId(controller),
            Merge(answers, reached),
            MergeGroups(reached))
        {
            UniqueId = access.Metadata.ClusterUniqueId is not 0 and var uniqueId ? uniqueId.ToString("x16", CultureInfo.InvariantCulture) : null,
            Unanswered = FindUnanswered(all, reached),
            TopicsLackingReplicas = (Array.Find(reached, response => response.BrokerId == controller) ?? reached[0]).TopicsLackingReplicas,
        };
    }

    /// <summary>All topics; none where nobody tells: the brokers' own states are told all the same.</summary>
    private static async Task<IReadOnlyList<MetadataTopic>> AskForTopicsAsync(
        ClusterAccess access, CancellationToken cancellationToken)
    {
        try
        {
            var response = await access.CallAnyOnceAsync<MetadataRequest, MetadataResponse>(
                new MetadataRequest(null), cancellationToken).ConfigureAwait(false);
            return response.Topics;
        }
        catch (ClusterLogException)
        {
            return [];
        }
    }

    private static TopicPartition[] FindUnanswered(IReadOnlyList<MetadataTopic> topics, ClusterStatusResponse[] reached)
    {
        var heard = reached
            .SelectMany(static response => response.Replicas)
            .Select(static replica => (replica.Topic, replica.Partition))
            .ToHashSet();
        return
        [
            .. topics.OrderBy(static topic => topic.Name, StringComparer.Ordinal)
                .SelectMany(static topic => topic.Partitions.Select(partition => (topic.Name, partition.Partition)))
                .Where(partition => !heard.Contains(partition))
                .Select(static partition => new TopicPartition(partition.Name, partition.Partition)),
        ];
    }

    private static async Task<BrokerAnswer> AskAsync(
        ClusterAccess access, int id, BrokerAddress address, ClusterStatusRequest request, TimeSpan timeout, CancellationToken cancellationToken)
    {
        try
        {
            var response = await access.CallAsync<ClusterStatusRequest, ClusterStatusResponse>(
                address, request, cancellationToken).WaitAsync(timeout, access.Time, cancellationToken).ConfigureAwait(false);
            return new BrokerAnswer(id, address, response, null);
        }
        catch (Exception error) when (error is TimeoutException or ClusterLogException { Code: not ErrorCode.AccessDenied })
        {
            return new BrokerAnswer(id, address, null, error.Message);
        }
    }

    private static BrokerStatus[] Merge(BrokerAnswer[] answers, ClusterStatusResponse[] reached)
    {
        var known = reached.SelectMany(response => response.Brokers).DistinctBy(broker => broker.Id)
            .ToDictionary(broker => broker.Id);
        var asked = answers.Select(answer =>
        {
            known.TryGetValue(answer.Id, out var broker);
            return new BrokerStatus(
                new BrokerId(answer.Id),
                answer.Address.ToString(),
                broker?.PeerAddress ?? string.Empty,
                broker?.HttpAddress ?? string.Empty,
                answer.Response is not null,
                answer.Response?.ServerVersion,
                answer.Response is { } response ? TimeSpan.FromMilliseconds(response.UptimeMs) : null,
                answer.Error)
            {
                Rack = broker?.Rack ?? string.Empty,
                IsDraining = broker?.IsDraining ?? false,
                IsReady = answer.Response?.Health?.IsReady,
                Reasons = answer.Response?.Health?.Reasons ?? [],
                LostPartitions = answer.Response?.Health?.Lost ?? 0,
                HasNoBackupSchedule = answer.Response?.Health?.HasNoBackupSchedule ?? false,
                IdleReason = answer.Response?.Health?.IdleReason ?? string.Empty,
                Summary = BrokerTotals.Of(answer.Response?.Summary),
                Problems = answer.Response?.Health?.Problems ?? [],
                HasPeers = reached.SelectMany(static other => other.Brokers)
                    .Any(peer => peer.Id == answer.Id && peer.Connected),
            };
        });

        // A broker that has not told the cluster where clients reach it yet.
        var unasked = known.Values.Where(broker => Array.TrueForAll(answers, answer => answer.Id != broker.Id))
            .Select(broker => new BrokerStatus(
                new BrokerId(broker.Id),
                new BrokerAddress(broker.Host, broker.Port).ToString(),
                broker.PeerAddress,
                broker.HttpAddress,
                false,
                null,
                null,
                "It is not in the cluster's metadata.")
            {
                Rack = broker.Rack,
                IsDraining = broker.IsDraining,
            });
        return [.. asked.Concat(unasked).OrderBy(broker => broker.Id.Value)];
    }

    private static GroupStatus[] MergeGroups(ClusterStatusResponse[] reached) =>
    [
        .. reached
            .SelectMany(response => response.Replicas.Select(replica => (response.BrokerId, Replica: replica)))
            .GroupBy(entry => entry.Replica.GroupId)
            .OrderBy(group => group.Key)
            .Select(group => MergeGroup(group.Key, [.. group.OrderBy(entry => entry.BrokerId)])),
    ];

    private static GroupStatus MergeGroup(ulong groupId, (int BrokerId, StatusReplica Replica)[] entries)
    {
        // Whoever is behind may still name the leader of an older term.
        var newest = entries.MaxBy(entry => (entry.Replica.Term, entry.Replica.LeaderId != 0)).Replica;
        var leader = Array.Find(
            entries, entry => entry.Replica.Role == Protocol.Messages.ReplicaRole.Leader && entry.Replica.Term == newest.Term);
        var first = entries[0].Replica;
        return new GroupStatus(
            (long)groupId,
            first.Topic.Length == 0 ? null : first.Topic,
            first.Partition,
            newest.LeaderId == 0 ? null : new BrokerId(newest.LeaderId),
            (long)newest.Term,
            [.. entries.Select(entry => ToStatus(entry.BrokerId, entry.Replica, leader.Replica))])
        {
            Followers = [.. (leader.Replica?.Followers ?? []).Select(ToStatus).OrderBy(static one => one.BrokerId.Value)],
            LedFor = newest.LeaderId == 0 ? null : ToTime(leader.Replica ?? newest),
            LeaderlessFor = newest.LeaderId == 0 ? LeaderlessFor(entries) : null,
        };
    }

    // Whoever lost it last knows best. One that is behind, and still names the leader of an earlier term, knows nothing.
    private static TimeSpan? LeaderlessFor((int BrokerId, StatusReplica Replica)[] entries) => entries
        .Where(static entry => entry.Replica.LeaderId == 0)
        .Min(static entry => ToTime(entry.Replica));

    private static TimeSpan? ToTime(StatusReplica replica) =>
        replica.LeaderMs < 0 ? null : TimeSpan.FromMilliseconds(replica.LeaderMs);

    private static FollowerStatus ToStatus(StatusFollower follower) => new(
        new BrokerId(follower.BrokerId), follower.IsVoter, follower.IsFed, follower.EntriesBehind, follower.BytesBehind)
    {
        IsRefilling = follower.IsRefilling,
    };

    private static ReplicaStatus ToStatus(int brokerId, StatusReplica replica, StatusReplica? leader) => new(
        new BrokerId(brokerId),
        (ReplicaRole)(int)replica.Role,
        (long)replica.CommitIndex,
        (long)replica.AppliedIndex,
        (long)replica.LastIndex,
        new Offset(replica.NextOffset),
        leader is null ? null : Math.Max(0, (long)leader.LastIndex - (long)replica.LastIndex),
        replica.Checksum,
        replica.SizeBytes)
    {
        IsDisputed = replica.IsDisputed,
    };

    private sealed record BrokerAnswer(int Id, BrokerAddress Address, ClusterStatusResponse? Response, string? Error);
}
