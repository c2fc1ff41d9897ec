using System.Buffers;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>
/// Security records in messages, metadata commands and snapshots. Values are validated by the broker, not here.
/// <code>
/// change    [action, user, [role ...], [verifier ...], [acl ...], quota, keyId?, keySecret?]
/// verifier  [mechanism, iterations, salt, storedKey, serverKey]
/// acl       [principal, resourceType, resourceName, operation, isPrefix, isDeny, host]
/// quota     [produceBytes, fetchBytes, requests, connections]     nil for a limit that is not set
/// users     [[name, [role ...], hasPassword] ...]
/// quotas    [[user, quota] ...]
/// keys      [[id, user, secret] ...]                              the secret is empty in messages
/// </code>
/// </summary>
internal static class SecurityFields
{
    public static void Write(ref WireWriter writer, SecurityChange change)
    {
        writer.WriteArrayHeader(change.KeyId.Length > 0 ? 8 : 6);
        writer.Write((byte)change.Action);
        writer.Write(change.User);
        WireList.WriteStrings(ref writer, change.Roles);
        Write(ref writer, change.Verifiers);
        Write(ref writer, change.Acls);
        Write(ref writer, change.Quota);
        if (change.KeyId.Length > 0)
        {
            writer.Write(change.KeyId);
            writer.Write(change.KeySecret);
        }
    }

    public static SecurityChange ReadChange(ref WireReader reader)
    {
        var extra = WireArray.ReadHeader(ref reader, 6);
        var hasKey = extra >= 2;
        var change = new SecurityChange((SecurityAction)reader.ReadByte(), reader.ReadString())
        {
            Roles = WireList.ReadStrings(ref reader),
            Verifiers = ReadVerifiers(ref reader),
            Acls = ReadAcls(ref reader),
            Quota = ReadQuota(ref reader),
            KeyId = hasKey ? reader.ReadString() : "",
            KeySecret = hasKey ? reader.ReadString() : "",
        };
        WireArray.SkipFields(ref reader, hasKey ? extra - 2 : extra);
        return change;
    }

    public static void Write(ref WireWriter writer, IReadOnlyCollection<ScramVerifier> verifiers)
    {
        writer.WriteArrayHeader(verifiers.Count);
        foreach (var verifier in verifiers)
        {
            writer.WriteArrayHeader(5);
            writer.Write((byte)verifier.Mechanism);
            writer.Write(verifier.Iterations);
            writer.WriteBinary(verifier.Salt.Span);
            writer.WriteBinary(verifier.StoredKey.Span);
            writer.WriteBinary(verifier.ServerKey.Span);
        }
    }

    public static IReadOnlyList<ScramVerifier> ReadVerifiers(ref WireReader reader) => ReadRows<ScramVerifier>(ref reader, 5, static (ref row) =>
        new((ScramMechanism)row.ReadByte(), row.ReadInt32(), row.ReadBinary().ToArray(), row.ReadBinary().ToArray(), row.ReadBinary().ToArray()));

    public static void Write(ref WireWriter writer, IReadOnlyCollection<AclEntry> acls)
    {
        writer.WriteArrayHeader(acls.Count);
        foreach (var acl in acls)
        {
            writer.WriteArrayHeader(7);
            writer.Write(acl.Principal);
            writer.Write((byte)acl.ResourceType);
            writer.Write(acl.ResourceName);
            writer.Write((byte)acl.Operation);
            writer.Write(acl.IsPrefix);
            writer.Write(acl.IsDeny);
            writer.Write(acl.Host);
        }
    }

    public static IReadOnlyList<AclEntry> ReadAcls(ref WireReader reader) => ReadRows<AclEntry>(ref reader, 7, static (ref row) =>
        new(row.ReadString(), (AclResourceType)row.ReadByte(), row.ReadString(), (AclOperation)row.ReadByte())
        {
            IsPrefix = row.ReadBoolean(),
            IsDeny = row.ReadBoolean(),
            Host = row.ReadString(),
        });

    public static void Write(ref WireWriter writer, IReadOnlyCollection<UserDescription> users)
    {
        writer.WriteArrayHeader(users.Count);
        foreach (var user in users)
        {
            writer.WriteArrayHeader(3);
            writer.Write(user.Name);
            WireList.WriteStrings(ref writer, user.Roles);
            writer.Write(user.HasPassword);
        }
    }

    public static IReadOnlyList<UserDescription> ReadUsers(ref WireReader reader) => ReadRows<UserDescription>(ref reader, 3, static (ref row) =>
        new(row.ReadString(), WireList.ReadStrings(ref row), row.ReadBoolean()));

    public static void Write(ref WireWriter writer, IReadOnlyCollection<KeyValuePair<string, Quota>> quotas)
    {
        writer.WriteArrayHeader(quotas.Count);
        foreach (var (user, quota) in quotas)
        {
            writer.WriteArrayHeader(2);
            writer.Write(user);
            Write(ref writer, quota);
        }
    }

    public static IReadOnlyList<KeyValuePair<string, Quota>> ReadQuotas(ref WireReader reader) => ReadRows(ref reader, 2, static (ref row) =>
        KeyValuePair.Create(row.ReadString(), ReadQuota(ref row)));

    public static void Write(ref WireWriter writer, IReadOnlyCollection<AccessKey> keys)
    {
        writer.WriteArrayHeader(keys.Count);
        foreach (var key in keys)
        {
            writer.WriteArrayHeader(3);
            writer.Write(key.Id);
            writer.Write(key.User);
            writer.Write(key.Secret ?? "");
        }
    }

    public static IReadOnlyList<AccessKey> ReadAccessKeys(ref WireReader reader) => ReadRows<AccessKey>(ref reader, 3, static (ref row) =>
        new(row.ReadString(), row.ReadString(), row.ReadString() is { Length: > 0 } secret ? secret : null));

    /// <summary>Reads an array of at least so many fields, and skips the rest.</summary>
    public static T ReadRow<T>(ref WireReader reader, int fields, WireList.ReadEntry<T> read)
    {
        var extra = WireArray.ReadHeader(ref reader, fields);
        var row = read(ref reader);
        WireArray.SkipFields(ref reader, extra);
        return row;
    }

    public static IReadOnlyList<T> ReadRows<T>(ref WireReader reader, int fields, WireList.ReadEntry<T> read) =>
        WireList.Read(ref reader, (ref row) => ReadRow(ref row, fields, read));

    private static void Write(ref WireWriter writer, Quota quota)
    {
        writer.WriteArrayHeader(4);
        foreach (var limit in quota.Limits())
        {
            if (limit is { } value)
            {
                writer.Write(value);
            }
            else
            {
                writer.WriteNil();
            }
        }
    }

    private static Quota ReadQuota(ref WireReader reader) => ReadRow(ref reader, 4, static (ref row) =>
        new Quota(ReadLimit(ref row), ReadLimit(ref row), ReadLimit(ref row), ReadLimit(ref row)));

    private static long? ReadLimit(ref WireReader reader) => reader.TryReadNil() ? null : reader.ReadInt64();
}
