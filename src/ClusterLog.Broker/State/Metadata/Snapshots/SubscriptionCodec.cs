using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>Encodes settings by <see cref="SubscriptionDescriptors.Table"/>.</summary>
internal static class SubscriptionCodec
{
    public static void Write(ref WireWriter writer, SubscriptionSettings settings) =>
        SubscriptionDescriptors.Table.Codec.Write(ref writer, settings);

    public static SubscriptionSettings ReadSettings(ref WireReader reader) =>
        SubscriptionDescriptors.Table.Codec.Read(ref reader);

    public static void Write(ref WireWriter writer, SubscriptionSettingsChange change) =>
        SubscriptionDescriptors.Table.Codec.Write(ref writer, change);

    public static SubscriptionSettingsChange ReadChange(ref WireReader reader) =>
        SubscriptionDescriptors.Table.Codec.ReadChange<SubscriptionSettingsChange>(ref reader);
}
