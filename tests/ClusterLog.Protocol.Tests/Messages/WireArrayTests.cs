using System.Buffers;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Protocol.Tests.Golden;

namespace ClusterLog.Protocol.Tests.Messages;

/// <summary>Entries of lists accept fields of later versions too, and none is accepted with fewer.</summary>
public class WireArrayTests
{
    [Fact]
    public void Read_OfEntriesWithMoreOrFewerFields_SkipsMoreAndRefusesFewer()
    {
        var id = new Guid("00112233-4455-6677-8899-aabbccddeeff");
        Hold(new ApiVersionRange(ApiKey.Fetch, 1, 2));
        Hold(new MetadataBroker(1, "h", 2));
        Hold(new MetadataPartition(0, 1, 2, [3, 4]));
        Hold(new DescribedPartition(0, 1, 2, [3, 4], 5, 6));
        HoldAppended(new FetchPartition("t", 1, 2, 3), plain => plain with { TopicId = id });
        HoldAppended(
            new FetchedPartition("t", 1, ErrorCode.None, 2, 3, [new(new byte[] { 1 })]),
            plain => plain with { Follower = 2, OpenFrom = 1 });
        HoldAppended(new FetchedPartition("t", 1, ErrorCode.None, 2, 3, []), plain => plain with { OpenFrom = 0 });
        Assert.All(
            [new("t", 1, 2) { TopicId = id, CountFrom = 0 }, new ListOffsetsPartition("t", 1, 2) { CountFrom = 3 }],
            static one => Assert.Equal(MessageJson.Of(one), Decode<ListOffsetsPartition>(Encode(one, 0))));
        HoldAppended(
            new ListOffsetsPartition("t", 1, -1),
            plain => plain with
            {
                TopicId = id,
                CountFrom = 0,
                WithSize = true,
                AllowsStale = true,
                IncludesOpen = true,
            });
        HoldAppended(
            new ListedOffset("t", 1, ErrorCode.None, 2, 3),
            plain => plain with { Records = 4, LocalBytes = 5, TieredBytes = 0 });
        HoldAppended(new StatusFollower(1, true, false, 2, 3), plain => plain with { IsRefilling = true });
        HoldAppended(
            new StatusHealth(false, ["r"], 2),
            plain => plain with { HasNoBackupSchedule = true, IdleReason = "i", Problems = [new("k", "r")] });
        HoldAppended(
            new MetadataTopic("t", ErrorCode.None, 3, [new(0, 1, 2, [3])]),
            plain => plain with
            {
                CreatedAt = 4,
                TopicId = id,
                RecordBytesMax = 5,
                MirrorLink = "l",
                Splits = new(1, IsCopying: false, []),
            });
        HoldAppended(
            new StatusBroker(1, "h", 2, "p", "q", true),
            plain => plain with { Rack = "r", IsDraining = true });
        HoldAppended(
            new StatusReplica(1, "t", 2, ReplicaRole.Leader, 3, 4, 5, 6, 7, 8, 9, 10, 11),
            plain => plain with { LeaderMs = 12, Followers = [new(1, true, false, 2, 3)], IsDisputed = true });
        HoldAppended(
            new SubscriptionPartition(1, 2, 3, 4, 5, 6, 7, 8),
            plain => plain with
            {
                Aside = 9,
                Delayed = 10,
                Parked = 11,
                Produced = 12,
                Parent = 0,
                WaitsPerKey = true,
                PostponedMs = 13,
            });
        HoldAppended(
            new SubscriptionPartition(1, 2, 3, 4, 5, 6, 7, 8),
            plain => plain with
            {
                Uncounted = 9,
                Parent = 11,
                SplitOffset = -1,
                Uninspected = 12,
                WaitsPerKey = true,
                PostponedMs = 13,
            });
    }

    [Fact]
    public void Read_OfAListThatClaimsMoreThanIsThere_AllocatesForWhatIsThere()
    {
        // A count of a million, with as many bytes that are no entries after it.
        byte[] bytes = [0xDD, 0x00, 0x0F, 0x42, 0x40, .. new byte[1_000_000]];
        Read(bytes);
        var before = GC.GetAllocatedBytesForCurrentThread();
        Assert.False(Read(bytes));
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 4096);
    }

    private static bool Read(byte[] bytes)
    {
        var reader = new WireReader(bytes);
        WireList.Read(ref reader, MetadataPartition.Read);
        return reader.Ok;
    }

    private static void Hold<T>(T entry)
        where T : IWireFields<T>
    {
        var same = Encode(entry, 0);
        Assert.Equal(MessageJson.Of(entry), Decode<T>(same));
        Assert.Equal(MessageJson.Of(entry), Decode<T>(Encode(entry, 3)));
        Assert.Null(Decode<T>(Encode(entry, -1)));
    }

    private static void HoldAppended<T>(T plain, Func<T, T> append)
        where T : IWireFields<T>
    {
        Assert.Null(Decode<T>(Encode(plain, -1)));
        foreach (var entry in new[] { plain, append(plain) })
        {
            Assert.Equal(MessageJson.Of(entry), Decode<T>(Encode(entry, 0)));
        }

        // A later version has written more behind what this one appends.
        Assert.Equal(MessageJson.Of(append(plain)), Decode<T>(Encode(append(plain), 3)));
    }

    private static byte[] Encode<T>(T entry, int more)
        where T : IWireFields<T>
    {
        using var frame = new FrameBuffer();
        var writer = new WireWriter(frame);
        writer.WriteArrayHeader(entry.CountFields() + more);
        entry.WriteFields(ref writer);
        for (var i = 0; i < more; i++)
        {
            writer.WriteMapHeader(1);
            writer.Write("later");
            writer.Write(1.5);
        }

        writer.Flush();
        var output = new ArrayBufferWriter<byte>();
        frame.CopyTo(output);
        return output.WrittenSpan.ToArray();
    }

    private static string? Decode<T>(byte[] bytes)
        where T : IWireFields<T>
    {
        var reader = new WireReader(bytes);
        var entry = T.ReadFields(ref reader, reader.ReadArrayHeader());
        Assert.True(!reader.Ok || reader.End);
        return reader.Ok ? MessageJson.Of(entry) : null;
    }
}
