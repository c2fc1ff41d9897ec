using ClusterLog.Broker.Services;
using ClusterLog.Broker.Services.Fetching;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Peers;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Features.Links;

/// <summary>Lets another cluster's link read this cluster's queues and routes. It changes nothing.</summary>
internal sealed class QueueSourceService(ClientServices services)
{
    /// <summary>The maximum size of one partition's state. A response with it stays below a client's limit.</summary>
    public const int ProgressBytesMax = 16 << 20;

    private const int PartBytesMax = 1 << 20;
    private const int ExaminedBytesMax = 2 << 20;

    /// <param name="known">The version and the hash of the definitions that the caller has.</param>
    public async Task<(long Version, long Hash, int SizeBytes, ReadOnlyMemory<byte> Part)> ReadDefinitionsAsync(
        ServiceRequest request,
        IReadOnlyList<string> topics,
        bool allRoutes,
        (long Version, long Hash) known,
        int offset)
    {
        // The link deletes what the answer lacks, so an outdated one would do harm.
        if (!await services.MetadataBarrier.TryPassAsync())
        {
            throw new BrokerException(ErrorCode.MetadataNotAvailable, "This broker cannot reach the controller.");
        }

        var snapshot = services.Metadata.Snapshot;
        var version = (long)snapshot.Version.Value;
        if (version == known.Version)
        {
            return (version, known.Hash, 0, default);
        }

        var bytes = PeerMessage.Encode(new DefinitionExport(request, snapshot).Read(topics, allRoutes));
        var (hash, rest) = (DefinitionHash.Of(bytes.Span), bytes[Math.Clamp(offset, 0, bytes.Length)..]);
        return hash == known.Hash
            ? (version, hash, 0, default)
            : (version, hash, bytes.Length, rest[..Math.Min(rest.Length, PartBytesMax)]);
    }

    public async Task<IReadOnlyList<ChangedProgress>> ReadProgressAsync(
        ServiceRequest request, IReadOnlyList<KnownProgress> partitions, bool isLinearizable, bool listsUnfinished)
    {
        services.RequireCaughtUp();
        var (results, examined) = (new List<ChangedProgress>(), 0L);
        foreach (var known in partitions.TakeWhile(_ => examined < ExaminedBytesMax))
        {
            try
            {
                request.Access.Topic(known.Topic, AclOperation.Read);
                var read = listsUnfinished
                    ? new UnfinishedWorkReader(services).ReadAsync(request.Access, known)
                    : ReadAsync(request.Access, known, isLinearizable);
                results.Add(await read);
                examined += results[^1].SizeBytes;
            }
            catch (BrokerException error)
            {
                results.Add(new(error.Code, error.Message, 0, 0, []));
            }
        }

        return results;
    }

    private async Task<ChangedProgress> ReadAsync(Authorizer access, KnownProgress known, bool isLinearizable)
    {
        var address = services.FindPartition(new(known.Topic, known.Partition, known.TopicId));
        var wanted = known.Parts.DistinctBy(static part => part.Subscription)
            .Where(part => part.Subscription is "" or ProgressCommand.IdsPart or ProgressCommand.DelaysPart
                || access.CanSee(AclResourceType.Subscription, part.Subscription))
            .ToList();

        // Confirming the leadership would keep an idle Raft group awake. An older state only repeats work.
        var state = isLinearizable
            ? await services.AskLeaderAsync(address, (Partition partition) => Copy(partition, known.Version, wanted))
            : await services.Shards.AskAsync(address.Group, shard =>
                shard.Find(address.Group) is { IsReadyToServe: true, Machine: Partition partition }
                    ? Copy(partition, known.Version, wanted)
                    : null);
        if (state is null)
        {
            throw new BrokerException(ErrorCode.NotLeader, $"This broker does not lead {address}.");
        }

        if (state.Ids is var (idsPart, export))
        {
            var ids = await new IdSearch(services, address).CompleteAsync(export);
            state.Parts.Add((idsPart, ProgressCommand.OfIds(ids)));
        }

        var (changed, sizeBytes) = (new List<ChangedPart>(), 0L);
        foreach (var (part, command) in state.Parts)
        {
            var bytes = command.Encode();
            sizeBytes += bytes.Length;
            if (DefinitionHash.Of(bytes.Span) is var hash && hash != part.Hash)
            {
                changed.Add(new(part.Subscription, hash, bytes));
            }
        }

        return sizeBytes <= ProgressBytesMax
            ? new(ErrorCode.None, "", state.Version, sizeBytes, changed)
            : new(ErrorCode.FrameTooLarge, $"The queue state exceeds {ProgressBytesMax} bytes.", 0, sizeBytes, []);
    }

    private static CopiedState Copy(Partition partition, long knownVersion, List<KnownPart> wanted)
    {
        // Both indexes only rise. The count changes with the caller's rights.
        var indexes = partition.Replica.Applied.Value + partition.Address.SubscriptionsAt.Value;
        var state = new CopiedState((long)indexes ^ ((long)wanted.Count << 48), []);
        foreach (var part in state.Version == knownVersion ? [] : wanted)
        {
            var hasDelays = partition.ExistingQueues?.Table.Delays is not null;
            if (part.Subscription is "" || (part.Subscription is ProgressCommand.DelaysPart && hasDelays))
            {
                state.Parts.Add((part, ProgressCommand.OfShared(partition)));
            }
            else if (part.Subscription is ProgressCommand.IdsPart)
            {
                state.Ids = partition.Ids is { } ids ? (part, ids.Export()) : null;
            }
            else if (SubscriptionIndex.Of(partition.Address.Subscriptions).Find(part.Subscription) is { } subscription
                && DefinitionHash.OfFilter(subscription.Settings) == part.FilterHash)
            {
                state.Parts.Add((part, ProgressCommand.OfQueue(partition, subscription)));
            }
        }

        return state;
    }

    private sealed record CopiedState(long Version, List<(KnownPart Part, ProgressCommand Command)> Parts)
    {
        public (KnownPart Part, (StoredIds, IdBounds) Export)? Ids { get; set; }
    }
}
