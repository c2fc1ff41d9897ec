using System.Security.Cryptography;
using System.Text;

namespace ClusterLog.Protocol;

/// <summary>
/// Maps a queue's name to the name of its topic and subscription. Different queues get different names.
/// </summary>
internal static class QueueNames
{
    public const string DefaultVirtualHost = "/";

    /// <summary>Ends the virtual host in a stored name.</summary>
    public const string HostSeparator = Marker + ".";

    /// <summary>Follows the name of an AMQP stream in the name of a consumer's subscription.</summary>
    public const string ReaderMarker = Marker + "reader-";

    private const string Marker = "._";
    private const int HashBytes = 10;

    /// <summary>
    /// A legal name stays as it is. Any other becomes <c>readable._hash</c>. Outside the default virtual host it gets
    /// the prefix <c>host._.</c>, so one prefix ACL covers a virtual host.
    /// </summary>
    public static string Of(string name, string virtualHost = DefaultVirtualHost) =>
        virtualHost == DefaultVirtualHost ? Escape(name, 220) : PrefixOf(virtualHost) + Escape(name, 160);

    /// <summary>What the stored names of a virtual host start with.</summary>
    public static string PrefixOf(string virtualHost) =>
        virtualHost == DefaultVirtualHost ? string.Empty : Escape(virtualHost, 56) + HostSeparator;

    /// <summary>Whether the text has the form of <see cref="PrefixOf"/>.</summary>
    public static bool IsPrefix(string text) => text.Split(HostSeparator, 2) is [_, ""];

    /// <summary>Whether a subscription belongs to a consumer of the AMQP stream with this topic.</summary>
    public static bool IsReader(string subscription, string topic) =>
        subscription.StartsWith(topic + ReaderMarker, StringComparison.Ordinal);

    /// <summary>False if the text has no stored name that differs from its given name.</summary>
    public static bool MayBeIn(string text) => text.Contains(Marker, StringComparison.Ordinal);

    /// <summary>Reads <c>host._.name</c>. Null for any other name, and if a part has a hash.</summary>
    public static QueueName? Parse(string stored) =>
        stored.Split(HostSeparator, 2) is [var host, var name] && Of(name, host) == stored ? new(name, host) : null;

    /// <summary>How a stored name with a hash spells the start of its given name.</summary>
    public static string Readable(string start) =>
        string.Concat(start.Select(static c => char.IsAsciiLetterOrDigit(c) || c == '.' ? c : '-'));

    private static string Escape(string name, int lengthMax)
    {
        if (TopicName.IsValid(name) && name.Length <= lengthMax && name is not ['_', '_', ..]
            && !name.Contains(Marker, StringComparison.Ordinal))
        {
            return name;
        }

        var readable = Readable(name[..Math.Min(name.Length, lengthMax - Marker.Length - (2 * HashBytes))]);
        var hash = Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(name)), 0, HashBytes);
        return readable + Marker + hash.ToLowerInvariant();
    }
}
