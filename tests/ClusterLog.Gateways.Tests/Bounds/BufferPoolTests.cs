using ClusterLog.Protocol;

namespace ClusterLog.Gateways.Tests.Bounds;

public sealed class BufferPoolTests
{
    [Fact]
    public void Rent_AfterALargeArrayIsReturned_ReusesItOnce()
    {
        var pool = new BufferPool();
        var array = pool.Rent(3 << 20);
        pool.Return(array);
        Assert.NotSame(array, pool.Rent(5 << 20));
        Assert.Same(array, pool.Rent(4 << 20));
        Assert.NotSame(array, pool.Rent(4 << 20));
    }

    [Fact]
    public void Rent_ForTheLargestRecord_DoesNotDoubleIt() =>
        Assert.Equal(ProtocolLimits.LargeFrameBytesMax, new BufferPool().Rent((16 << 20) + 1).Length);
}
