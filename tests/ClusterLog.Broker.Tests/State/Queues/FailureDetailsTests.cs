using ClusterLog.Broker.State.Machines;

namespace ClusterLog.Broker.Tests.State.Queues;

public sealed class FailureDetailsTests
{
    [Fact]
    public void Add_BeyondTheLimit_EvictsTheOldest()
    {
        var details = new FailureDetails();
        for (var letter = 0; letter < 1000; letter++)
        {
            details.Add(new(default, default, letter), $"{letter,4000}");
        }

        Assert.Null(details.Find(new(default, default, 400)));
        Assert.Equal("600", details.Find(new(default, default, 600))?.Trim());
    }
}
