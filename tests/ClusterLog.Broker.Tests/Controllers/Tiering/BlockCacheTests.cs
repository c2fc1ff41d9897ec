using ClusterLog.Broker.Controllers.Tiering;

namespace ClusterLog.Broker.Tests.Controllers.Tiering;

public sealed class BlockCacheTests
{
    private readonly BlockCache<string> _cache = new(bytesMax: 2);
    private int _loads;

    [Fact]
    public async Task Acquire_WhileAllIsPinned_WaitsAndThenEvicts()
    {
        var (first, second) = (await AcquireAsync(1), await AcquireAsync(2));
        var third = AcquireAsync(3);
        await _cache.DrainAsync();
        Assert.Equal(2, _loads);

        _cache.Release(second);
        await third;
        Assert.Same(first, await AcquireAsync(1));
        Assert.Equal(3, _loads);
    }

    [Fact]
    public async Task Prefetch_TakesAtMostHalf()
    {
        _cache.Prefetch(("", 1), 1, Load);
        _cache.Prefetch(("", 2), 1, Load);
        await _cache.DrainAsync();
        Assert.Equal(1, _loads);

        await AcquireAsync(1);
        Assert.Equal(1, _loads);
    }

    [Fact]
    public async Task Acquire_AfterAFailedLoad_LoadsAgain()
    {
        await Assert.ThrowsAsync<IOException>(() => _cache.AcquireAsync(("", 1), 2, _ => throw new InvalidDataException(), TestContext.Current.CancellationToken));

        Assert.Equal("1", (await AcquireAsync(1)).Value);
    }

    private Task<BlockCache<string>.Item> AcquireAsync(int key) => _cache.AcquireAsync(("", key), 1, Load, TestContext.Current.CancellationToken);

    private Task<string> Load(BlockCache<string>.Item item) => Task.FromResult($"{Interlocked.Increment(ref _loads)}");
}
