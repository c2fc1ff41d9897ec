using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>The addresses that a valid link definition names.</summary>
internal static class LinkAddresses
{
    /// <summary>Those of the bootstrap brokers, then those of the URLs.</summary>
    public static IEnumerable<(string Host, int Port)> Of(LinkDefinition link)
    {
        foreach (var address in link.Bootstrap)
        {
            if (AddressParser.TryParse(address, out var host, out var port))
            {
                yield return (host.Trim('[', ']'), port);
            }
        }

        foreach (var text in new[] { link.RegistryUrl, link.TokenUrl })
        {
            if (Uri.TryCreate(text, UriKind.Absolute, out var url))
            {
                yield return (url.IdnHost, url.Port);
            }
        }
    }

    public static string Format(string host, int port) =>
        host.Contains(':', StringComparison.Ordinal) ? $"[{host}]:{port}" : $"{host}:{port}";
}
