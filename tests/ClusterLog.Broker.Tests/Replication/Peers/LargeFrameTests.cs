using ClusterLog.Raft;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.Tests.Replication.Peers;

/// <summary>Frames that travel between brokers in parts.</summary>
public sealed class LargeFrameTests
{
    private const int LargeBytes = 5 << 18;

    [Fact]
    public async Task Send_AppendAboveBothPeersFrameLimit_Arrives()
    {
        var nodes = await MeshNode.StartClusterAsync(
            2, static options => options with { PeerFrameBytesMax = 1 << 20, OutboundBytesMax = 1 << 20 });
        await using var sender = nodes[0];
        await using var receiver = nodes[1];
        await sender.UpAsync(2);
        var sent = Append(1, previous: 0, LargeBytes);
        sender.Mesh.Send(new(2), sent.Group, (RaftMessage)sent.Content);
        sender.Mesh.Flush();
        var (_, message) = await receiver.Events.NextMessageAsync();
        Assert.True(((AppendRequest)message).Entries[0].Payload.Span.SequenceEqual(sent.Entries[0].Payload.Span));
    }

    [Fact]
    public void Add_RandomParts_JoinsOnlyThoseThatFollowEachOther()
    {
        for (var seed = 0; seed < 500; seed++)
        {
            var (random, joiner) = (new Random(seed), new FrameJoiner(payloads: null));
            Assert.Null(joiner.Add(new(10, 0, new byte[4]), out _));
            var part = new FramePart(random.Next(9, 12), random.Next(3, 6), new byte[random.Next(5, 8)]);
            var follows = part is { TotalBytes: 10, Position: 4, Bytes.Length: <= 6 };
            Assert.True(follows == (joiner.Add(part, out var whole) is null), $"Seed {seed}");
            Assert.True(whole.Length == (follows && part.Bytes.Length == 6 ? 10 : 0), $"Seed {seed}");
        }
    }

    [Theory]
    [InlineData(-1)]
    [InlineData(0)]
    [InlineData(FrameJoiner.FrameBytesMax + 1)]
    public void Add_SizeOutOfRange_IsRefused(int totalBytes) =>
        Assert.NotNull(new FrameJoiner(payloads: null).Add(new(totalBytes, 0, new byte[2]), out _));

    private static OutboundFrame Append(ulong group, ulong previous, int bytes)
    {
        var payload = new byte[bytes];
        new Random(bytes).NextBytes(payload);
        var entry = new LogEntry(new(previous + 1), new(3), EntryKind.Data, 0, 1, 0, payload);
        var append = new AppendRequest(new(1), new(2), new(3), new(previous), new(3), new(0), [entry]);
        return new(new(group), append, PeerFrameWriter.SizeBound(append));
    }
}
