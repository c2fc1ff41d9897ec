using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>
/// Tenants in messages, metadata commands and snapshots. Values are validated by the broker, not here.
/// <code>
/// change       [action, name, prefix, [principal ...], storedBytes, partitions, definitions]     nil keeps a value
/// tenant       [name, prefix, [principal ...], storedBytes, partitions, definitions]
/// description  [tenant, storedBytes or nil, partitions, definitions]
/// </code>
/// </summary>
internal static class TenantFields
{
    public static void Write(ref WireWriter writer, TenantChange change)
    {
        writer.WriteArrayHeader(7);
        writer.Write((byte)change.Action);
        writer.Write(change.Name);
        writer.Write(change.Prefix);
        if (change.Settings.Administrators is { } administrators)
        {
            WireList.WriteStrings(ref writer, administrators);
        }
        else
        {
            writer.WriteNil();
        }

        WriteOptional(ref writer, change.Settings.StoredBytes);
        WriteOptional(ref writer, change.Settings.Partitions);
        WriteOptional(ref writer, change.Settings.Definitions);
    }

    public static TenantChange ReadChange(ref WireReader reader) =>
        SecurityFields.ReadRow(ref reader, 7, static (ref row) =>
            new TenantChange((TenantAction)row.ReadByte(), row.ReadString())
            {
                Prefix = row.ReadString(),
                Settings = new()
                {
                    Administrators = row.TryReadNil() ? null : WireList.ReadStrings(ref row),
                    StoredBytes = ReadOptional(ref row),
                    Partitions = ReadOptional(ref row),
                    Definitions = ReadOptional(ref row),
                },
            });

    public static void Write(ref WireWriter writer, Tenant tenant)
    {
        writer.WriteArrayHeader(6);
        writer.Write(tenant.Name);
        writer.Write(tenant.Prefix);
        WireList.WriteStrings(ref writer, tenant.Administrators);
        writer.Write(tenant.Limits.StoredBytes);
        writer.Write(tenant.Limits.Partitions);
        writer.Write(tenant.Limits.Definitions);
    }

    public static Tenant ReadTenant(ref WireReader reader) => SecurityFields.ReadRow(ref reader, 6, static (ref row) =>
        new Tenant(row.ReadString(), row.ReadString())
        {
            Administrators = WireList.ReadStrings(ref row),
            Limits = new(row.ReadInt64(), row.ReadInt64(), row.ReadInt64()),
        });

    public static void Write(ref WireWriter writer, IReadOnlyList<TenantDescription> descriptions)
    {
        writer.WriteArrayHeader(descriptions.Count);
        foreach (var (tenant, usage) in descriptions)
        {
            writer.WriteArrayHeader(4);
            Write(ref writer, tenant);
            WriteOptional(ref writer, usage.StoredBytes);
            writer.Write(usage.Partitions);
            writer.Write(usage.Definitions);
        }
    }

    public static IReadOnlyList<TenantDescription> ReadDescriptions(ref WireReader reader) =>
        SecurityFields.ReadRows(ref reader, 4, static (ref row) =>
            new TenantDescription(ReadTenant(ref row), new(ReadOptional(ref row), row.ReadInt64(), row.ReadInt64())));

    private static void WriteOptional(ref WireWriter writer, long? number)
    {
        if (number is { } value)
        {
            writer.Write(value);
        }
        else
        {
            writer.WriteNil();
        }
    }

    private static long? ReadOptional(ref WireReader reader) => reader.TryReadNil() ? null : reader.ReadInt64();
}
