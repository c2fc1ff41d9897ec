using ClusterLog.Amqp.Model;
using ClusterLog.Amqp.Topology;

namespace ClusterLog.Amqp.Consuming;

/// <summary>The arguments of basic.consume that have an effect.</summary>
/// <param name="Priority">The argument <c>x-priority</c>.</param>
/// <param name="TimeoutMs">The argument <c>x-consumer-timeout</c>, which overrides the queue's.</param>
internal sealed record ConsumerArguments(int Priority, long? TimeoutMs)
{
    public static ConsumerArguments Read(FieldTable table)
    {
        var priority = new Arguments(table).Integer("x-priority", long.MinValue, long.MaxValue) ?? 0;

        // RabbitMQ does not validate the timeout, and ignores one that is not a number.
        var timeoutMs = table.Find("x-consumer-timeout").Integer;
        return new(int.CreateSaturating(priority), timeoutMs >= 0 ? timeoutMs : null);
    }
}
