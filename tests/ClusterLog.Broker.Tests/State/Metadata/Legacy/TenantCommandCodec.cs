using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;

using ClusterLog.Broker.State.Metadata;

namespace ClusterLog.Broker.Tests.State.Metadata.Legacy;

internal static class OldTenantCommandCodec
{
    public const int IgnoreTenantLimits = 125;

    private const int AlterTenantSecurity = 123;
    private const int AlterTenant = 124;

    public static bool Has(int kind) => kind is >= AlterTenantSecurity and <= IgnoreTenantLimits;

    public static int FieldCount(int kind) => kind switch
    {
        AlterTenantSecurity => 4,
        AlterTenant => 3,
        _ => 2,
    };

    public static bool TryWrite(ref WireWriter writer, MetadataCommand command)
    {
        switch (command)
        {
            case { IgnoresTenantLimits: true }:
                WriteHeader(ref writer, IgnoreTenantLimits);
                OldMetadataCommandCodec.Write(ref writer, command with { IgnoresTenantLimits = false });
                return true;
            case AlterTenantCommand alter:
                WriteHeader(ref writer, AlterTenant);
                writer.Write(alter.ChangeId);
                TenantFields.Write(ref writer, alter.Change);
                return true;
            case AlterSecurityCommand { TenantAdministrator: { } administrator } alter:
                WriteHeader(ref writer, AlterTenantSecurity);
                writer.Write(alter.ChangeId);
                SecurityFields.Write(ref writer, alter.Change);
                writer.Write(administrator);
                return true;
            default:
                return false;
        }
    }

    public static MetadataCommand? Read(ref WireReader reader, int kind) => kind switch
    {
        AlterTenantSecurity => new AlterSecurityCommand(reader.ReadInt64(), SecurityFields.ReadChange(ref reader))
        {
            TenantAdministrator = reader.ReadString(),
        },
        AlterTenant => new AlterTenantCommand(reader.ReadInt64(), TenantFields.ReadChange(ref reader)),
        _ => OldMetadataCommandCodec.Read(ref reader, isExempt: true) is { } command
            ? command with { IgnoresTenantLimits = true }
            : null,
    };

    private static void WriteHeader(ref WireWriter writer, int kind)
    {
        writer.WriteArrayHeader(FieldCount(kind));
        writer.Write(kind);
    }
}
