using System.Buffers;
using ClusterLog.Broker.Replication.Peers;
using ClusterLog.Broker.Replication.Shards;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Controllers.Queues;

/// <summary>
/// Asks all connected brokers to reach a metadata version, to elect a new topic's leaders, or for their <see cref="QueueActivity"/>. Thread safe.
/// <code>
/// request   [16, version, wantsActivity, newTopic or ""]
/// response  [id, ageMs, id, ageMs ...]
/// </code>
/// </summary>
internal sealed class CatalogPeers(IMetadataGroup metadata, IPeerRequests peers, IShards shards, TimeProvider time)
{
    public const int Kind = 16;

    private const int FieldCount = 4;

    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(3);

    public QueueActivity Activity { get; } = new(time);

    /// <summary>Waits until the other brokers have applied a version. One that does not answer in time is left to catch up.</summary>
    public Task SyncAsync(LogIndex version, CancellationToken cancellationToken) => AskAllAsync(version, wantsActivity: false, "", cancellationToken);

    /// <summary>Starts the first elections of a topic that all brokers know, which would otherwise wait for two ticks.</summary>
    public Task ElectAsync(string newTopic, CancellationToken cancellationToken) =>
        Task.WhenAll(CampaignAsync(newTopic), AskAllAsync(LogIndex.Zero, wantsActivity: false, newTopic, cancellationToken));

    /// <summary>Merges the other brokers' activity into this one's. False if a connected broker did not answer.</summary>
    public Task<bool> CollectAsync(CancellationToken cancellationToken) => AskAllAsync(LogIndex.Zero, wantsActivity: true, "", cancellationToken);

    public async ValueTask<ReadOnlyMemory<byte>> AnswerAsync(ReadOnlyMemory<byte> request, CancellationToken cancellationToken)
    {
        var reader = new WireReader(request);
        WireArray.ReadHeader(ref reader, FieldCount);
        var (_, version, wantsActivity, newTopic) = (reader.ReadInt32(), new LogIndex(reader.ReadUInt64()), reader.ReadBoolean(), reader.ReadString());
        if (!reader.Ok)
        {
            throw new InvalidDataException($"Cannot decode another broker's catalog request. {reader.Error}");
        }

        using var timeout = new CancellationTokenSource(AnswerTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        await metadata.WaitForVersionAsync(version, either.Token);
        await CampaignAsync(newTopic);
        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        WireList.WriteLongs(ref writer, wantsActivity ? [.. Activity.Ages.SelectMany(static seen => new[] { seen.Id, seen.AgeMs })] : []);
        writer.Flush();
        return output.WrittenMemory;
    }

    private Task<bool[]> CampaignAsync(string topic) => Task.WhenAll(
        (metadata.Snapshot.Topics.GetValueOrDefault(topic)?.Partitions ?? []).Select(partition => shards.AskAsync(partition.Group, shard =>
        {
            shard.Find(partition.Group)?.CampaignIfNew();
            return true;
        })));

    private async Task<bool> AskAllAsync(LogIndex version, bool wantsActivity, string newTopic, CancellationToken cancellationToken)
    {
        var request = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(request);
        writer.WriteArrayHeader(FieldCount);
        writer.Write(Kind);
        writer.Write(version.Value);
        writer.Write(wantsActivity);
        writer.Write(newTopic);
        writer.Flush();
        var connected = metadata.Snapshot.Brokers.Keys.Select(static broker => new ReplicaId(broker)).Where(peers.IsConnected);
        return !(await Task.WhenAll(connected.Select(peer => AskAsync(peer, request.WrittenMemory, cancellationToken)))).Contains(false);
    }

    private async Task<bool> AskAsync(ReplicaId peer, ReadOnlyMemory<byte> request, CancellationToken cancellationToken)
    {
        try
        {
            var reader = new WireReader(await peers.RequestAsync(peer, request, AnswerTimeout, cancellationToken));
            var ages = WireList.ReadLongs(ref reader);
            for (var i = 0; reader.Ok && i + 1 < ages.Count; i += 2)
            {
                Activity.Add(ages[i], ages[i + 1]);
            }

            return reader.Ok;
        }
        catch (PeerUnavailableException)
        {
            return false;
        }
    }
}
