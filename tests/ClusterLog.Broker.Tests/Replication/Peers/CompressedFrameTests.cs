using System.Buffers;
using System.Text;
using ClusterLog.Protocol.Frames;
using ClusterLog.Raft;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.Tests.Replication.Peers;

public sealed class CompressedFrameTests
{
    [Theory]
    [InlineData(true, 500)]
    [InlineData(true, 50_000)]
    [InlineData(true, 5_000_000)]
    [InlineData(false, 50_000)]
    public async Task Send_OfText_ArrivesUnchangedAndIsSmallerOnlyWhereThatIsChosen(bool compresses, int bytes)
    {
        var nodes = await MeshNode.StartClusterAsync(2, options => options with { CompressesFor = _ => compresses });
        await using var sender = nodes[0];
        await using var receiver = nodes[1];
        await PeerFaultTests.EventuallyAsync(() => sender.Mesh.Status[0].Link.RoundTrip > TimeSpan.Zero);
        var (append, count) = (TextAppend(bytes), Math.Max(1, 1_000_000 / bytes));
        for (var i = 0; i < count; i++)
        {
            sender.Mesh.Send(PeerSamples.To, PeerSamples.Group, append);
        }

        sender.Mesh.Flush();
        for (var i = 0; i < count; i++)
        {
            PeerSamples.AssertSame(append, (await receiver.Events.NextMessageAsync()).Message);
        }

        Assert.Equal(compresses, receiver.Mesh.Counters.BytesReceived < count * bytes / 2);
    }

    [Fact]
    public void Write_OfRandomBytes_SendsThemAsTheyAre() =>
        Assert.IsType<AppendRequest>(Read(Write(PeerSamples.RandomAppend(new Random(1), 8, 10_000))));

    [Fact]
    public void Expand_OfDamagedFrames_NeverThrowsOrNests()
    {
        var frame = Write(TextAppend(2_000));
        Assert.IsType<AppendRequest>(Read(Assert.IsType<CompressedFrame>(Read(frame)).Expand(null).ToArray()));
        for (var seed = 0; seed < 500; seed++)
        {
            var (random, damaged) = (new Random(seed), frame.ToArray());
            damaged[random.Next(seed % 2 == 0 ? 12 : damaged.Length)] = (byte)random.Next(256);

            var inner = (Read(damaged) as CompressedFrame)?.Expand(payloads: null).ToArray() ?? [];

            Assert.False(Read(inner) is CompressedFrame, $"Seed {seed}");
        }
    }

    private static AppendRequest TextAppend(int bytes)
    {
        var text = string.Concat(Enumerable.Range(0, bytes / 10).Select(static id => $"{{\"id\":{id},\"paid\":true}}"));
        var entry = new LogEntry(new(1), new(1), EntryKind.Data, 0, 1, 0, Encoding.UTF8.GetBytes(text[..bytes]));
        return new(PeerSamples.From, PeerSamples.To, new(1), default, default, default, [entry]);
    }

    private static byte[] Write(AppendRequest append)
    {
        var output = new ArrayBufferWriter<byte>();
        using var writer = new PeerFrameWriter { Compresses = true };
        writer.Write(output, PeerSamples.Group, append);
        return output.WrittenSpan[FrameReader.PrefixBytes..].ToArray();
    }

    private static object? Read(byte[] frame) =>
        PeerFrameReader.Read(new(frame), PeerSamples.From, PeerSamples.To, out _, out _);
}
