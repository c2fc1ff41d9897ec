using ClusterLog.Raft;
using ClusterLog.Storage.Encryption;
using ClusterLog.Storage.Objects;

namespace ClusterLog.Storage.Tests.Objects;

public sealed class SegmentObjectTests : IDisposable
{
    private static readonly LogEntry Sample = new(new(2), new(3), EntryKind.Data, 4, 5, 6, "secret"u8.ToArray());

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("clusterlog-objects-");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private DirectoryObjectStore Store => new(_folder.FullName);

    private string FilePath => Path.Combine(_folder.FullName, "a", "b");

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Read_RandomEntries_ReturnsThem(int seed)
    {
        var (random, cipher) = (new Random(seed), seed % 2 == 0 ? null : NewCipher());
        LogEntry[] entries = [.. Enumerable.Range(0, 20 * seed).Select(i =>
            Sample with { BaseOffset = 7 * i, MaxTimestamp = random.NextInt64(), Payload = random.GetItems<byte>([1, 2], i == 9 ? 3 << 20 : random.Next(200_000)) })];

        Assert.Equal(entries.Select(Describe), await ReadAsync(await WriteAsync(entries, cipher), cipher));
    }

    [Fact]
    public async Task Write_OneEntry_HasTheGoldenBytes()
    {
        await WriteAsync([Sample], null);

        Assert.True(OperatingSystem.IsWindows() || File.GetUnixFileMode(FilePath) == (UnixFileMode.UserRead | UnixFileMode.UserWrite));
        Assert.Equal(
            "0200000000000000030000000000000004000000000000000600000000000000050000000600000002736563726574"
            + "0000000000000000090000000000000006000000000000002f00000043da54df" + "434c534f01000000010000009cfddc82",
            Convert.ToHexStringLower(await File.ReadAllBytesAsync(FilePath, Token)));
    }

    [Fact]
    public async Task Read_AnyByteFlippedCutOrAdded_NamesTheObject()
    {
        var info = await WriteAsync([Sample], null);
        var whole = await File.ReadAllBytesAsync(FilePath, Token);
        foreach (var damaged in whole.SelectMany((value, i) => new[] { whole[..i], [.. whole[..i], (byte)~value, .. whole[(i + 1)..]] }).Append([.. whole, 0]))
        {
            await File.WriteAllBytesAsync(FilePath, damaged, Token);
            Assert.Contains("a/b", (await Assert.ThrowsAsync<InvalidDataException>(() => ReadAsync(info, null))).Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Read_EncryptedWithoutItsKey_Throws()
    {
        var info = await WriteAsync([Sample], NewCipher());

        Assert.DoesNotContain("secret", await File.ReadAllTextAsync(FilePath, Token), StringComparison.Ordinal);
        await Assert.ThrowsAsync<InvalidDataException>(() => ReadAsync(info, null));
        await Assert.ThrowsAsync<InvalidDataException>(() => ReadAsync(info, NewCipher()));
    }

    [Fact]
    public async Task Write_SourceFails_LeavesNoFile()
    {
        await Assert.ThrowsAsync<IOException>(() => WriteAsync(Enumerable.Range(0, 2).Select(i => i == 0 ? Sample : throw new IOException()), null));

        Assert.Empty(_folder.GetFiles("*", SearchOption.AllDirectories));
        await Assert.ThrowsAsync<FileNotFoundException>(() => Store.ReadAsync("x/y", 0, new byte[1], Token));
    }

    [Theory]
    [InlineData("s3://bucket", true, "")]
    [InlineData("S3://bucket//a b/c/", true, "a b/c/")]
    [InlineData(@"C:\objects", true, null)]
    [InlineData("s3:/bucket", false, null)]
    [InlineData("s3://user:password@bucket", false, null)]
    [InlineData("s3://bucket/a/../b", false, null)]
    [InlineData("gs://bucket", false, null)]
    public void StoreLocation_IsADirectoryOrABucket(string location, bool isValid, string? prefix) =>
        Assert.Equal((isValid, prefix), (StoreLocation.IsValid(location), StoreLocation.ParseS3(location)?.Prefix));

    private static DataCipher NewCipher() => new([EncryptionKey.Generate()]);

    private static (LogEntry, string) Describe(LogEntry entry) => (entry with { Payload = default }, Convert.ToBase64String(entry.Payload.Span));

    private Task<SegmentObjectInfo> WriteAsync(IEnumerable<LogEntry> entries, DataCipher? cipher) =>
        SegmentObjectWriter.WriteAsync(Store, "a/b", entries.ToAsyncEnumerable(), cipher, Token);

    private async Task<List<(LogEntry, string)>> ReadAsync(SegmentObjectInfo info, DataCipher? cipher) =>
        await (await SegmentObjectReader.OpenAsync(Store, "a/b", info.SizeBytes, info.Checksum, cipher, Token)).ReadAllAsync(Token).Select(Describe).ToListAsync(Token);
}
