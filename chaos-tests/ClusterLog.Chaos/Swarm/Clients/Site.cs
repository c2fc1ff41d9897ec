using System.Globalization;
using ClusterLog.Chaos.Brokers;

namespace ClusterLog.Chaos.Swarm.Clients;

/// <summary>Where clients reach a cluster. Each address is HOST:PORT.</summary>
internal sealed record Site(IReadOnlyList<string> Bootstrap, string Kafka, IReadOnlyList<Site.Broker> Brokers)
{
    public static Site Of(Cluster cluster) => new(
        cluster.Bootstrap,
        cluster.KafkaBootstrap,
        [.. cluster.Places.Select(static place =>
            new Broker($"{place.Http}", $"{place.Amqp}", $"{place.Aws}", $"{place.Redis}", $"{place.PubSub}"))]);

    /// <summary>A cluster whose listeners have their usual distances from the native port.</summary>
    /// <exception cref="FormatException">An address is not HOST:PORT.</exception>
    public static Site AtUsualPorts(IReadOnlyList<string> bootstrap) => new(
        bootstrap,
        string.Join(',', bootstrap.Select(static native => Beside(native, 3))),
        [.. bootstrap.Select(static native => new Broker(
            Http: Beside(native, 2),
            Amqp: Beside(native, 4),
            Aws: Beside(native, 5),
            Redis: Beside(native, 7),
            PubSub: Beside(native, 8)))]);

    private static string Beside(string address, int distance)
    {
        var colon = address.LastIndexOf(':');
        var isHost = colon > 0 && Uri.CheckHostName(address[..colon].Trim('[', ']')) != UriHostNameType.Unknown;
        if (!isHost || !ushort.TryParse(address[(colon + 1)..], CultureInfo.InvariantCulture, out var port))
        {
            throw new FormatException($"expected HOST:PORT, found '{address}'");
        }

        return $"{address[..colon]}:{port + distance}";
    }

    /// <summary>The front ends of one broker.</summary>
    internal sealed record Broker(string Http, string Amqp, string Aws, string Redis, string PubSub);
}
