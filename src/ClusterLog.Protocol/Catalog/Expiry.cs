using System.Globalization;
using System.Text;

namespace ClusterLog.Protocol.Catalog;

/// <summary>The value of an <see cref="ExpiryEntry"/>: two decimal numbers.</summary>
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
            && long.TryParse(text[..space], NumberStyles.None, CultureInfo.InvariantCulture, out var at)
            && long.TryParse(text[(space + 1)..], NumberStyles.None, CultureInfo.InvariantCulture, out var slack)
            && slack <= SlackMsMax
            ? new(at, slack)
            : null;
    }

    public bool Covers(long atMs) => atMs >= AtMs && atMs - AtMs <= SlackMs;

    public CatalogEntry ToEntry(string topic) =>
        new(ExpiryEntry.KeyOf(topic), Encoding.ASCII.GetBytes($"{AtMs} {SlackMs}")) { OwnerTopic = topic };
}
