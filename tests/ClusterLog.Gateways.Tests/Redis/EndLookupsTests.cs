using ClusterLog.Protocol;
using ClusterLog.Redis.Streams;

namespace ClusterLog.Gateways.Tests.Redis;

public sealed class EndLookupsTests
{
    [Fact]
    public async Task Lookup_OpenedWhileWritesRun_EndsBeforeTheFirstThatArrivedLater()
    {
        var ends = new EndLookups();
        var earlier = ends.BeginWrite("s", arrivedAt: 1);
        var later = ends.BeginWrite("s", arrivedAt: 3);
        var lookup = ends.Open("s", arrivedAt: 2);
        ends.EndWrite(ends.BeginWrite("s", arrivedAt: 4), firstId: null);
        ends.EndWrite(ends.BeginWrite("other", arrivedAt: 4), new RecordId(1, 1));
        ends.EndWrite(earlier, new RecordId(100, 5));
        ends.EndWrite(later, new RecordId(100, 6));
        ends.Close(lookup);

        var end = await lookup.ExcludeLaterWritesAsync(
            new(100, 9), TimeProvider.System, TestContext.Current.CancellationToken);

        Assert.Equal(new(100, 5), end);
    }
}
