using System.Buffers;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Testing;

namespace ClusterLog.Protocol.Tests.Messages;

/// <summary>Tests that cover every declared record, including those added later.</summary>
public class WireRecordTests
{
    [Fact]
    public void EveryRecord_KeepsItsGoldenBytes() =>
        new GoldenBytes(WireRecords.GoldenPath, WireRecords.Encode, WireRecords.Decode)
            .AssertCurrent(WireRecords.Types, WireRecords.Samples(seed: 1));

    [Fact]
    public void EveryRecord_RoundTripsAndSurvivesMutation()
    {
        var samples = WireRecords.Samples(seed: 2);
        foreach (var type in WireRecords.Types.SelectMany(type => Enumerable.Repeat(type, 3)))
        {
            var bytes = WireRecords.Encode(samples.Next(type));
            var decoded = WireRecords.Decode(type, bytes, out var error);
            Assert.True(decoded is not null, $"{type.Name}: {error}");
            Assert.Equal(bytes, WireRecords.Encode(decoded));
            Assert.Null(WireRecords.Decode(type, bytes[..^1]));

            // Any bytes are either rejected, or decode to a value that has a valid encoding.
            var accepted = samples.Mutations(bytes).Select(mutated => WireRecords.Decode(type, mutated));
            Assert.All(
                accepted.OfType<object>(),
                value => Assert.NotNull(WireRecords.Decode(type, WireRecords.Encode(value))));
        }
    }

    [Fact]
    public void ProduceAndFetchRequests_AreDecodedWithoutAllocating()
    {
        var produce = WireRecords.Encode(new ProduceRequest("orders", 0, Acks.All, 0, new(new byte[100])));
        var fetch = WireRecords.Encode(new FetchRequest(0, 1, 2, [new("orders", 0, 3, 4)]) { Rack = "a" });
        var (names, partitions) = (new NameCache(), new List<FetchPartition>());

        Assert.Equal(0, Enumerable.Range(0, 5).Min(_ => AllocatedByDecoding()));
        Assert.Equal([new("orders", 0, 3, 4)], partitions);

        long AllocatedByDecoding()
        {
            partitions.Clear();
            var before = GC.GetAllocatedBytesForCurrentThread();
            var reader = new WireReader(produce) { Names = names };
            ProduceRequest.Read(ref reader);
            reader = new WireReader(fetch) { Names = names };
            reader.OfferSpareList(partitions);
            FetchRequest.Read(ref reader);
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }
    }

    [Fact]
    public void FetchResponse_RefersToItsBatchesUntilTheFrameIsCopied()
    {
        var batch = new byte[] { 1 };
        using var frame = new FrameBuffer();
        var writer = new WireWriter(frame);
        FetchResponse.Write(ref writer, new([new("orders", 0, ErrorCode.None, 1, 0, [new(batch)])]));
        writer.Flush();

        batch[0] = 2;
        var output = new ArrayBufferWriter<byte>();
        frame.CopyTo(output);

        Assert.Equal(2, output.WrittenSpan[^1]);
    }
}
