using System.Runtime.CompilerServices;
using ClusterLog.Broker.Services;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Kafka.Connections;

/// <summary>Resolves Kafka's identifiers: topic ids, broker addresses and leader epochs.</summary>
internal static class ClusterLookup
{
    // Keyed by the immutable topic table, so it is rebuilt only when that changes.
    private static readonly ConditionalWeakTable<object, Dictionary<Guid, string>> NamesById = [];

    /// <summary>Null if there is no such topic. The caller must authorize before it reveals the name.</summary>
    public static string? TopicNameOf(ClientServices services, Guid id)
    {
        var topics = services.Metadata.Snapshot.Topics;
        return NamesById.GetValue(topics, _ => topics.Values.ToDictionary(static topic => topic.Id, static topic => topic.Name)).GetValueOrDefault(id);
    }

    /// <summary>Null if the broker is unknown or has no Kafka listener.</summary>
    public static ListenAddress? AddressOf(ClientServices services, int broker) =>
        ListenAddress.TryParse(services.Metadata.Snapshot.Brokers.GetValueOrDefault(broker)?.KafkaAddress, out var address) ? address : null;

    /// <summary>The address to advertise on the listener that received the request.</summary>
    public static ListenAddress? AddressOf(KafkaRequest request, int broker) =>
        AddressOf(request.Services, broker) is { } address ? request.Connection.Caller.ExternalAddresses?.Find(broker) ?? address : null;

    /// <summary>The default if there is no such topic.</summary>
    public static LeaderEpochs EpochsOf(MetadataSnapshot metadata, string topic) =>
        metadata.Topics.GetValueOrDefault(topic)?.Epochs ?? default;

    /// <summary>Compares the client's leader epoch with this broker's. Unknown and forbidden partitions are left to the service.</summary>
    public static KafkaError CheckEpoch(KafkaRequest request, string topic, int partition, int epoch)
    {
        var services = request.Services;
        var metadata = services.Metadata.Snapshot;
        if (epoch < 0 || !services.Metadata.HasCaughtUp || metadata.FindPartition(topic, partition) is not { } found)
        {
            return KafkaError.None;
        }

        var current = EpochsOf(metadata, topic).Of(services.Leaders.LeaderOf(found.Group).Term.Value);
        return epoch == current || !new KafkaCall(request).Access.CanSee(AclResourceType.Topic, topic) ? KafkaError.None
            : epoch < current ? KafkaError.FencedLeaderEpoch
            : KafkaError.UnknownLeaderEpoch;
    }
}
