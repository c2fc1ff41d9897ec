using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Tiering;

namespace ClusterLog.Broker.Tests.State.Tiering;

public sealed class RemoteManifestTests
{
    private static readonly RemoteManifest Three = RemoteManifest.Empty.Apply(Upload(1, 10, 20)).Apply(Upload(2, 20, 30)).Apply(Upload(4, 30, 40));

    [Theory]
    [InlineData(5, 40, 50, "1 2 4 5")]
    [InlineData(5, 20, 40, "1 5")]
    [InlineData(5, 0, 30, "5 4")]
    [InlineData(5, 30, 45, "1 2 5")]
    [InlineData(3, 40, 50, "1 2 4")]
    [InlineData(5, 41, 50, "1 2 4")]
    [InlineData(5, 30, 35, "1 2 4")]
    [InlineData(5, 15, 30, "1 2 4")]
    public void Apply_Upload_LeavesNoGapAndIgnoresFencedOnes(ulong sequence, long first, long end, string expected) =>
        Assert.Equal(expected, string.Join(' ', Three.Apply(Upload(sequence, first, end)).Segments.Select(static segment => segment.Id.Sequence)));

    [Fact]
    public void Apply_UploadWithAnotherKey_IsIgnored()
    {
        var encrypted = Three.Apply(Upload(5, 40, 50) with { Key = [1] });

        Assert.Equal(50, encrypted.Apply(Upload(6, 50, 60) with { Key = [2] }).Apply(Upload(7, 50, 60)).NextOffset);
    }

    [Fact]
    public void Apply_LocalStart_NeverPassesWhatIsUploaded() => Assert.Equal(40, Three.Apply(new LocalStartCommand(99)).LocalStart);

    [Theory]
    [InlineData(7, 3, 7, true)]
    [InlineData(7, 5, 7, false)]
    [InlineData(7, 5, 8, true)]
    [InlineData(8, 1, 7, false)]
    public void IsFenced_OnlyIfTheUploadCannotCommit(ulong term, ulong sequence, ulong leaderTerm, bool expected) =>
        Assert.Equal(expected, Three.IsFenced(new(term, sequence), new(leaderTerm)));

    [Theory]
    [InlineData(0, 40)]
    [InlineData(100, 30)]
    [InlineData(101, 20)]
    [InlineData(999, 0)]
    public void OffsetOfLastBytes_KeepsAtLeastThatMany(long bytes, long expected) => Assert.Equal(expected, Three.OffsetOfLastBytes(bytes));

    [Fact]
    public void Decode_RandomlyChangedCommands_FailOrKeepTheStateReadable()
    {
        var (random, golden) = (new Random(1), Convert.FromHexString("931698070528320964080bc400"));
        Assert.Equal(golden, Upload(5, 40, 50).Encode().ToArray());
        for (var i = 0; i < 2_000; i++)
        {
            byte[] bytes = [.. golden];
            bytes[random.Next(2, bytes.Length)] = (byte)random.Next(256);
            var command = PartitionCommandCodec.Decode(bytes, out var error);
            Assert.NotEqual(command is null, error is null);

            var manifest = (command is UploadedCommand uploaded ? Three.Apply(uploaded) : Three) with { LocalStart = 25, Key = new byte[32] };
            var read = PartitionStateCodec.Decode(PartitionStateCodec.Encode(new(200, 0, 0, 0, new()) { Remote = manifest })).Remote!;
            Assert.Equal(manifest.Segments.AsEnumerable(), read.Segments);
            Assert.Equal((25, manifest.LastUpload, 32), (read.LocalStart, read.LastUpload, read.Key.Length));
        }
    }

    private static UploadedCommand Upload(ulong sequence, long first, long end) => new(new(new(7, sequence), new(first, end, 9, 100, 8), 11), []);
}
