using ClusterLog.Broker.Foundation;

namespace ClusterLog.Broker.Tests.Foundation;

public sealed class ByteBudgetTests
{
    [Fact]
    public void TryTake_UpToTheLimit_TakesAndBeyondItLeavesAsItWas()
    {
        var budget = new ByteBudget(100);
        Assert.True(budget.TryTake(60));
        Assert.True(budget.TryTake(40));
        Assert.False(budget.TryTake(1));
        Assert.Equal(100, budget.Taken);
        budget.Give(60);
        Assert.True(budget.TryTake(60));
    }

    [Fact]
    public void TryTake_OfMoreThanAll_PassesOnlyAlone()
    {
        var budget = new ByteBudget(100);
        Assert.True(budget.TryTake(500));
        Assert.False(budget.TryTake(500));
        Assert.False(budget.TryTake(1));
        budget.Give(500);
        Assert.True(budget.TryTake(1));
        Assert.False(budget.TryTake(500));
    }

    [Fact]
    public void TryReplace_WithoutRoomForMore_KeepsWhatWasHeld()
    {
        var budget = new ByteBudget(100);
        Assert.True(budget.TryTake(40));
        Assert.True(budget.TryTake(50));
        Assert.True(budget.TryReplace(40, 50));
        Assert.False(budget.TryReplace(50, 51));
        Assert.Equal(100, budget.Taken);
        Assert.True(budget.TryReplace(50, 0));
        Assert.True(budget.TryReplace(50, 500));
        Assert.Equal(500, budget.Taken);
        Assert.True(budget.TryReplace(500, 0));
    }

    [Fact]
    public async Task TryTake_ByManyThreads_LosesNothing()
    {
        var budget = new ByteBudget(50);
        await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => Task.Run(() =>
        {
            for (var i = 0; i < 20_000; i++)
            {
                if (budget.TryTake(20))
                {
                    budget.Give(20);
                }
            }
        })));
        Assert.Equal(0, budget.Taken);
    }
}
