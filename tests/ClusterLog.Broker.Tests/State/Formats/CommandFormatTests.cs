using ClusterLog.Broker.State.Groups;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Queues;
using ClusterLog.Protocol;
using ClusterLog.Raft;
using ClusterLog.Testing;

namespace ClusterLog.Broker.Tests.State.Formats;

/// <summary>The commands of partitions and coordinators keep the bytes that existing logs contain.</summary>
public sealed class CommandFormatTests
{
    public static TheoryData<string> Formats =>
        ["partition-commands", "queue-changes", "group-commands", "transaction-commands"];

    [Theory]
    [MemberData(nameof(Formats))]
    public void Codec_OfEveryKind_MatchesGoldenBytes(string name)
    {
        var format = CommandFormat.Named(name);
        var path = $"tests/ClusterLog.Broker.Tests/State/Formats/{name}.golden";
        var golden = new GoldenBytes(path, format.Encode, (_, bytes) => format.Decode(bytes))
        {
            Substitute = CommandSamples.Substitute,
        };

        golden.AssertCurrent(format.Types, CommandSamples.Create(seed: 1));
    }

    [Theory]
    [MemberData(nameof(Formats))]
    public void Codec_OfSamples_RoundTripsAndSurvivesMutations(string name)
    {
        var format = CommandFormat.Named(name);
        for (var seed = 0; seed < 10; seed++)
        {
            var samples = CommandSamples.Create(seed);
            foreach (var value in format.Types.Select(samples.Next))
            {
                var bytes = format.Encode(value);
                Assert.Equal((seed, Dump(value)), (seed, Dump(format.Decode(bytes))));
                Assert.True(format.Decode(bytes[..^1]) is null, $"Seed {seed}: truncated {Dump(value)} is accepted.");
                Assert.All(samples.Mutations(bytes), mutated => format.Decode(mutated));
            }
        }

        static string Dump(object? value) => WireDump.Of(value, CommandSamples.Substitute);
    }

    [Theory]
    [InlineData("920900", 9)]
    [InlineData("920000", 0)]
    [InlineData("93050091" + "920907", 9)]
    public void Decode_OfAnUnknownPartitionKind_NamesIt(string hex, int kind)
    {
        Assert.Null(PartitionCommandCodec.Decode(Convert.FromHexString(hex), out var error));
        Assert.Contains($"found kind {kind}", error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("920ea167", "found kind 14")]
    [InlineData("93150701" + "920ea167", "found kind 14")]
    [InlineData("93150701" + "93150701" + "9206a167", "found another prefix")]
    public void Decode_OfAnUnknownGroupCommand_SaysWhy(string hex, string expected)
    {
        Assert.Null(GroupCommandCodec.Decode(Convert.FromHexString(hex), out var error));
        Assert.Contains(expected, error, StringComparison.Ordinal);
    }

    [Fact]
    public void Encode_OfANegativeLeaderEpoch_OmitsIt()
    {
        Assert.Equal(Encode(leaderEpoch: -1), Encode(leaderEpoch: -2));

        static byte[] Encode(int leaderEpoch) => GroupCommandCodec
            .Encode(new CommitCommand("g", "m", 5, default, [new("t", 2, 3, 7, 300, "n", leaderEpoch)]))
            .ToArray();
    }

    [Fact]
    public void Encode_OnHotPaths_AllocatesOnlyTheBuffer()
    {
        var subscription = new LogIndex(7);
        var queue = new QueueCommand(1_700_000_000_000, [
            new LeaseChange(subscription, 10, 30_000, 5, new(1000)),
            new SettleChange(subscription, 100, 10, 90, SettleVerb.Ack),
        ]);
        var duplicates = new DuplicatesCommand(7, 1, new AppendedBatch(5, 3, 300));

        Assert.Equal(BufferBytes(112), Garbage.BytesPerCall(() => queue.Encode()));
        Assert.Equal(BufferBytes(24), Garbage.BytesPerCall(() => duplicates.Encode()));

        static long BufferBytes(int capacity) =>
            Garbage.BytesPerCall(() => GC.KeepAlive(new System.Buffers.ArrayBufferWriter<byte>(capacity)));
    }
}
