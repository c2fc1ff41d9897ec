using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>
/// Encodes and decodes metadata commands. The generator writes the codec from the <see cref="CommandAttribute"/> of
/// each command; this part holds the kinds that have no record of their own.
/// <code>
/// 60   [60, topic, topicId, command]              Guard; the command is no envelope and no catalog command
/// 123  [123, changeId, change, administrator]     kind 70 with a TenantAdministrator
/// 125  [125, command]                             IgnoresTenantLimits; only as the outermost command
/// 156  [156, max, command]                        ReplicasPerBrokerMax; outermost, or inside kind 125
/// </code>
/// </summary>
[CommandFamily(typeof(MetadataCommand), "a metadata command")]
internal static partial class MetadataCommandCodec
{
    private const int Guarded = 60;
    private const int AlterTenantSecurity = 123;
    private const int IgnoreTenantLimits = 125;
    private const int LimitReplicas = 156;

    private static bool TryWrite(ref WireWriter writer, MetadataCommand command)
    {
        switch (command)
        {
            case { IgnoresTenantLimits: true }:
                WriteHeader(ref writer, IgnoreTenantLimits, 1);
                Write(ref writer, command with { IgnoresTenantLimits = false });
                return true;
            case { ReplicasPerBrokerMax: > 0 }:
                WriteHeader(ref writer, LimitReplicas, 2);
                writer.Write(command.ReplicasPerBrokerMax);
                Write(ref writer, command with { ReplicasPerBrokerMax = 0 });
                return true;
            case { Guard: { } guard }:
                WriteHeader(ref writer, Guarded, 3);
                writer.Write(guard.Topic);
                WireId.Write(ref writer, guard.Id);
                Write(ref writer, command with { Guard = null });
                return true;
            case AlterSecurityCommand { TenantAdministrator: { } administrator } alter:
                WriteHeader(ref writer, AlterTenantSecurity, 3);
                alter.WriteFields(ref writer);
                writer.Write(administrator);
                return true;
            default:
                return false;
        }
    }

    [Command(Guarded)]
    private static MetadataCommand? ReadGuarded(ref WireReader reader, int count)
    {
        WireArray.Require(ref reader, count, 3);
        var guard = TopicGuard.Of(reader.ReadString(), WireId.Read(ref reader));
        var command = ReadInner(ref reader, Guarded);
        if (command is CatalogCommand)
        {
            reader.Fail("a command about a topic", "a catalog command");
        }

        WireArray.SkipFields(ref reader, count - 3);
        return command is null ? null : command with { Guard = guard };
    }

    [Command(AlterTenantSecurity)]
    private static AlterSecurityCommand? ReadTenantSecurity(ref WireReader reader, int count)
    {
        WireArray.Require(ref reader, count, 3);
        var command = AlterSecurityCommand.ReadFields(ref reader, 2);
        var administrator = reader.ReadString();
        WireArray.SkipFields(ref reader, count - 3);
        return reader.Ok ? command with { TenantAdministrator = administrator } : null;
    }

    [Command(IgnoreTenantLimits)]
    private static MetadataCommand? ReadIgnoringTenantLimits(ref WireReader reader, int count)
    {
        WireArray.Require(ref reader, count, 1);
        var command = ReadInner(ref reader, IgnoreTenantLimits);
        WireArray.SkipFields(ref reader, count - 1);
        return command is null ? null : command with { IgnoresTenantLimits = true };
    }

    [Command(LimitReplicas)]
    private static MetadataCommand? ReadLimitingReplicas(ref WireReader reader, int count)
    {
        WireArray.Require(ref reader, count, 2);
        var max = reader.ReadInt32();
        if (max < 1)
        {
            reader.Fail("a replica limit of at least 1", $"{max}");
        }

        var command = ReadInner(ref reader, LimitReplicas);
        WireArray.SkipFields(ref reader, count - 2);
        return command is null ? null : command with { ReplicasPerBrokerMax = max };
    }

    /// <summary>Reads the command in an envelope. Checking its kind first bounds the recursion.</summary>
    private static MetadataCommand? ReadInner(ref WireReader reader, int envelope)
    {
        var (count, kind) = (reader.ReadArrayHeader(), reader.ReadInt32());
        if (kind == envelope || kind == IgnoreTenantLimits || (kind == LimitReplicas && envelope == Guarded))
        {
            reader.Fail($"a command that kind {envelope} can contain", $"kind {kind}");
        }

        return Read(ref reader, kind, count);
    }
}
