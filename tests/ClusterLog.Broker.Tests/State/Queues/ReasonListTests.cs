using ClusterLog.Broker.State.Queues;

namespace ClusterLog.Broker.Tests.State.Queues;

public class ReasonListTests
{
    [Theory]
    [InlineData("", "a", "a")]
    [InlineData("a", "", "a")]
    [InlineData("a\nb", "a", "a\nb")]
    [InlineData("ab", "a", "ab\na")]
    [InlineData("a", "b\nc", "a\nb c")]
    [InlineData("a", "\u00e4\u00f6", "a")]
    public void Add_OfAReason_KeepsEachOnceWhileThereIsRoom(string list, string reason, string expected) =>
        Assert.Equal(expected, ReasonList.Add(list, reason, bytesMax: 5));
}
