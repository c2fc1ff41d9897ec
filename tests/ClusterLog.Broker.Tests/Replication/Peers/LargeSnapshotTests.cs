using ClusterLog.Raft;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.Tests.Replication.Peers;

/// <summary>Snapshots that exceed a peer frame.</summary>
public sealed class LargeSnapshotTests
{
    private const int FrameBytes = 64 << 10;

    [Fact]
    public async Task Send_SnapshotsLargerThanFrameAndQueue_ArriveWholeBesideOtherMessages()
    {
        var nodes = await MeshNode.StartClusterAsync(
            2, static options => options with { PeerFrameBytesMax = FrameBytes, OutboundBytesMax = 2 * FrameBytes });
        await using var sender = nodes[0];
        await using var receiver = nodes[1];
        await sender.UpAsync(2);
        var random = new Random(7);
        int[] sizes = [1_000_003, FrameBytes, 10];
        var sent = sizes.Select(size => Request(random.GetItems<byte>([1, 2, 3, 4], size))).ToArray();
        foreach (var (group, request) in sent.Index())
        {
            sender.Mesh.Send(new(2), new((ulong)group), request);
        }

        sender.Mesh.Flush();
        var received = new Dictionary<int, RaftMessage>();
        while (received.Count < sent.Length)
        {
            var (group, message) = await receiver.Events.NextMessageAsync();
            received.Add((int)group.Value, message);
        }

        Assert.All(received, pair => Assert.Equal(
            sent[pair.Key].Snapshot.State.ToArray(), ((InstallSnapshotRequest)pair.Value).Snapshot.State.ToArray()));
    }

    [Theory]
    [InlineData(10, 5, 5)]
    [InlineData(10, 4, 7)]
    [InlineData(11, 4, 6)]
    [InlineData(10, -1, 1)]
    public void Add_PartThatDoesNotFollow_IsRefused(int totalBytes, int position, int length)
    {
        var joiner = new SnapshotJoiner();
        Assert.Null(joiner.Add(new(10, 0, new byte[4])));
        var refusal = joiner.Add(new(totalBytes, position, new byte[length]));
        Assert.Contains("expected position 4 of 10", refusal, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(-1)]
    [InlineData(SnapshotJoiner.StateBytesMax + 1)]
    public void Add_SizeOutOfRange_IsRefused(int totalBytes) =>
        Assert.NotNull(new SnapshotJoiner().Add(new(totalBytes, 0, new byte[1])));

    private static InstallSnapshotRequest Request(byte[] state) =>
        new(new(1), new(2), new(3), new RaftSnapshot(new(4), new(3), 5, null, state));
}
