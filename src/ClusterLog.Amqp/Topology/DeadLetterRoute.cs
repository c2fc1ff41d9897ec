namespace ClusterLog.Amqp.Topology;

/// <summary>Where a queue's dead letters go. Without an exchange they are dropped.</summary>
internal sealed record DeadLetterRoute(string VirtualHost, string Queue, string? Exchange, string? RoutingKey)
{
    public const string Kind = "amqp.dead-letters";
}
