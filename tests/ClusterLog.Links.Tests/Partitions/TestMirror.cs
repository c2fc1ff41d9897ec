using System.Buffers;
using System.Text;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Features.Links;
using ClusterLog.Kafka.Tests;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Messages;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Links.Tests.Partitions;

/// <summary>A mirror with one partition, and the steps that its link would take.</summary>
internal sealed class TestMirror(MirrorSite site, LinkInfo link)
{
    public string Topic => link.Name;

    public PartitionInfo Info => site.Services[1].Metadata.Snapshot.Topics[Topic].Partitions[0];

    public MirrorWriter Writer => new(site.Services[1]);

    public static long NowMs => TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>An idempotent producer's batch. Each record has its offset as its key and value.</summary>
    public static byte[] Batch(long offset, int count = 1, long? timestamp = null, string? messageId = null)
    {
        using var builder = new RecordBatchBuilder();
        var delivery = messageId is null ? default : new DeliveryAttributes(0, 0, "") { MessageId = messageId };
        for (var i = 0; i < count; i++)
        {
            var text = Encoding.UTF8.GetBytes($"{offset + i}");
            builder.Append(timestamp ?? NowMs, text, text, [], delivery);
        }

        var batch = builder.Build(producerId: 7, producerEpoch: 1, baseSequence: 3).ToArray();
        RecordBatchHeader.PatchBaseOffset(batch, offset);
        return batch;
    }

    public static MirrorAppend Range(long from, long next, params byte[][] batches) =>
        new(from, [.. batches.Select(static batch => new ReadOnlySequence<byte>(batch))], next, 0, null);

    public Task<MirrorPosition> AppendAsync(MirrorAppend append) => Writer.AppendAsync(Info, append);

    public Task<T> AskAsync<T>(Func<Partition, T> question) =>
        site.Services[1].Shards.AskAsync(Info.Group, shard => question((Partition)shard.Find(Info.Group)!.Machine));

    public Task WaitForLeaderAsync() => KafkaCluster.UntilAsync(async () =>
        site.Services[1].Metadata.HasCaughtUp
        && await site.Services[1].Shards.AskAsync(Info.Group, shard => shard.Find(Info.Group)?.IsReadyToServe == true));

    public async Task<List<long>> ReadOffsetsAsync() =>
        [.. (await site.ReadNativeAsync(Topic)).Select(static record => record.Offset.Value)];

    public async Task PromoteAsync()
    {
        await site.CommitAsync(new ControlLinkCommand(link.Id, LinkAction.Failover, [], GapAcceptedAtMs: 0));
        var fenced = await Writer.FenceAsync(Info, MirrorCheckpoint.None);
        await site.CommitAsync(new FinishPromotionCommand(link.Id, Topic, [new(0, fenced.End, -1, 0, -1)]));
        await KafkaCluster.UntilAsync(() => AskAsync(static partition => !partition.Address.Config.IsMirror));
    }
}
