using System.Buffers;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Links.Queues;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;

namespace ClusterLog.Links.Tests.Queues;

public sealed class PartitionProgressTests
{
    private static readonly PartitionInfo Address = new("t", 0, new(1), new(1), [], [])
    {
        Subscriptions = [new("s", "t", new LogIndex(5), 1, 1, [], SubscriptionSettings.Default)],
    };

    [Fact]
    public void Accept_RandomDamage_IsRejectedOrLeavesAStateThatReplicasCanRestore()
    {
        var (random, original, accepted) = (new Random(55), Sample(), 0);
        for (var i = 0; i < 2_000; i++)
        {
            var bytes = original.ToArray();
            bytes[random.Next(bytes.Length)] = (byte)random.Next(256);
            var progress = new PartitionProgress(Address, default, default);
            if (Record.Exception(() => progress.Accept(Answer("s", bytes), 1, 1 << 20)) is { } error)
            {
                Assert.IsType<SourceException>(error);
                continue;
            }

            var table = new QueueTable { Freed = new([(11, 13)]) };
            var command = (ProgressCommand)PartitionCommandCodec.Decode(progress.Pending!.Command, out _)!;
            table.Install(command.State.Queues, start: 3);
            Assert.True(CanRestore(table, start: 3), Convert.ToHexString(bytes));
            accepted++;
        }

        Assert.InRange(accepted, 100, 1_900);
    }

    [Fact]
    public void Accept_ThenRequest_AsksOnlyForChanges()
    {
        var progress = new PartitionProgress(Address, default, default);
        Assert.Throws<SourceException>(() => progress.Accept(Answer("other", Sample()), 1, 1 << 20));
        Assert.Throws<SourceException>(() => progress.Accept(Answer("s", Sample()), 1, bytesMax: 10));
        Assert.Equal(0, progress.ToRequest().Version);

        progress.Accept(Answer("s", Sample()), 1, 1 << 20);

        var request = progress.ToRequest();
        Assert.Equal((8, 9, 40), (request.Version, request.Parts[1].Hash, progress.Pending!.EndOffsetMin));
    }

    private static ChangedProgress Answer(string name, ReadOnlyMemory<byte> state) =>
        new(ErrorCode.None, "", Version: 8, state.Length, [new(name, Hash: 9, state)]);

    private static ReadOnlyMemory<byte> Sample()
    {
        var (table, queue) = (new QueueTable(), new PartitionQueue(new(1), next: 40, nextLetter: 9));
        queue.Runs.Add(new(1, 5, RunState.Leased) { Token = 3, At = 100, Deliveries = 1, Key = 7 });
        queue.Runs.Add(new(6, 9, RunState.Waiting) { At = 200, Deliveries = 2, Failures = 1, Priority = 3, Key = 7 });
        queue.Runs.Add(new(10, 15, RunState.Dead) { At = 2, Reason = "no" });
        queue.Runs.Add(new(20, 21, RunState.Parked) { Key = 8 });
        table.Add(queue);
        return new ProgressCommand(new(0, 0, 0, table)).Encode();
    }

    private static bool CanRestore(QueueTable table, long start)
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        QueueTableCodec.Write(ref writer, table);
        writer.Flush();
        var reader = new WireReader(output.WrittenMemory);
        QueueTableCodec.Read(ref reader, start);
        return reader.Ok;
    }
}
