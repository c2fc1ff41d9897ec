using ClusterLog.Protocol.Serialization;

using ClusterLog.Broker.State.Metadata;

namespace ClusterLog.Kafka.Tests.OldSettings;

internal static class TopicConfigCodec
{
    private const int FieldCount = 5;
    private const int FieldCountWithRecordBytes = 6;
    private const int FieldCountWithDepth = 7;
    private const int FieldCountWithDeduplication = 8;
    private const int FieldCountWithWasAcked = 9;
    private const int FieldCountWithSegments = 10;
    private const int ChangeFieldCountWithSegments = 9;
    private const int FieldCountWithTiering = 13;
    private const int FieldCountWithRestoring = 14;
    private const int ChangeFieldCountWithTiering = 12;

    public static void Write(ref WireWriter writer, TopicConfig config)
    {
        var hasSegments = config.IsRestoring || config.RemoteStorage || config.SegmentBytes != TopicConfig.Unlimited;
        var hasDeduplication = hasSegments || config.WasAcked || config.DeduplicationMs != TopicConfig.DeduplicationMsDefault;
        var hasDepth = hasDeduplication || config.Depth.IsSet;
        var hasRecordBytes = hasDepth || config.MaxRecordBytes != TopicConfig.Unlimited;
        writer.WriteArrayHeader(config.IsRestoring ? FieldCountWithRestoring
            : config.RemoteStorage ? FieldCountWithTiering
            : hasSegments ? FieldCountWithSegments
            : config.WasAcked ? FieldCountWithWasAcked : FieldCountOf(hasRecordBytes, hasDepth, hasDeduplication));
        writer.Write((int)config.Cleanup);
        writer.Write(config.RetentionBytes);
        writer.Write(config.RetentionMs);
        writer.Write((int)config.Durability);
        writer.Write(config.TombstoneGraceMs);
        if (hasRecordBytes)
        {
            writer.Write(config.MaxRecordBytes);
        }

        if (hasDepth)
        {
            DepthLimitsCodec.Write(ref writer, config.Depth);
        }

        if (hasDeduplication)
        {
            writer.Write(config.DeduplicationMs);
        }

        if (config.WasAcked || hasSegments)
        {
            writer.Write(config.WasAcked);
        }

        if (hasSegments)
        {
            writer.Write(config.SegmentBytes);
        }

        if (config.RemoteStorage || config.IsRestoring)
        {
            writer.Write(config.RemoteStorage);
            writer.Write(config.LocalRetentionBytes);
            writer.Write(config.LocalRetentionMs);
        }

        if (config.IsRestoring)
        {
            writer.Write(config.IsRestoring);
        }
    }

    public static TopicConfig Read(ref WireReader reader)
    {
        var count = reader.ReadArrayHeader();
        if (reader.Ok && count < FieldCount)
        {
            reader.Fail($"{FieldCount} settings of a topic", $"{count}");
        }

        var config = new TopicConfig
        {
            Cleanup = (CleanupPolicy)reader.ReadInt32(),
            RetentionBytes = reader.ReadInt64(),
            RetentionMs = reader.ReadInt64(),
            Durability = (Durability)reader.ReadInt32(),
            TombstoneGraceMs = reader.ReadInt64(),
        };
        if (count >= FieldCountWithRecordBytes)
        {
            config = config with { MaxRecordBytes = reader.ReadInt64() };
        }

        if (count >= FieldCountWithDepth)
        {
            config = config with { Depth = DepthLimitsCodec.Read(ref reader) };
        }

        if (count >= FieldCountWithDeduplication)
        {
            config = config with { DeduplicationMs = reader.ReadInt64() };
        }

        if (count >= FieldCountWithWasAcked)
        {
            config = config with { WasAcked = reader.ReadBoolean() };
        }

        config = count >= FieldCountWithSegments ? config with { SegmentBytes = reader.ReadInt64() } : config;
        if (count >= FieldCountWithTiering)
        {
            config = config with { RemoteStorage = reader.ReadBoolean(), LocalRetentionBytes = reader.ReadInt64(), LocalRetentionMs = reader.ReadInt64() };
        }

        config = count >= FieldCountWithRestoring ? config with { IsRestoring = reader.ReadBoolean() } : config;
        SkipFrom(count >= FieldCountWithTiering ? FieldCountWithRestoring : FieldCountWithSegments, count, ref reader);
        return config;
    }

