using System.Buffers;
using ClusterLog.Protocol.Frames;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.Tests.Replication.Peers;

public sealed class PeerFrameChecksumTests
{
    [Fact]
    public void TryTakeOff_WhatWasWritten_LeavesTheFrameAsItIsWithout()
    {
        object[] contents = [.. PeerSamples.Golden.Select(static sample => sample.Content), PeerSamples.RandomAppend(new Random(1), 5, 3_000)];
        foreach (var content in contents)
        {
            var frame = new ReadOnlySequence<byte>(Write(content, addsChecksums: true));
            Assert.True(PeerFrameChecksum.TryTakeOff(ref frame), content.ToString());
            Assert.Equal(Write(content, addsChecksums: false), frame.ToArray());
        }
    }

    [Fact]
    public void TryTakeOff_AnyBitFlipped_TellsIt()
    {
        var bytes = Write(PeerSamples.RandomAppend(new Random(1), 3, 100), addsChecksums: true);
        for (var bit = 0; bit < bytes.Length * 8; bit++)
        {
            var flipped = bytes.ToArray();
            flipped[bit / 8] ^= (byte)(1 << (bit % 8));
            var frame = new ReadOnlySequence<byte>(flipped);
            Assert.False(PeerFrameChecksum.TryTakeOff(ref frame), $"bit {bit}");
        }
    }

    [Fact]
    public void TryTakeOff_NothingButAChecksum_IsRefused()
    {
        var frame = new ReadOnlySequence<byte>(new byte[PeerFrameChecksum.Bytes]);
        Assert.False(PeerFrameChecksum.TryTakeOff(ref frame));
    }

    [Fact]
    public void TryTake_AnyBitOfTheLengthFlipped_IsToldBeforeAnythingIsWaitedFor()
    {
        var output = new ArrayBufferWriter<byte>();
        using var writer = new PeerFrameWriter(addsChecksums: true);
        writer.Write(output, PeerSamples.Group, PeerSamples.RandomAppend(new Random(1), 3, 100));
        for (var bit = 0; bit < PeerFrameChecksum.PrefixBytes * 8; bit++)
        {
            var flipped = output.WrittenSpan.ToArray();
            flipped[bit / 8] ^= (byte)(1 << (bit % 8));
            var buffer = new ReadOnlySequence<byte>(flipped);
            var assembler = new PeerFrameAssembler(int.MaxValue, hasChecksums: true);
            Assert.True(assembler.TryTake(ref buffer, out _) == FrameStatus.Malformed, $"bit {bit}");
        }
    }

    private static byte[] Write(object content, bool addsChecksums)
    {
        var output = new ArrayBufferWriter<byte>();
        using var writer = new PeerFrameWriter(addsChecksums);
        Assert.Equal(output.WrittenCount + writer.Write(output, PeerSamples.Group, content), output.WrittenCount);
        Assert.True(output.WrittenCount <= PeerFrameWriter.SizeBound(content), content.ToString());
        return output.WrittenSpan[(addsChecksums ? PeerFrameChecksum.PrefixBytes : FrameReader.PrefixBytes)..].ToArray();
    }
}
