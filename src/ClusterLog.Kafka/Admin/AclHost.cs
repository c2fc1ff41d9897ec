using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;

namespace ClusterLog.Kafka.Admin;

/// <summary>Converts between the spellings of an ACL's IPv6 host. Any other text stays as it is.</summary>
internal static class AclHost
{
    private const int Groups = 8;

    /// <summary>The form that the broker stores, such as <c>::1</c>.</summary>
    public static string ToStored(string host) => Parse(host)?.ToString() ?? host;

    /// <summary>Java's form, such as <c>0:0:0:0:0:0:0:1</c>. No other matches on Kafka, which compares text.</summary>
    public static string ToJava(string host)
    {
        if (Parse(host) is not { AddressFamily: AddressFamily.InterNetworkV6 } address)
        {
            return ToStored(host);
        }

        var bytes = address.GetAddressBytes();
        var groups = Enumerable.Range(0, Groups)
            .Select(i => $"{BinaryPrimitives.ReadUInt16BigEndian(bytes.AsSpan(2 * i)):x}");
        return string.Join(':', groups) + (address.ScopeId == 0 ? "" : $"%{address.ScopeId}");
    }

    // The parser drops a port, and looks up an interface's name on this machine. Either would change the rule.
    private static IPAddress? Parse(string host) =>
        host.Contains(':')
        && !host.Contains('[')
        && host.SkipWhile(static c => c != '%').Skip(1).All(char.IsAsciiDigit)
        && IPAddress.TryParse(host, out var address)
            ? address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address
            : null;
}
