using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Tiering;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.Controllers.Tiering;

/// <summary>
/// Confirms that a majority of a partition's replicas find an uploaded object in their own store. The leader's check is
/// not enough: its location may be a copy of the store. Thread safe.
/// <code>
/// request   [28, group, term, sequence, sizeBytes, checksum]
/// response  [28, 0 for unknown, 1 for found or 2 for missing]
/// </code>
/// Group 0 has no objects, and asks whether the broker matches its <see cref="HolderRecord"/>. 0.3.0 answers "missing".
/// </summary>
internal sealed class UploadQuorum(
    RemoteStore store, int brokerId, HolderRecord holder, IPeerRequests peers, Func<MetadataSnapshot> metadata)
{
    public static readonly PeerCall<UploadRequest, UploadResponse> Call = new(28, ResponseLayout.AfterKind);

    // Brokers without a replica are asked too, so that they can outvote the leader of a single replica.
    private const int VotersMin = 3;

    // A hung mount blocks every read, and must not use up the threads or the requests of a peer connection.
    private const int AnswersMax = 16;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    private int _answering;

    internal enum Vote
    {
        Unknown,
        Found,
        Missing,
    }

    /// <summary>Whether a broker is of a version that cannot be asked for an object.</summary>
    public static bool IsOlder(MetadataSnapshot snapshot, int broker) =>
        snapshot.Brokers.GetValueOrDefault(broker)?.Levels.Contains(FeatureLevel.Resilience) == false;

    /// <exception cref="IOException">Too few brokers have found the object.</exception>
    public async Task RequireAsync(PartitionInfo partition, RemoteSegment segment, CancellationToken cancellationToken)
    {
        var replicas = partition.Replicas.Select(static replica => replica.Value).ToList();
        var voters = replicas.Prepend(brokerId).Union(metadata().Brokers.Keys)
            .Take(Math.Max(VotersMin, replicas.Union([brokerId]).Count()));
        var request = new UploadRequest(partition.Group, segment.Id, segment.Info.SizeBytes, segment.Info.Checksum);
        List<int> found = [], missing = [];
        foreach (var broker in voters.TakeWhile(_ => found.Count <= VotersMin / 2 || !HasMajority()))
        {
            // An older broker's marker shows that it sees what this broker sees, which votes first.
            var ownVote = found.Contains(brokerId) ? Vote.Found : Vote.Unknown;
            var vote = broker != brokerId && IsOlder(metadata(), broker)
                ? ownVote
                : await AskAsync(broker, request, cancellationToken);
            (vote == Vote.Found ? found : vote == Vote.Missing ? missing : null)?.Add(broker);
        }

        if (!HasMajority() || missing.Count > found.Count)
        {
            throw new IOException(
                $"a majority must see {store.KeyOf(partition.Group, segment.Id)}, but it is found on brokers "
                + $"[{string.Join(", ", found)}] and missing on [{string.Join(", ", missing)}]; "
                + "TieredStorage.Location must be one store shared by all brokers");
        }

        bool HasMajority() => found.Count(replicas.Contains) > replicas.Count / 2;
    }

    /// <summary>Whether a broker confirms that it matches its <see cref="HolderRecord"/>.</summary>
    public async Task<bool> IsHolderAsync(int broker, CancellationToken cancellationToken)
    {
        if (broker != brokerId && IsOlder(metadata(), broker))
        {
            return false;
        }

        var request = new UploadRequest(GroupId.Metadata, default, 0, 0);
        return await AskAsync(broker, request, cancellationToken) == Vote.Found;
    }

    public async Task<UploadResponse> AnswerAsync(UploadRequest request, CancellationToken cancellationToken)
    {
        try
        {
            var vote = Interlocked.Increment(ref _answering) <= AnswersMax
                ? await LookAsync(request, cancellationToken)
                : Vote.Unknown;
            return new(vote);
        }
        finally
        {
            Interlocked.Decrement(ref _answering);
        }
    }

    private async Task<Vote> AskAsync(int broker, UploadRequest request, CancellationToken cancellationToken)
    {
        if (broker == brokerId)
        {
            return await LookAsync(request, cancellationToken);
        }

        return (await Call.TryAskAsync(peers, new(broker), request, Timeout, cancellationToken))?.Vote ?? Vote.Unknown;
    }

    private async Task<Vote> LookAsync(UploadRequest request, CancellationToken cancellationToken)
    {
        if (!store.IsReady)
        {
            return Vote.Unknown;
        }

        try
        {
            var (group, id, sizeBytes, checksum) = request;
            var segment = new RemoteSegment(id, new(0, 0, 0, SizeBytes: sizeBytes, Checksum: checksum));
            var isFound = group == GroupId.Metadata
                ? await holder.MatchesAsync(cancellationToken)
                : await store.HasAsync(group, segment, cancellationToken);
            return isFound ? Vote.Found : Vote.Missing;
        }
        catch (IOException error)
        {
            store.Report(TieringOperation.Verify, store.Objects, error.Message);
            return Vote.Unknown;
        }
    }
}

[WireRecord]
internal sealed partial record UploadRequest(
    GroupId Group, [WireField(Inline = true)] UploadId Id, long SizeBytes, uint Checksum) : IPeerMessage<UploadRequest>;

[WireRecord]
internal sealed partial record UploadResponse(UploadQuorum.Vote Vote) : IPeerMessage<UploadResponse>;
