using System.Globalization;

namespace ClusterLog.Protocol.Text;

/// <summary>Parses HOST:PORT, with or without a URL scheme that means plain TCP.</summary>
internal static class AddressParser
{
    // Schemes that promise encryption or another protocol are rejected rather than ignored.
    private static readonly string[] TcpSchemes = ["tcp://", "plaintext://", "clusterlog://"];

    /// <summary>Splits an address. An IPv6 host keeps its brackets, and the port may be 0.</summary>
    public static bool TryParse(string text, out string host, out ushort port)
    {
        var address = TcpSchemes.Aggregate(text, WithoutScheme);
        var colon = address.LastIndexOf(':');
        host = address[..Math.Max(colon, 0)];
        return ushort.TryParse(address.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out port)
            && host.Length > 0
            && !host.Contains('/', StringComparison.Ordinal);
    }

    /// <summary>Trims the text. If it starts with the scheme, such as "tcp://", removes that and any trailing slash.</summary>
    public static string WithoutScheme(string text, string scheme)
    {
        text = text.Trim();
        return text.StartsWith(scheme, StringComparison.OrdinalIgnoreCase) ? text[scheme.Length..].TrimEnd('/') : text;
    }
}
