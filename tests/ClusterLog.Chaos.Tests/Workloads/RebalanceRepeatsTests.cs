using ClusterLog.Chaos.Workloads.Kafka;
using ClusterLog.Checking.Logs;

namespace ClusterLog.Chaos.Tests.Workloads;

public sealed class RebalanceRepeatsTests
{
    private static readonly LogRecord Taken = new(Offset: 5, Value: 50);

    private readonly RebalanceRepeats _repeats = new();

    public RebalanceRepeatsTests() => _repeats.IsRepeat(0, Taken);

    [Fact]
    public void IsRepeat_TheLastRecordAfterARebalance_IsTrueOnce()
    {
        _repeats.OnRebalance(assigned: [1]);

        Assert.False(_repeats.IsRepeat(1, Taken));
        Assert.True(_repeats.IsRepeat(0, Taken));
        Assert.False(_repeats.IsRepeat(0, Taken));
    }

    [Fact]
    public void IsRepeat_WithoutARebalance_IsFalse() => Assert.False(_repeats.IsRepeat(0, Taken));

    [Theory]
    [InlineData(4, 40)]
    [InlineData(5, 51)]
    [InlineData(6, 50)]
    public void IsRepeat_AnotherOffsetOrValue_IsFalse(long offset, long value)
    {
        _repeats.OnRebalance(assigned: []);

        Assert.False(_repeats.IsRepeat(0, new(offset, value)));
    }

    [Fact]
    public void IsRepeat_InANewAssignmentOfThePartition_IsFalse()
    {
        _repeats.OnRebalance(assigned: []);
        _repeats.OnRebalance(assigned: [0]);

        Assert.False(_repeats.IsRepeat(0, Taken));
    }
}
