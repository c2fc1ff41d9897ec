using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;

namespace ClusterLog.Aspire.Hosting;

/// <summary>The ports of <c>clusterlog-server dev</c>: ten for each of three brokers, counted from one base.</summary>
internal static class Ports
{
    public const string Host = "127.0.0.1";
    public const int PerBroker = 10;
    public const int Count = 3 * PerBroker;
    public const int BaseMax = ushort.MaxValue - Count + 1;

    // Below the ranges from which Linux, macOS and Windows assign ephemeral ports.
    private const int RandomMin = 10_020;
    private const int RandomBlocks = 700;

    public static readonly Listener[] Brokers =
        [new("tcp", "tcp", 0), new("tcp-2", "tcp", PerBroker), new("tcp-3", "tcp", 2 * PerBroker)];

    public static readonly Listener Http = new("http", "http", 2);
    public static readonly Listener Kafka = new("kafka", "tcp", 3);
    public static readonly Listener Amqp = new("amqp", "amqp", 4);
    public static readonly Listener Aws = new("aws", "http", 5);
    public static readonly Listener SchemaRegistry = new("schema-registry", "http", 6);
    public static readonly Listener Redis = new("redis", "redis", 7);
    public static readonly Listener PubSub = new("pubsub", "tcp", 8);

    public static readonly Listener[] All =
        [.. Brokers, Http, Kafka, Amqp, Aws, SchemaRegistry, Redis, PubSub, new("management", "http", 9)];

    /// <summary>Starts at a random block, so that app hosts that start together are unlikely to collide.</summary>
    /// <param name="taken">The bases of clusters that do not listen yet.</param>
    public static int FindFreeBase(IReadOnlyCollection<int> taken)
    {
        var first = RandomNumberGenerator.GetInt32(RandomBlocks);
        for (var block = first; block < first + RandomBlocks; block++)
        {
            var candidate = RandomMin + (block % RandomBlocks * Count);
            if (taken.All(other => Math.Abs(other - candidate) >= Count) && AreFree(candidate))
            {
                return candidate;
            }
        }

        throw new InvalidOperationException($"ClusterLog needs {Count} consecutive free ports on {Host}.");
    }

    private static bool AreFree(int portBase) => Enumerable.Range(portBase, Count).All(IsFree);

    private static bool IsFree(int port)
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(new IPEndPoint(IPAddress.Loopback, port));
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    /// <summary>An endpoint of the resource.</summary>
    internal sealed record Listener(string Name, string Scheme, int Offset);
}
