using System.Collections.Immutable;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Tiering;

/// <summary>
/// Which objects a partition's data key encrypts, who could read that key, and the keys that it replaced.
/// Invariant: a listed object is under the current key exactly if its id is after <see cref="Since"/>.
/// </summary>
/// <param name="Since">The last upload id that can have an earlier key, or none.</param>
/// <param name="MasterKeys">
/// The ids of the master keys under which brokers may have stored the data key, ascending.
/// </param>
/// <param name="Retired">The earlier keys that listed objects still need, oldest first.</param>
[WireRecord]
internal sealed partial record DataKeyHistory(
    [WireField(Inline = true)] UploadId Since, ImmutableArray<long> MasterKeys, ImmutableArray<RetiredKey> Retired)
{
    /// <summary>In <see cref="MasterKeys"/>, a broker without encryption at rest.</summary>
    public const long NoMasterKey = -1;

    /// <summary>Whether every broker has stored the data key encrypted.</summary>
    public bool IsProtected => !MasterKeys.Contains(NoMasterKey);

    public DataKeyHistory WithMasterKeys(IEnumerable<long> ids) => this with
    {
        MasterKeys = [.. MasterKeys.Union(ids).Order()],
    };

    /// <summary>The key of an object; null if that is the current one.</summary>
    public RetiredKey? RetiredKeyOf(UploadId id) =>
        id.IsAfter(Since) ? null : Retired.FirstOrDefault(key => !id.IsAfter(key.Until));

    /// <summary>Forgets the retired keys that none of the segments needs.</summary>
    public DataKeyHistory For(ImmutableArray<RemoteSegment> segments)
    {
        if (Retired.IsEmpty)
        {
            return this;
        }

        var used = segments.Select(segment => RetiredKeyOf(segment.Id)).ToHashSet();
        return this with { Retired = Retired.RemoveAll(key => !used.Contains(key)) };
    }
}

/// <param name="Until">The last upload id that can have this key.</param>
/// <param name="Key">Empty for objects in plaintext.</param>
[WireRecord]
internal sealed partial record RetiredKey(
    [WireField(Inline = true)] UploadId Until, [WireCodec(typeof(DataKeyField))] byte[] Key);
