using System.Security.Cryptography;
using System.Text;

namespace ClusterLog.Protocol;

/// <summary>Maps a queue's name to the name of its topic and subscription. Different queues get different names.</summary>
internal static class QueueNames
{
    public const string DefaultVirtualHost = "/";

    private const string Marker = "._";
    private const int HashBytes = 10;

    /// <summary>
    /// A legal name stays as it is. Any other becomes <c>readable._hash</c>. Outside the default virtual host it gets the prefix
    /// <c>host._.</c>, so one prefix ACL covers a virtual host.
    /// </summary>
    public static string Of(string name, string virtualHost = DefaultVirtualHost) =>
        virtualHost == DefaultVirtualHost ? Escape(name, 220) : $"{Escape(virtualHost, 56)}{Marker}.{Escape(name, 160)}";

    private static string Escape(string name, int lengthMax)
    {
        if (TopicName.IsValid(name) && name.Length <= lengthMax && name is not ['_', '_', ..] && !name.Contains(Marker, StringComparison.Ordinal))
        {
            return name;
        }

        var readable = name.Take(lengthMax - Marker.Length - (2 * HashBytes)).Select(static c => char.IsAsciiLetterOrDigit(c) || c == '.' ? c : '-');
        var hash = Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(name)), 0, HashBytes);
        return string.Concat(readable) + Marker + hash.ToLowerInvariant();
    }
}
