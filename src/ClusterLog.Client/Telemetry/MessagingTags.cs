namespace ClusterLog.Client.Telemetry;

/// <summary>Names and values of OpenTelemetry's conventions for messaging, as metrics and spans use them.</summary>
internal static class MessagingTags
{
    public const string System = "messaging.system";
    public const string SystemName = "clusterlog";
    public const string Operation = "messaging.operation.name";
    public const string OperationType = "messaging.operation.type";
    public const string Topic = "messaging.destination.name";
    public const string Partition = "messaging.destination.partition.id";
    public const string Group = "messaging.consumer.group.name";
    public const string Subscription = "messaging.destination.subscription.name";
    public const string BatchCount = "messaging.batch.message_count";
    public const string Error = "error.type";
    public const string Broker = "server.address";

    // The conventions have no name for it.
    public const string Offset = "clusterlog.offset";

    public static string? ErrorType(Exception error) => (error as ClusterLogException)?.Code.ToString() ?? error.GetType().FullName;
}
