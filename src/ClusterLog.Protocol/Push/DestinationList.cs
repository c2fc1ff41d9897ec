using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace ClusterLog.Protocol.Push;

/// <summary>
/// The operator's allow-list for push: addresses, CIDR networks, names, <c>*.domain</c> and <c>*</c>, each with an optional port.
/// A name allows only public addresses, because whoever controls its DNS could point it into the brokers' network.
/// </summary>
internal sealed class DestinationList
{
    public const string Expected = "comma-separated IP addresses, CIDR networks, host names, *.domain or *, each with an optional :port";

    private static readonly IPNetwork GlobalUnicast = IPNetwork.Parse("2000::/3");

    // Special-purpose ranges that can lead inside, and Azure's host agent.
    private static readonly IPNetwork[] Internal = Array.ConvertAll(
        [
            "0.0.0.0/8", "10.0.0.0/8", "100.64.0.0/10", "127.0.0.0/8", "168.63.129.16/32", "169.254.0.0/16", "172.16.0.0/12", "192.0.0.0/24",
            "192.168.0.0/16", "198.18.0.0/15", "224.0.0.0/3", "2001::/23", "2002::/16",
        ],
        static text => IPNetwork.Parse(text));

    private static readonly IPNetwork[] Private = Array.ConvertAll(
        ["10.0.0.0/8", "100.64.0.0/10", "172.16.0.0/12", "192.168.0.0/16", "198.18.0.0/15", "fc00::/7"],
        static text => IPNetwork.Parse(text));

    // The metadata services of Alibaba, AWS, Google and Oracle that lie within the private ranges.
    private static readonly IPNetwork[] CloudMetadata = Array.ConvertAll(
        ["100.100.100.200/32", "fd00:ec2::/32", "fd20:ce::254/128", "fd00:c1::a9fe:a9fe/128"],
        static text => IPNetwork.Parse(text));

    private readonly Rule[] _rules;
    private readonly bool _namesAllowPrivate;

    private DestinationList(Rule[] rules, bool namesAllowPrivate = false) =>
        (_rules, _namesAllowPrivate) = (rules, namesAllowPrivate);

    /// <summary>Null if malformed.</summary>
    public static DestinationList? Parse(string text)
    {
        var rules = Array.ConvertAll(text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries), ParseRule);
        return Array.IndexOf(rules, null) < 0 ? new([.. rules.OfType<Rule>()]) : null;
    }

    /// <summary>
    /// The allow-list for links; null if malformed. Brokers usually live in private networks, so a host name or
    /// <c>*.domain</c> also allows private addresses, and a host name also loopback. A bare <c>*</c> does not.
    /// </summary>
    public static DestinationList? ParseSources(string text) =>
        Parse(text) is { } list ? new(list._rules, namesAllowPrivate: true) : null;

    /// <summary>False if the destination is refused whatever its name resolves to.</summary>
    public bool MayAllow(string host, int port) => IPAddress.TryParse(host, out var address)
        ? Allows(host, port, address)
        : _rules.Any(rule => rule.HasPort(port) && (rule.Network is not null || rule.HasName(host)));

    /// <summary>Whether a connection may go to an address that <paramref name="host"/> resolved to.</summary>
    public bool Allows(string host, int port, IPAddress address)
    {
        address = address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;
        return _rules.Any(rule => rule.HasPort(port)
            && (rule.Network?.Contains(address) ?? (rule.HasName(host) && NameAllows(rule.Name, address))));
    }

    private bool NameAllows(string name, IPAddress address) =>
        IsPublic(address)
        || (_namesAllowPrivate && name != "*" && (IPAddress.IsLoopback(address) ? name[0] != '*' : IsPrivate(address)));

    private static bool IsPrivate(IPAddress address) =>
        Private.Any(network => network.Contains(address)) && !CloudMetadata.Any(network => network.Contains(address));

    private static bool IsPublic(IPAddress address) =>
        (address.AddressFamily == AddressFamily.InterNetwork || GlobalUnicast.Contains(address)) && !Internal.Any(network => network.Contains(address));

    private static Rule? ParseRule(string text)
    {
        var (colon, port) = (text.LastIndexOf(':'), (ushort)0);
        if (colon > 0 && (text[colon - 1] == ']' || text.IndexOf(':', StringComparison.Ordinal) == colon))
        {
            if (!ushort.TryParse(text.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out port) || port == 0)
            {
                return null;
            }

            text = text[..colon];
        }

        text = text is ['[', .. var inner, ']'] ? inner : text;
        return IPAddress.TryParse(text, out var address) ? new(new IPNetwork(address, 8 * address.GetAddressBytes().Length), "", port)
            : IPNetwork.TryParse(text, out var network) ? new(network, "", port)
            : text == "*" || Uri.CheckHostName(text is ['*', '.', .. var domain] ? domain : text) == UriHostNameType.Dns ? new Rule(null, text, port)
            : null;
    }

    private sealed record Rule(IPNetwork? Network, string Name, int Port)
    {
        public bool HasPort(int port) => Port == 0 || Port == port;

        public bool HasName(string host) =>
            Name is ['*', .. var suffix] ? host.EndsWith(suffix, StringComparison.OrdinalIgnoreCase) : host.Equals(Name, StringComparison.OrdinalIgnoreCase);
    }
}
