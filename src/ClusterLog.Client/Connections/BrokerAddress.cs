using System.Globalization;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Client.Connections;

/// <summary>Where a broker listens for clients.</summary>
internal readonly record struct BrokerAddress(string Host, int Port)
{
    /// <summary>Reads <c>[tcp://]host:port</c>; a host that is an IPv6 address stands in brackets.</summary>
    public static BrokerAddress Parse(string text)
    {
        if (!AddressParser.TryParse(text, out var host, out var port) || port == 0)
        {
            throw new ArgumentException(
                $"'{PrintableText.Shorten(text)}' is not a valid broker address: expected host:port, "
                + "such as 127.0.0.1:9400.");
        }

        return new(host.Trim('[', ']'), port);
    }

    /// <inheritdoc/>
    public override string ToString() => Host.Contains(':', StringComparison.Ordinal)
        ? string.Create(CultureInfo.InvariantCulture, $"[{Host}]:{Port}")
        : string.Create(CultureInfo.InvariantCulture, $"{Host}:{Port}");
}
