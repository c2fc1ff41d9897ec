using ClusterLog.Broker.Foundation.Features;
using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.Replication.Peers;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Tiering;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;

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
    /// <summary>The kind of request between brokers.</summary>
    public const int Kind = 28;

    // Brokers without a replica are asked too, so that they can outvote the leader of a single replica.
    private const int VotersMin = 3;

    // A hung mount blocks every read, and must not use up the threads or the requests of a peer connection.
    private const int AnswersMax = 16;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    private int _answering;

    private enum Vote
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
        var request = EncodeRequest(partition.Group, segment);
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

        var request = PeerMessage.Encode(new UploadRequest(GroupId.Metadata, default, 0, 0), Kind);
        return await AskAsync(broker, request, cancellationToken) == Vote.Found;
    }

    /// <summary>Answers a request. A malformed one gets the answer "unknown".</summary>
    public async ValueTask<ReadOnlyMemory<byte>> AnswerAsync(
        ReadOnlyMemory<byte> request, CancellationToken cancellationToken)
    {
        try
        {
            var vote = Interlocked.Increment(ref _answering) <= AnswersMax
                ? await LookAsync(request, cancellationToken)
                : Vote.Unknown;
            return PeerMessage.EncodeNumbers(Kind, (long)vote);
        }
        finally
        {
            Interlocked.Decrement(ref _answering);
        }
    }

    private async Task<Vote> AskAsync(int broker, ReadOnlyMemory<byte> request, CancellationToken cancellationToken)
    {
        if (broker == brokerId)
        {
            return await LookAsync(request, cancellationToken);
        }

        try
        {
            return DecodeResponse(await peers.RequestAsync(new(broker), request, Timeout, cancellationToken));
        }
        catch (PeerUnavailableException)
        {
            return Vote.Unknown;
        }
    }

    private async Task<Vote> LookAsync(ReadOnlyMemory<byte> request, CancellationToken cancellationToken)
    {
        if (!store.IsReady || DecodeRequest(request) is not var (group, segment))
        {
            return Vote.Unknown;
        }

        try
        {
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

    private static ReadOnlyMemory<byte> EncodeRequest(GroupId group, RemoteSegment segment) =>
        PeerMessage.Encode(new UploadRequest(group, segment.Id, segment.Info.SizeBytes, segment.Info.Checksum), Kind);

    private static (GroupId Group, RemoteSegment Segment)? DecodeRequest(ReadOnlyMemory<byte> bytes) =>
        PeerMessage.Decode<UploadRequest>(bytes, Kind) is var (group, id, sizeBytes, checksum)
            ? (group, new RemoteSegment(id, new(0, 0, 0, SizeBytes: sizeBytes, Checksum: checksum)))
            : null;

    // A broker without a store answers with an error in another format.
    private static Vote DecodeResponse(ReadOnlyMemory<byte> bytes)
    {
        var reader = new WireReader(bytes);
        var vote = reader.ReadArrayHeader() > 1 && reader.ReadInt32() == Kind ? (Vote)reader.ReadInt32() : Vote.Unknown;
        return reader.Ok ? vote : Vote.Unknown;
    }
}

[WireRecord]
internal sealed partial record UploadRequest(
    GroupId Group, [WireField(Inline = true)] UploadId Id, long SizeBytes, uint Checksum) : IPeerMessage<UploadRequest>;
