using System.Globalization;
using System.Text;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Protocol.Catalog;

/// <summary>
/// A client's presence at a queue, kept alive by heartbeats. Stored as a catalog entry with the value
/// <c>role timeoutMs</c>. From feature level 24, <c>session priority</c> follow unless both are 0.
/// </summary>
/// <param name="Queue">The subscription's name.</param>
/// <param name="Id">Random and positive.</param>
/// <param name="Role">What it means for the queue.</param>
/// <param name="TimeoutMs">It ends after this long without a heartbeat.</param>
internal sealed record Attachment(string Queue, long Id, AttachmentRole Role, int TimeoutMs)
{
    /// <summary>Only brokers write entries of this kind.</summary>
    public const string Kind = "clusterlog.attachment";

    public const int TimeoutMsMin = 1_000;
    public const int TimeoutMsMax = 3_600_000;

    /// <summary>The broker session that it ends with; 0 for none.</summary>
    public long Session { get; init; }

    /// <summary>A consumer's priority, for choosing a single active consumer.</summary>
    public int Priority { get; init; }

    public CatalogKey Key => new(Kind, AclResourceType.Subscription, Queue, Id.ToString(CultureInfo.InvariantCulture));

    public static Attachment Of(CatalogEntry entry)
    {
        var rest = entry.Value.Span;
        var id = long.Parse(entry.Key.Name, CultureInfo.InvariantCulture);
        return new(entry.Key.Resource, id, (AttachmentRole)ReadNumber(ref rest), (int)ReadNumber(ref rest))
        {
            Session = ReadNumber(ref rest),
            Priority = (int)ReadNumber(ref rest),
        };
    }

    public CatalogEntry ToEntry()
    {
        var value = Session == 0 && Priority == 0
            ? FormattableString.Invariant($"{(int)Role} {TimeoutMs}")
            : FormattableString.Invariant($"{(int)Role} {TimeoutMs} {Session} {Priority}");
        return new(Key, Encoding.UTF8.GetBytes(value)) { OwnerSubscription = Queue };
    }

    /// <returns>0 at the end.</returns>
    private static long ReadNumber(ref ReadOnlySpan<byte> rest)
    {
        var end = rest.IndexOf((byte)' ');
        var number = end < 0 ? rest : rest[..end];
        rest = end < 0 ? [] : rest[(end + 1)..];
        return number.IsEmpty ? 0 : long.Parse(number, CultureInfo.InvariantCulture);
    }
}
