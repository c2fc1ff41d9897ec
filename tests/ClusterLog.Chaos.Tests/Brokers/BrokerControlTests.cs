using ClusterLog.Chaos.Brokers;

namespace ClusterLog.Chaos.Tests.Brokers;

public sealed class BrokerControlTests : IDisposable
{
    private readonly string _control = Path.GetTempFileName();

    public void Dispose() => File.Delete(_control);

    [Fact]
    public void Impose_TwoTroubles_BothStandThereUntilTheyAreOver()
    {
        var disk = new BrokerControl(_control);
        var full = disk.Impose("full");
        var slow = disk.Impose("slow=20");
        Assert.Equal("full slow=20", File.ReadAllText(_control));
        full.Dispose();
        Assert.Equal("slow=20", File.ReadAllText(_control));
        slow.Dispose();
        Assert.Empty(File.ReadAllText(_control));
    }
}
