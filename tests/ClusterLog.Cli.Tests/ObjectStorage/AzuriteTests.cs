using ClusterLog.ObjectStorage;

namespace ClusterLog.Cli.Tests.ObjectStorage;

/// <summary>The contract of an object store, on Azurite. They are explicit, because .ci/full installs it.</summary>
public sealed class AzuriteTests(Azurite azurite) : IClassFixture<Azurite>
{
    private const int TwoPartsBytes = (5 << 20) + 1;

    private readonly string _container = $"c{Guid.NewGuid():N}";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory(Explicit = true)]
    [InlineData(0)]
    [InlineData(100)]
    [InlineData(TwoPartsBytes - 1)]
    [InlineData(TwoPartsBytes)]
    public async Task Put_OfAnySize_IsReadReplacedAndDeleted(int size)
    {
        using var store = await OpenAsync();
        var content = RandomBytes(size);

        await store.PutAsync("tiered/a", Chunks([1]), Token);
        await store.PutAsync("tiered/a", Chunks(content), Token);

        Assert.Equal(content, await ReadAsync(store, "tiered/a", position: 0, size + 1));
        Assert.Equal(content[(size / 2)..], await ReadAsync(store, "tiered/a", size / 2, size + 1));
        Assert.Empty(await ReadAsync(store, "tiered/a", position: size, 1));
        Assert.Empty(await ReadAsync(store, "tiered/a", position: size + 1, 1));
        await store.DeleteAsync("tiered/a", Token);
        await store.DeleteAsync("tiered/a", Token);
        await Assert.ThrowsAsync<FileNotFoundException>(() => ReadAsync(store, "tiered/a", position: 0, 1));
    }

    [Fact(Explicit = true)]
    public async Task List_OverSeveralPages_HasEachObjectOfTheFolderOnce()
    {
        using var store = await OpenAsync();
        string[] keys = ["a/%41 +#.seg", "a/1", "a/b/2", "a/c", "a/ü"];
        foreach (var key in keys.Append("ab"))
        {
            await store.PutAsync(key, Chunks([1, 2]), Token);
        }

        var directory = (await azurite.ConnectAsync(Token)).GetBlobContainerClient(_container).GetBlobClient("p q/a/b");
        var marks = new Dictionary<string, string> { ["hdi_isfolder"] = "true" };
        await directory.UploadAsync(new BinaryData(""), options: new() { Metadata = marks }, Token);

        var listed = await store.ListAsync("a/", Token).ToListAsync(Token);

        Assert.Equal(keys, listed.Select(static stored => stored.Key).Order(StringComparer.Ordinal));
        Assert.All(listed, static stored => Assert.Equal(2, stored.SizeBytes));
    }

    [Fact(Explicit = true)]
    public async Task Put_SourceFailsAfterAPart_LeavesTheEarlierObjectOrNone()
    {
        using var store = await OpenAsync();
        await store.PutAsync("old", Chunks([1]), Token);
        var chunks = AsyncEnumerable.Range(0, 2).Select(
            static i => i == 0 ? new ReadOnlyMemory<byte>(new byte[TwoPartsBytes]) : throw new FormatException());

        await Assert.ThrowsAsync<FormatException>(() => store.PutAsync("old", chunks, Token));
        await Assert.ThrowsAsync<FormatException>(() => store.PutAsync("new", chunks, Token));
        await store.AbortPutsAsync("", static _ => true, Token);

        Assert.Equal([1], await ReadAsync(store, "old", position: 0, 2));
        Assert.Equal("old", Assert.Single(await store.ListAsync("", Token).ToListAsync(Token)).Key);
        await Assert.ThrowsAsync<FileNotFoundException>(() => ReadAsync(store, "new", position: 0, 1));
    }

    [Fact(Explicit = true)]
    public async Task Put_OvertakenByAnotherOfTheSameKey_NeverMixesTheirParts()
    {
        using var store = await OpenAsync();
        var (slow, fast) = (RandomBytes(TwoPartsBytes), RandomBytes(TwoPartsBytes + 1));

        var failure = await Record.ExceptionAsync(() => store.PutAsync("a", OvertakenAsync(), Token));

        Assert.True(failure is null or IOException, $"{failure}");
        Assert.Equal(failure is null ? slow : fast, await ReadAsync(store, "a", position: 0, fast.Length));

        async IAsyncEnumerable<ReadOnlyMemory<byte>> OvertakenAsync()
        {
            yield return slow;
            await store.PutAsync("a", Chunks(fast), Token);
        }
    }

    [Fact(Explicit = true)]
    public async Task Request_WithoutTheContainer_FailsAndIsNoMissingObject()
    {
        using var store = new AzureObjectStore(new(Azurite.Account, "absent", ""), await azurite.ConnectAsync(Token));

        await Assert.ThrowsAsync<IOException>(() => ReadAsync(store, "a", position: 0, 1));
        await Assert.ThrowsAsync<IOException>(() => store.DeleteAsync("a", Token));
        await Assert.ThrowsAsync<IOException>(() => store.PutAsync("a", Chunks([1]), Token));
        await Assert.ThrowsAsync<IOException>(async () => await store.ListAsync("", Token).ToListAsync(Token));
    }

    private static IAsyncEnumerable<ReadOnlyMemory<byte>> Chunks(byte[] content) =>
        AsyncEnumerable.Repeat<ReadOnlyMemory<byte>>(content, 1);

    private static byte[] RandomBytes(int size)
    {
        var content = new byte[size];
        new Random(size).NextBytes(content);
        return content;
    }

    private static async Task<byte[]> ReadAsync(AzureObjectStore store, string key, long position, int count)
    {
        var buffer = new byte[count];
        return buffer[..await store.ReadAsync(key, position, buffer, Token)];
    }

    private async Task<AzureObjectStore> OpenAsync()
    {
        var service = await azurite.ConnectAsync(Token);
        await service.CreateBlobContainerAsync(_container, cancellationToken: Token);
        return new(new(Azurite.Account, _container, "p q/"), service) { PageSize = 2 };
    }
}
