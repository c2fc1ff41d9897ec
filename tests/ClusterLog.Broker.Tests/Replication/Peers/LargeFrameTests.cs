using ClusterLog.Raft;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.Tests.Replication.Peers;

/// <summary>Frames that travel between brokers in parts.</summary>
public sealed class LargeFrameTests
{
    private const int LargeBytes = 5 * FrameSplitter.PartBytes;

    private readonly PeerOutbound _outbound = new(1 << 20, 1 << 20);

    [Fact]
    public void QueueNext_LargeAppend_QueuesLittleAtATimeAndHoldsBackOnlyItsGroupsAppends()
    {
        using var splitter = new FrameSplitter(_outbound, bytesMax: 8 << 20);
        var (large, small) = (Append(1, previous: 0, LargeBytes), Append(1, previous: 1, bytes: 10));
        Assert.True(splitter.TryAdd(large));
        Assert.True(splitter.Takes(new(1), small.Content, small.SizeBytes));
        Assert.False(splitter.Takes(new(2), small.Content, small.SizeBytes));
        Assert.False(splitter.Takes(new(1), new HeartbeatRequest(new(1), new(2), new(3), new(0), 0, false), 96));
        Assert.True(splitter.TryAdd(small));

        var received = Drain(splitter);
        Assert.Equal([(1UL, 0UL), (1UL, 1UL)], received.Select(one => (one.Group, one.Append.PreviousIndex.Value)));
        Assert.True(received[0].Append.Entries[0].Payload.Span.SequenceEqual(large.Entries[0].Payload.Span));
        Assert.False(splitter.Takes(new(1), small.Content, small.SizeBytes));
    }

    [Fact]
    public void TryAdd_RepeatedProbesAndTwoGroups_SendsEachOnceInTurnsUpToTheLimit()
    {
        using var splitter = new FrameSplitter(_outbound, bytesMax: 3 * LargeBytes);
        foreach (var (group, previous) in new[] { (1UL, 0UL), (1UL, 0UL), (1UL, 1UL), (2UL, 0UL) })
        {
            Assert.True(splitter.TryAdd(Append(group, previous, LargeBytes)));
        }

        Assert.False(splitter.TryAdd(Append(3, previous: 0, LargeBytes)));
        Assert.Equal(
            [(1UL, 0UL), (2UL, 0UL), (1UL, 1UL)],
            Drain(splitter).Select(static one => (one.Group, one.Append.PreviousIndex.Value)));
    }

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

    private List<(ulong Group, AppendRequest Append)> Drain(FrameSplitter splitter)
    {
        List<(ulong, AppendRequest)> received = [];
        var joiner = new FrameJoiner(payloads: null);
        while (splitter.Bytes > 0)
        {
            splitter.QueueNext();
            Assert.InRange(_outbound.Bytes, 0, 2 * FrameSplitter.PartBytes);
            var frames = new OutboundFrames();
            _outbound.Take(frames);
            for (var i = 0; i < frames.Count; i++)
            {
                _outbound.Release(frames[i].SizeBytes);
                Assert.Null(joiner.Add((FramePart)frames[i].Content, out var whole));
                if (!whole.IsEmpty)
                {
                    var read = PeerFrameReader.Read(new(whole), new(1), new(2), out var id, out _);
                    received.Add((id.Value, Assert.IsType<AppendRequest>(read)));
                }
            }
        }

        return received;
    }
}
