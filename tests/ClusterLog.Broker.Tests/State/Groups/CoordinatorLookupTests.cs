using ClusterLog.Broker.State.Groups;

namespace ClusterLog.Broker.Tests.State.Groups;

public sealed class CoordinatorLookupTests
{
    [Theory]
    [InlineData("123456789", 16, 0xE3069283 % 16)]
    [InlineData("123456789", 7, 0xE3069283 % 7)]
    [InlineData("orders", 1, 0)]
    public void NumberOf_AGroup_IsTheSameForEver(string group, int coordinators, long number) =>
        Assert.Equal(number, CoordinatorLookup.NumberOf(group, coordinators));
}
