using System.Text;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Redis.Wire;

namespace ClusterLog.Redis.Keys;

/// <summary>A stream's time to live, kept in the catalog as two decimal numbers.</summary>
/// <param name="AtMs">The Unix time at which it expires.</param>
/// <param name="SlackMs">
/// How much later it is deleted. An EXPIRE that moves the time by less needs no commit, which matters to applications
/// that send one after every XADD.
/// </param>
internal readonly record struct Expiry(long AtMs, long SlackMs)
{
    private const long SlackMsMax = 1000;

    /// <summary>With a slack of 1 % of the time to live.</summary>
    public static Expiry At(long atMs, long nowMs) => new(atMs, Math.Min(SlackMsMax, (atMs - nowMs) / 100));

    /// <summary>Null for a missing or malformed entry.</summary>
    public static Expiry? Of(CatalogEntry? entry)
    {
        var text = entry is not null && ExpiryEntry.Is(entry) ? entry.Value.Span : default;
        var space = text.IndexOf((byte)' ');
        return space > 0
            && Arguments.TryParse(text[..space], out var at) && at >= 0
            && Arguments.TryParse(text[(space + 1)..], out var slack) && slack is >= 0 and <= SlackMsMax
            ? new(at, slack)
            : null;
    }

    public bool Covers(long atMs) => atMs >= AtMs && atMs - AtMs <= SlackMs;

    public CatalogEntry ToEntry(string topic) =>
        new(ExpiryEntry.KeyOf(topic), Encoding.ASCII.GetBytes($"{AtMs} {SlackMs}")) { OwnerTopic = topic };
}
