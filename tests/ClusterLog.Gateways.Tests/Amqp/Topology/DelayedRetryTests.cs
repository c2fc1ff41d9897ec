using System.Text;
using ClusterLog.Amqp.Model;
using ClusterLog.Amqp.Policies;
using ClusterLog.Amqp.Topology;
using static ClusterLog.Gateways.Tests.Amqp.Policies.PolicySamples;

namespace ClusterLog.Gateways.Tests.Amqp.Topology;

/// <summary>The expected values follow rabbit_fifo and rabbit_quorum_queue of RabbitMQ 4.3.5.</summary>
public sealed class DelayedRetryTests
{
    [Theory]
    [InlineData("type=all min=10 max=35", "10 20 30 35", "10 10 20 30")]
    [InlineData("type=failed min=10 max=35", "10 20 30 35", "0 0 0 0")]
    [InlineData("type=returned min=10 max=35", "0 0 0 0", "10 10 20 30")]
    [InlineData("type=all min=10", "10 10 10 10", "10 10 10 10")]
    [InlineData("type=all min=10 max=0", "10 10 10 10", "10 10 10 10")]
    [InlineData("type=all min=10 max=4", "4 4 4 4", "4 4 4 4")]
    public void DelayMs_AfterEarlierFailures_GrowsLinearly(string arguments, string ofFailed, string ofReturned)
    {
        var retry = QueueOf(arguments).Retry!.Value;

        Assert.Equal((ofFailed, ofReturned), (Delays(hasFailed: true), Delays(hasFailed: false)));

        string Delays(bool hasFailed) =>
            string.Join(' ', Enumerable.Range(0, 4).Select(failures => retry.DelayMs(hasFailed, failures)));
    }

    [Theory]
    [InlineData("type=disabled min=10")]
    [InlineData("type=other min=10")]
    [InlineData("type=all max=10")]
    [InlineData("type=all min=0")]
    [InlineData("min=10")]
    public void Retry_Incomplete_IsOffAndLeavesTheSettings(string arguments)
    {
        Assert.Null(QueueOf(arguments).Retry);
        Assert.Equal(QueueOf("").ToSettings(), QueueOf(arguments).ToSettings());
    }

    [Fact]
    public void Retry_BeyondTwelveHours_CapsTheMaximumAndRefusesTheMinimum()
    {
        var retry = QueueOf($"type=all min=43200000 max={long.MaxValue}").Retry!.Value;

        Assert.Equal(43_200_000, retry.DelayMs(hasFailed: true, int.MaxValue));
        var error = Assert.Throws<AmqpException>(() => QueueOf("type=all min=43200001"));
        Assert.Contains("invalid arg 'x-delayed-retry-min'", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void WithPolicy_TakesItsTypeAndTheLowerTimes_OnlyOnQuorumQueues()
    {
        var policy = TableOf("delayed-retry-type=failed delayed-retry-min=5 delayed-retry-max=99");
        var declared = QueueOf("type=all min=10 max=35");

        var ruled = declared.WithPolicy(policy);

        Assert.Equal(new DelayedRetry(DelaysFailed: true, DelaysReturned: false, 5, 35), ruled.Retry);
        Assert.Equal(Definitions.Encode(declared), Definitions.Encode(ruled.WithPolicy([])));
        Assert.Null(QueueOf("", QueueDefinition.Classic).WithPolicy(policy).Retry);
    }

    [Theory]
    [InlineData(5, 50, 10, 40)]
    [InlineData(20, 30, 20, 30)]
    public void OperatorPolicy_TakesItsTypeAndTheNarrowerRange(int min, int max, int mergedMin, int mergedMax)
    {
        var own = PolicyOf("delayed-retry-type=all delayed-retry-min=10 delayed-retry-max=40");
        var imposed = PolicyOf(
            $"delayed-retry-type=failed delayed-retry-min={min} delayed-retry-max={max}", isOperator: true);

        var queue = new QueuePolicies(new(own, own.ToEntry()), new(imposed, imposed.ToEntry())).ApplyTo(QueueOf(""));

        Assert.Equal(new DelayedRetry(DelaysFailed: true, DelaysReturned: false, mergedMin, mergedMax), queue.Retry);
    }

    [Fact]
    public void QueueOfRelease040_GetsTheArgumentsThatItOnlyStored()
    {
        var declared = QueueOf("type=all min=10 max=35");
        var stored = declared with { RetryType = null, RetryMin = null, RetryMax = null };

        Assert.DoesNotContain("retry", Encoding.UTF8.GetString(Definitions.Encode(stored)), StringComparison.Ordinal);
        Assert.Equal(declared.Retry, stored.WithStoredRetry().Retry);
    }

    private static QueueDefinition QueueOf(string arguments, string type = QueueDefinition.Quorum)
    {
        var named = arguments.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(one => $"x-delayed-retry-{one}");
        return new QueueDefinition(Durable: true, Exclusive: false, AutoDelete: false)
            .With(TableOf($"x-queue-type={type} {string.Join(' ', named)}"));
    }
}
