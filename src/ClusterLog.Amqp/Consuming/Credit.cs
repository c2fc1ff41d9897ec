namespace ClusterLog.Amqp.Consuming;

/// <summary>A prefetch limit, 0 for none, and the unacknowledged deliveries that count against it.</summary>
internal sealed class Credit(int limit)
{
    public int Limit { get; set; } = limit;

    public int Used { get; set; }

    public int Left => Limit == 0 ? int.MaxValue : Limit - Used;
}
