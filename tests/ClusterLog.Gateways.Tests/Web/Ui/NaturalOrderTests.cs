using ClusterLog.Web.Ui.Controls;

namespace ClusterLog.Gateways.Tests.Web.Ui;

public sealed class NaturalOrderTests
{
    [Fact]
    public void Compare_ShuffledNames_OrdersNumbersByValueAndIgnoresCase()
    {
        string[] ordered = ["", "a", "a/2", "a/010", "a/10", "a/10x", "a/99999999999999999999", "B", "b", "b1", "é"];
        for (var seed = 0; seed < 20; seed++)
        {
            string[] shuffled = [.. ordered];
            new Random(seed).Shuffle(shuffled);
            Assert.Equal(ordered, shuffled.OrderBy(static name => (IComparable?)name, NaturalOrder.Instance));
        }
    }
}
