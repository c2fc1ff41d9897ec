using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using ClusterLog.Broker.State.Accounts;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Broker.Hosting.Http;

/// <summary>Replaces the names of tenants and their resources in a scrape, the same way on every broker.</summary>
internal static partial class MetricPseudonyms
{
    private const int HashBytes = 4;

    /// <param name="clusterId">The key of the pseudonyms. Only callers who have logged in can read it.</param>
    public static string Apply(string scrape, TenantTable tenants, long clusterId)
    {
        var key = BitConverter.GetBytes(clusterId);
        return Label().Replace(scrape, label =>
        {
            var (name, value) = (label.Groups["name"].Value, label.Groups["value"].Value);
            var isHidden = name switch
            {
                "tenant" => true,
                "group" or "subscription" => tenants.Of(value) is not null,

                // A subscription's topic label can be a list of patterns.
                "topic" => value.Split(',').Any(part => tenants.Of(part.Trim()) is not null),
                _ => false,
            };
            return isHidden ? $"{name}=\"{PseudonymOf(value, key)}\"" : label.Value;
        });
    }

    private static string PseudonymOf(string value, byte[] key)
    {
        var hash = HMACSHA256.HashData(key, Encoding.UTF8.GetBytes($"metrics,{value}"));
        return $"{NameFilter.Hidden}-{Convert.ToHexStringLower(hash, 0, HashBytes)}";
    }

    [GeneratedRegex("""(?<=[{,])(?<name>\w+)="(?<value>(?:[^"\\\n]|\\.)*)["]""")]
    private static partial Regex Label();
}
