using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Redrives;

namespace ClusterLog.Protocol.Tests.Redrives;

public sealed class StoredRedriveTests
{
    private static readonly StoredRedrive Job = new()
    {
        State = RedriveState.Failed,
        StartedMs = 1_800_000_000_000,
        Limit = 9,
        Rate = 0.5,
        Copies = true,
        IsMove = true,
        Destination = "orders",
        Headers = [new("tenant", "7")],
        Runs = 2,
        Total = 8,
        Redriven = 5,
        Gone = 1,
        Held = 2,
        LastBatch = [4, 1L << 48],
        Error = ErrorCode.QueueFull,
        Failure = "full",
    };

    private static readonly CatalogEntry Entry = Job.ToEntry(StoredRedrive.KeyOf("q", 3));

    [Fact]
    public void Of_EncodedJob_HasEveryField()
    {
        var read = StoredRedrive.Of(Entry)!;
        Assert.Equal(Job.Headers, read.Headers);
        Assert.Equal(Job.LastBatch, read.LastBatch);
        Assert.Equal(Job, read with { Headers = Job.Headers, LastBatch = Job.LastBatch });
    }

    [Theory]
    [InlineData("0")]
    [InlineData("03")]
    [InlineData("x")]
    public void Of_NameIsNoJobNumber_IsNull(string name) =>
        Assert.Null(StoredRedrive.Of(Entry with { Key = Entry.Key with { Name = name } }));

    [Fact]
    public void Of_DamagedValue_IsNullOrAValidJob()
    {
        for (var seed = 0; seed < 2_000; seed++)
        {
            var (random, bytes) = (new Random(seed), Entry.Value.ToArray());
            bytes[random.Next(bytes.Length)] = (byte)random.Next(256);
            var length = seed % 4 == 0 ? random.Next(bytes.Length) : bytes.Length;
            var read = StoredRedrive.Of(Entry with { Value = bytes.AsMemory(0, length) });
            Assert.True(
                read is null or { State: >= 0 and <= RedriveState.Failed, Limit: >= 0, Rate: >= 0, Redriven: >= 0 },
                $"seed {seed}");
        }
    }
}
