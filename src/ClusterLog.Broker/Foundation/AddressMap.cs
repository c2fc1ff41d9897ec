using System.Globalization;
using System.Text.RegularExpressions;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.Foundation;

/// <summary>The addresses of all brokers on an external network: a list by id, and a pattern for the ids not listed.</summary>
internal sealed partial class AddressMap
{
    public const string Form = "comma-separated ID=HOST:PORT entries and at most one pattern, such as log-{id}.example:9400 or log.example:{id+30400}";

    private readonly Dictionary<int, ListenAddress> _listed = [];
    private string? _pattern;

    /// <summary>Null if the text does not have the <see cref="Form"/>.</summary>
    public static AddressMap? Parse(string text)
    {
        var map = new AddressMap();
        var entries = text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        return entries.Length > 0 && entries.All(map.TryAdd) ? map : null;
    }

    /// <summary>Null if the broker is not listed and no pattern gives it a valid address.</summary>
    public ListenAddress? Find(int broker) => _listed.GetValueOrDefault(broker) ?? (_pattern is null ? null : Expand(_pattern, broker));

    private bool TryAdd(string entry)
    {
        if (PeerAddress.TryParse(entry, out var listed))
        {
            var address = listed.ToListenAddress();
            return IsReachable(address) && !_listed.ContainsValue(address) && _listed.TryAdd(listed.BrokerId, address);
        }

        var isFirst = _pattern is null;
        _pattern = entry;
        return isFirst && Placeholder().IsMatch(entry) && Expand(entry, 1) is not null;
    }

    private static ListenAddress? Expand(string pattern, int broker)
    {
        var text = Placeholder().Replace(
            pattern, match => $"{broker + (match.Groups[1].Success ? int.Parse(match.Groups[1].ValueSpan, CultureInfo.InvariantCulture) : 0)}");
        return ListenAddress.TryParse(text, out var address) && IsReachable(address) ? address : null;
    }

    private static bool IsReachable(ListenAddress address) => address is { IsAnyAddress: false, Port: > 0 };

    [GeneratedRegex(@"\{id(?:\+([0-9]{1,5}))?\}")]
    private static partial Regex Placeholder();
}
