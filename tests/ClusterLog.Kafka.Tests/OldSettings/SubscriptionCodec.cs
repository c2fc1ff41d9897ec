using ClusterLog.Broker.Replication.Shards;
using ClusterLog.Protocol.Serialization;

using ClusterLog.Broker.State.Metadata;

namespace ClusterLog.Kafka.Tests.OldSettings;

internal static class SubscriptionCodec
{
    private const int SettingsFieldCount = 7;
    private const int WideSettingsFieldCount = 12;
    private const int DepthSettingsFieldCount = 13;
    private const int PolicySettingsFieldCount = 14;

    public static void Write(ref WireWriter writer, SubscriptionSettings settings)
    {
        var hasDepth = settings.Depth.IsSet || settings.Policy.IsSet;
        writer.WriteArrayHeader(FieldCountOf(settings.IsWide, hasDepth, settings.Policy));
        writer.Write(settings.LeaseMs);
        writer.Write(settings.FailuresMax);
        writer.Write(settings.BackoffMs);
        writer.Write(settings.BackoffMaxMs);
        writer.Write(settings.JitterMs);
        writer.Write(settings.DeadLetterTopic);
        writer.Write(settings.InFlightMax);
        if (settings.IsWide || hasDepth)
        {
            writer.Write(settings.IsByKey);
            writer.Write(settings.IsWeighted);
            writer.Write(settings.RoutingKeys);
            writer.Write(settings.Filter);
            writer.Write(settings.IsParking);
        }

        if (hasDepth)
        {
            DepthLimitsCodec.Write(ref writer, settings.Depth);
        }

        if (settings.Policy.IsSet)
        {
            settings.Policy.Write(ref writer);
        }
    }

    public static SubscriptionSettings ReadSettings(ref WireReader reader)
    {
        var count = reader.ReadArrayHeader();
        StateFields.Require(ref reader, count, SettingsFieldCount, "a subscription's settings");
        var settings = new SubscriptionSettings
        {
            LeaseMs = reader.ReadInt64(),
            FailuresMax = reader.ReadInt32(),
            BackoffMs = reader.ReadInt64(),
            BackoffMaxMs = reader.ReadInt64(),
            JitterMs = reader.ReadInt64(),
            DeadLetterTopic = reader.ReadString(),
            InFlightMax = reader.ReadInt32(),
        };
        if (count < WideSettingsFieldCount)
        {
            StateFields.SkipRest(ref reader, count, SettingsFieldCount);
            return settings;
        }

        settings = settings with
        {
            IsByKey = reader.ReadBoolean(),
            IsWeighted = reader.ReadBoolean(),
            RoutingKeys = reader.ReadString(),
            Filter = reader.ReadString(),
            IsParking = reader.ReadBoolean(),
            Depth = count >= DepthSettingsFieldCount ? DepthLimitsCodec.Read(ref reader) : DepthLimits.None,
            Policy = count >= PolicySettingsFieldCount ? QueuePolicy.Read(ref reader) : QueuePolicy.None,
        };
        StateFields.SkipRest(ref reader, count, Math.Min(count, PolicySettingsFieldCount));
        return settings;
    }

    public static void Write(ref WireWriter writer, SubscriptionSettingsChange change)
    {
        change = change.Policy.IsSet ? change with { Depth = change.Depth ?? new() } : change;
        writer.WriteArrayHeader(FieldCountOf(change.IsWide, change.Depth is not null, change.Policy));
        OptionalField.Write(ref writer, change.LeaseMs);
        OptionalField.Write(ref writer, change.FailuresMax);
        OptionalField.Write(ref writer, change.BackoffMs);
        OptionalField.Write(ref writer, change.BackoffMaxMs);
        OptionalField.Write(ref writer, change.JitterMs);
        writer.Write(change.DeadLetterTopic);
        OptionalField.Write(ref writer, change.InFlightMax);
        if (change.IsWide || change.Depth is not null)
        {
            OptionalField.Write(ref writer, change.IsByKey);
            OptionalField.Write(ref writer, change.IsWeighted);
            writer.Write(change.RoutingKeys);
            writer.Write(change.Filter);
            OptionalField.Write(ref writer, change.IsParking);
        }

        if (change.Depth is { } depth)
        {
            DepthLimitsCodec.Write(ref writer, depth);
        }

        if (change.Policy.IsSet)
        {
            change.Policy.Write(ref writer);
        }
    }

    public static SubscriptionSettingsChange ReadChange(ref WireReader reader)
    {
        var count = reader.ReadArrayHeader();
        StateFields.Require(ref reader, count, SettingsFieldCount, "a change of a subscription's settings");
        var change = new SubscriptionSettingsChange
        {
            LeaseMs = OptionalField.ReadInt64(ref reader),
            FailuresMax = OptionalField.ReadInt32(ref reader),
            BackoffMs = OptionalField.ReadInt64(ref reader),
            BackoffMaxMs = OptionalField.ReadInt64(ref reader),
            JitterMs = OptionalField.ReadInt64(ref reader),
            DeadLetterTopic = reader.ReadStringOrNil(),
            InFlightMax = OptionalField.ReadInt32(ref reader),
        };
        if (count < WideSettingsFieldCount)
        {
            StateFields.SkipRest(ref reader, count, SettingsFieldCount);
            return change;
        }

        change = change with
        {
            IsByKey = OptionalField.ReadBoolean(ref reader),
            IsWeighted = OptionalField.ReadBoolean(ref reader),
            RoutingKeys = reader.ReadStringOrNil(),
            Filter = reader.ReadStringOrNil(),
            IsParking = OptionalField.ReadBoolean(ref reader),
            Depth = count >= DepthSettingsFieldCount ? DepthLimitsCodec.ReadChange(ref reader) : null,
            Policy = count >= PolicySettingsFieldCount ? QueuePolicy.Read(ref reader) : QueuePolicy.None,
        };
        StateFields.SkipRest(ref reader, count, Math.Min(count, PolicySettingsFieldCount));
        return change;
    }

    private static int FieldCountOf(bool isWide, bool hasDepth, QueuePolicy policy) =>
        policy.IsSet ? PolicySettingsFieldCount : hasDepth ? DepthSettingsFieldCount : isWide ? WideSettingsFieldCount : SettingsFieldCount;
}
