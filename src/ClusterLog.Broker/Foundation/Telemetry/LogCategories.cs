namespace ClusterLog.Broker.Foundation.Telemetry;

/// <summary>The broker's logger categories. Operators filter on them, so they do not follow namespaces.</summary>
internal static class LogCategories
{
    public const string Audit = "ClusterLog.Audit";
    public const string BrokerHost = "ClusterLog.Broker.Hosting.BrokerHost";
    public const string Compactor = "ClusterLog.Broker.Compaction.Compactor";
    public const string DeadLetterCourier = "ClusterLog.Broker.Queues.DeadLetterCourier";
    public const string HorizonKeeper = "ClusterLog.Broker.Compaction.Horizons.HorizonKeeper";
    public const string Joiner = "ClusterLog.Broker.Joining.Joiner";
    public const string KeyIndex = "ClusterLog.Broker.Compaction.Keys.KeyIndex";
    public const string LeaderBalancer = "ClusterLog.Broker.Balancing.LeaderBalancer";
    public const string MetadataService = "ClusterLog.Broker.Metadata.MetadataService";
    public const string MetadataState = "ClusterLog.Broker.Metadata.MetadataState";
    public const string QueueSorter = "ClusterLog.Broker.Queues.Sorting.QueueSorter";
    public const string Redrives = "ClusterLog.Broker.Queues.Redrives";
    public const string ReplicaManager = "ClusterLog.Broker.Hosting.ReplicaManager";
    public const string Timetables = "ClusterLog.Broker.Queues.Delays.Timetables";
}
