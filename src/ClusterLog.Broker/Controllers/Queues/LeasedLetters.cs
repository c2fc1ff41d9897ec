using System.Buffers;
using ClusterLog.Broker.Foundation;
using ClusterLog.Broker.Foundation.Features;
using ClusterLog.Broker.Replication.Peers;
using ClusterLog.Broker.Replication.Shards;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;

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
    public const int Kind = 26;

    private const int FieldCount = 6;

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
                var request = Encode(letters.Group, subscription.Name, source, offsets);
                pairs = await AskAsync(letters.Group, request, cancellationToken);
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

    /// <exception cref="InvalidDataException">The request is malformed.</exception>
    /// <exception cref="BrokerException">This broker does not lead the dead-letter topic.</exception>
    public async ValueTask<ReadOnlyMemory<byte>> AnswerAsync(ReadOnlyMemory<byte> request)
    {
        var reader = new WireReader(request);
        WireArray.ReadHeader(ref reader, FieldCount);
        var (_, group, subscription) = (reader.ReadInt32(), new GroupId(reader.ReadUInt64()), reader.ReadString());
        var source = new TopicPartition(reader.ReadString(), reader.ReadInt32());
        var offsets = WireList.ReadLongs(ref reader);
        if (!reader.Ok)
        {
            throw new InvalidDataException($"Cannot decode another broker's dead-letter request. {reader.Error}");
        }

        var found = await ReadAsync(group, subscription, source, [.. offsets]);
        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        WireList.WriteLongs(ref writer, [.. found.SelectMany(static one => new[] { one.Offset, one.Fingerprint })]);
        writer.Flush();
        return output.WrittenMemory;
    }

    private static ReadOnlyMemory<byte> Encode(
        GroupId letters, string subscription, PartitionInfo source, long[] offsets)
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        writer.WriteArrayHeader(FieldCount);
        writer.Write(Kind);
        writer.Write(letters.Value);
        writer.Write(subscription);
        writer.Write(source.Topic);
        writer.Write(source.Partition);
        WireList.WriteLongs(ref writer, offsets);
        writer.Flush();
        return output.WrittenMemory;
    }

    private async Task<IReadOnlyList<long>> AskAsync(
        GroupId letters, ReadOnlyMemory<byte> request, CancellationToken cancellationToken)
    {
        var leader = leaders.LeaderOf(letters).Leader;
        var response = leader.IsNone || leader.Value == broker
            ? await AnswerAsync(request)
            : await peers.RequestAsync(leader, request, AnswerTimeout, cancellationToken);
        var reader = new WireReader(response);
        var pairs = WireList.ReadLongs(ref reader);
        return reader.Ok ? pairs : throw new BrokerException(
            ErrorCode.Internal, $"Cannot decode another broker's dead-letter response. {reader.Error}");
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
        if (!shards.Post(group, work))
        {
            work.Abandon();
        }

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
