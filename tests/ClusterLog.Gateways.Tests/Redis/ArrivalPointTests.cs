using ClusterLog.Protocol;
using ClusterLog.Redis.Streams;

namespace ClusterLog.Gateways.Tests.Redis;

public sealed class ArrivalPointTests
{
    private static readonly DateTimeOffset Now = DateTimeOffset.FromUnixTimeMilliseconds(100_000);

    [Theory]
    [InlineData(99_990, 10, null)]
    [InlineData(99_991, 10, 99_990)]
    [InlineData(100_010, 10, 99_990)]
    [InlineData(100_011, 10, null)]
    [InlineData(900_000, 1000, 99_000)]
    public void Find_LastIdFromAfterTheArrival_GoesBackUnlessItIsAheadOfTheClock(
        long endMs, int waitedMs, int? arrivalMs)
    {
        var end = new RecordId(endMs, 7);

        var found = ArrivalPoint.Find(end, Now, TimeSpan.FromMilliseconds(waitedMs));

        Assert.Equal(arrivalMs is { } time ? RecordId.LastAt(time) : end, found);
    }
}
