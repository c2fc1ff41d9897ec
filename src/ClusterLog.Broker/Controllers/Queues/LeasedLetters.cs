using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Peers;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Controllers.Queues;

/// <summary>
/// Asks the leader of a dead-letter topic for the fingerprints of the letters that redrives have leased. Thread safe.
/// <code>
/// request   [26, letters' group, subscription, topic, partition, [offset ...]]     the originals' positions
/// response  [offset, fingerprint, offset, fingerprint ...]
/// </code>
/// </summary>
internal sealed class LeasedLetters(
    int broker,
    IMetadataGroup metadata,
    IShards shards,
    LeaseReader records,
    ILeaderLookup leaders,
    IPeerRequests peers,
    TimeProvider time)
{
    public static readonly PeerCall<FingerprintRequest, FingerprintResponse> Call = new(26, ResponseLayout.Bare);

    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(10);

    /// <summary>The fingerprints by original offset. Empty while brokers may be too old to answer.</summary>
    /// <exception cref="BrokerException">LeaderNotAvailable: the dead-letter topic cannot be read now.</exception>
    public async Task<ILookup<long, long>> FindAsync(
        PartitionInfo source, SubscriptionInfo subscription, long[] offsets, CancellationToken cancellationToken)
    {
        var snapshot = metadata.Snapshot;
        IReadOnlyList<long> pairs = [];
        if (snapshot.FeatureLevel >= FeatureLevel.Resilience
            && snapshot.FindPartition(subscription.Settings.DeadLetterTopic, 0) is { } letters)
        {
            try
            {
                var call = new LeaderPaths(broker, leaders, peers).For(Call, AnswerAsync, AnswerTimeout);
                var request = new FingerprintRequest(
                    letters.Group, subscription.Name, source.Topic, source.Partition, offsets);
                pairs = (await call.AskAsync(letters.Group, request, cancellationToken)).OffsetsAndFingerprints;
            }
            catch (Exception error) when (error is BrokerException or PeerUnavailableException)
            {
                // Not NotLeader, which would mean the original's partition.
                throw new BrokerException(
                    ErrorCode.LeaderNotAvailable, $"The dead letters in {letters} cannot be read now: {error.Message}");
            }
        }

        return pairs.Chunk(2).ToLookup(static pair => pair[0], static pair => pair[^1]);
    }

    /// <exception cref="BrokerException">This broker does not lead the dead-letter topic.</exception>
    public async Task<FingerprintResponse> AnswerAsync(FingerprintRequest request)
    {
        var source = new TopicPartition(request.Topic, request.Partition);
        var found = await ReadAsync(request.Letters, request.Subscription, source, [.. request.Offsets]);
        return new([.. found.SelectMany(static one => new[] { one.Offset, one.Fingerprint })]);
    }

    private async Task<HashSet<(long Offset, long Fingerprint)>> ReadAsync(
        GroupId group, string subscription, TopicPartition source, HashSet<long> offsets)
    {
        HashSet<(long, long)> found = [];
        if (!metadata.HasCaughtUp)
        {
            throw new BrokerException(ErrorCode.MetadataNotAvailable, $"Broker {broker} has just started.");
        }

        if (metadata.Snapshot.ByGroup.GetValueOrDefault(group) is not { } letters
            || letters.FindServed(RedriveSubscription.NameOf(subscription)) is not { } redrive)
        {
            return found;
        }

        var work = new PeekWork(letters, redrive, WorkState.Leased, int.MaxValue)
        {
            DeadlineMilliseconds = time.GetMilliseconds() + QueueWork.CommitMilliseconds,
        };
        shards.PostOrAbandon(group, work);

        var leased = (await work.Answer).Runs
            .SelectMany(static run => Enumerable.Range(0, (int)run.Count).Select(i => run.First + i));
        await RecordScanner.ScanAsync(records, letters, leased, (_, _, record) =>
        {
            if (record is { } letter
                && DeadLetter.OffsetIn(letter, subscription, source) is { } offset && offsets.Contains(offset)
                && RecordFingerprint.OfOriginal(letter.Key, letter.Value, letter.Headers) is var fingerprint
                && fingerprint != RecordFingerprint.None)
            {
                found.Add((offset, fingerprint));
            }
        });
        return found;
    }
}

[WireRecord]
internal sealed partial record FingerprintRequest(
    GroupId Letters, string Subscription, string Topic, int Partition, IReadOnlyList<long> Offsets)
    : IPeerMessage<FingerprintRequest>;

[WireRecord]
internal sealed partial record FingerprintResponse(IReadOnlyList<long> OffsetsAndFingerprints)
    : IPeerMessage<FingerprintResponse>;
