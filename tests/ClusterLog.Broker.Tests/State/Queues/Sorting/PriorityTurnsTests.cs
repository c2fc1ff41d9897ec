using ClusterLog.Broker.State.Queues.Sorting;

namespace ClusterLog.Broker.Tests.State.Queues.Sorting;

public sealed class PriorityTurnsTests
{
    [Fact]
    public void Next_OfSeveralPriorities_GivesEachItsShare()
    {
        const uint Ready = 0b1011;
        var turns = new PriorityTurns();
        var taken = new int[4];
        for (var i = 0; i < 70; i++)
        {
            taken[turns.Next(Ready)]++;
        }

        Assert.Equal([10, 20, 0, 40], taken);
    }
}
