using System.Buffers;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.Tests.Replication.Peers;

/// <summary>Raft messages of many groups in one frame.</summary>
public sealed class PeerBundleTests
{
    [Fact]
    public void WriteBundle_TwoMessages_HasTheGoldenBytes()
    {
        var (frames, output) = (new OutboundFrames(), new ArrayBufferWriter<byte>());
        frames.Add(new(new(1), new TimeoutNowRequest(new(1), new(2), new(5)), 96));
        frames.Add(new(new(2), new VoteResponse(new(1), new(2), new(5), true), 96));
        using var writer = new PeerFrameWriter();

        writer.WriteBundle(output, frames, 0, 2);

        Assert.Equal(
            "15000000" + "920bc411" + "c406951801000005" + "c407961302000005c3",
            Convert.ToHexStringLower(output.WrittenSpan));
    }

    [Theory]
    [InlineData(1, FeatureLevel.Operations)]
    [InlineData(2, FeatureLevel.Operations)]
    [InlineData(3, FeatureLevel.KafkaBatches)]
    public async Task Send_RandomMessages_ArriveWholeAndShareFramesOnlyWithANewPeer(int seed, int peerLevel)
    {
        var nodes = await MeshNode.StartClusterAsync(
            2, options => options.BrokerId == 2 ? options with { Levels = new(1, peerLevel) } : options);
        await using var sender = nodes[0];
        await using var receiver = nodes[1];
        await Task.WhenAll(sender.UpAsync(2), receiver.UpAsync(1));
        var (random, samples) = (new Random(seed), PeerSamples.Messages.ToArray());
        RaftMessage[] sent = [.. Enumerable.Range(0, 2000).Select(_ => random.Next(2) == 0
            ? samples[random.Next(samples.Length)]
            : PeerSamples.RandomAppend(random, random.Next(3), random.Next(20) == 0 ? 4000 : 400))];

        for (var i = 0; i < sent.Length; i++)
        {
            sender.Mesh.Send(new(2), new((ulong)i), sent[i]);
        }

        sender.Mesh.Flush();
        HashSet<GroupId> arrived = [];
        while (arrived.Count < sent.Length)
        {
            // Each has a group of its own, so they may overtake each other.
            var (group, received) = await receiver.Events.NextMessageAsync();
            Assert.True(arrived.Add(group));
            PeerSamples.AssertSame(sent[group.Value], received);
        }

        await PeerFaultTests.EventuallyAsync(() => sender.Mesh.Counters.MessagesSent == sent.Length);
        Assert.Equal(peerLevel == FeatureLevel.Operations, sender.Mesh.Counters.FramesSent < sent.Length);
    }

    [Theory]
    [InlineData("c4029102")] // a ping
    [InlineData("c404920bc400")] // a nested bundle
    [InlineData("c4029a19")] // a snapshot
    [InlineData("c400")]
    [InlineData("c40695")]
    [InlineData("951801000005")]
    public void TryRead_AnythingButASmallRaftMessage_Fails(string hex)
    {
        var reader = new WireReader(Convert.FromHexString(hex));

        Assert.False(PeerBundle.TryRead(ref reader, out _, out _));
    }

    [Fact]
    public void TryRead_RandomBytes_FailsOrAdvances()
    {
        var random = new Random(52);
        byte[] alphabet = [0xc4, 0xc5, 0xc6, 0, 2, 3, 6, 0x95, 0x18, 0x14, 0xdc, 0xff];
        for (var round = 0; round < 20_000; round++)
        {
            var bytes = random.GetItems(alphabet, random.Next(12));
            var reader = new WireReader(bytes);

            var isRead = PeerBundle.TryRead(ref reader, out var message, out _);

            Assert.True(!isRead || reader.Remaining <= bytes.Length - message.Length - 2, Convert.ToHexString(bytes));
        }
    }
}
