using System.Globalization;
using System.Text;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Protocol.Catalog;

/// <summary>A client's presence at a queue, kept alive by heartbeats. Stored as a catalog entry with the value <c>role timeoutMs</c>.</summary>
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

    public CatalogKey Key => new(Kind, AclResourceType.Subscription, Queue, Id.ToString(CultureInfo.InvariantCulture));

    public static Attachment Of(CatalogEntry entry) => new(
        entry.Key.Resource,
        long.Parse(entry.Key.Name, CultureInfo.InvariantCulture),
        (AttachmentRole)(entry.Value.Span[0] - '0'),
        int.Parse(entry.Value.Span[2..], CultureInfo.InvariantCulture));

    public CatalogEntry ToEntry() =>
        new(Key, Encoding.UTF8.GetBytes(FormattableString.Invariant($"{(int)Role} {TimeoutMs}"))) { OwnerSubscription = Queue };
}