    public static void Write(ref WireWriter writer, TopicConfigChange change)
    {
        var hasDeduplication = change.HasTiering || (change.DeduplicationMs ?? change.SegmentBytes) is not null;
        var hasDepth = hasDeduplication || change.Depth is not null;
        var hasRecordBytes = hasDepth || change.MaxRecordBytes is not null;
        writer.WriteArrayHeader(change.HasTiering ? ChangeFieldCountWithTiering
            : change.SegmentBytes is not null ? ChangeFieldCountWithSegments : FieldCountOf(hasRecordBytes, hasDepth, hasDeduplication));
        OptionalField.Write(ref writer, (long?)change.Cleanup);
        OptionalField.Write(ref writer, change.RetentionBytes);
        OptionalField.Write(ref writer, change.RetentionMs);
        OptionalField.Write(ref writer, (long?)change.Durability);
        OptionalField.Write(ref writer, change.TombstoneGraceMs);
        if (hasRecordBytes)
        {
            OptionalField.Write(ref writer, change.MaxRecordBytes);
        }

        if (change.Depth is { } depth)
        {
            DepthLimitsCodec.Write(ref writer, depth);
        }
        else if (hasDepth)
        {
            writer.WriteNil();
        }

        if (hasDeduplication)
        {
            OptionalField.Write(ref writer, change.DeduplicationMs);
        }

        if (change.HasTiering)
        {
            OptionalField.Write(ref writer, change.SegmentBytes);
            OptionalField.Write(ref writer, change.RemoteStorage);
            OptionalField.Write(ref writer, change.LocalRetentionBytes);
            OptionalField.Write(ref writer, change.LocalRetentionMs);
        }
        else if (change.SegmentBytes is { } segmentBytes)
        {
            writer.Write(segmentBytes);
        }
    }

    public static TopicConfigChange ReadChange(ref WireReader reader)
    {
        var count = reader.ReadArrayHeader();
        if (reader.Ok && count < FieldCount)
        {
            reader.Fail($"{FieldCount} changes of a topic's settings", $"{count}");
        }

        var change = new TopicConfigChange
        {
            Cleanup = (CleanupPolicy?)OptionalField.ReadInt32(ref reader),
            RetentionBytes = OptionalField.ReadInt64(ref reader),
            RetentionMs = OptionalField.ReadInt64(ref reader),
            Durability = (Durability?)OptionalField.ReadInt32(ref reader),
            TombstoneGraceMs = OptionalField.ReadInt64(ref reader),
        };
        if (count >= FieldCountWithRecordBytes)
        {
            change = change with { MaxRecordBytes = OptionalField.ReadInt64(ref reader) };
        }

        if (count >= FieldCountWithDepth)
        {
            change = change with { Depth = reader.TryReadNil() ? null : DepthLimitsCodec.ReadChange(ref reader) };
        }

        if (count >= FieldCountWithDeduplication)
        {
            change = change with { DeduplicationMs = OptionalField.ReadInt64(ref reader) };
        }

        change = count >= ChangeFieldCountWithSegments ? change with { SegmentBytes = OptionalField.ReadInt64(ref reader) } : change;
        if (count >= ChangeFieldCountWithTiering)
        {
            change = change with
            {
                RemoteStorage = OptionalField.ReadBoolean(ref reader),
                LocalRetentionBytes = OptionalField.ReadInt64(ref reader),
                LocalRetentionMs = OptionalField.ReadInt64(ref reader),
            };
        }

        SkipFrom(count >= ChangeFieldCountWithTiering ? ChangeFieldCountWithTiering : ChangeFieldCountWithSegments, count, ref reader);
        return change;
    }

    private static int FieldCountOf(bool hasRecordBytes, bool hasDepth, bool hasDeduplication) =>
        hasDeduplication ? FieldCountWithDeduplication
        : hasDepth ? FieldCountWithDepth
        : hasRecordBytes ? FieldCountWithRecordBytes
        : FieldCount;

    private static void SkipFrom(int field, int count, ref WireReader reader)
    {
        for (; field < count && reader.Ok; field++)
        {
            reader.Skip();
        }
    }
}
