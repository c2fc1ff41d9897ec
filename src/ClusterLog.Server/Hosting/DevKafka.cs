using System.Net.Sockets;
using ClusterLog.Broker.Foundation;
using ClusterLog.Broker.Foundation.Options;

namespace ClusterLog.Server.Hosting;

/// <summary>The Kafka listeners of <c>dev</c>. A port that is in use turns them off, and does not stop the cluster.</summary>
internal static class DevKafka
{
    private const int PortOffset = 3;
    private const int UsualPort = 9092;

    public static void Enable(IReadOnlyList<BrokerOptions> brokers, bool takesUsualPort)
    {
        if (!brokers.Select(AddressOf).All(IsFree))
        {
            return;
        }

        foreach (var broker in brokers)
        {
            (broker.Kafka.Listen, broker.Kafka.AutoCreateTopics) = (AddressOf(broker), true);
        }

        var usual = brokers[0].ClientListen with { Port = UsualPort };
        brokers[0].Kafka.Alias = takesUsualPort && IsFree(usual) ? usual : null;
    }

    public static string Describe(IReadOnlyList<BrokerOptions> brokers) => (brokers[0].Kafka.Alias ?? brokers[0].Kafka.Listen) is { } address
        ? $"Kafka: bootstrap.servers={address}"
        : $"Kafka: off, because one of {string.Join(", ", brokers.Select(AddressOf))} is not free";

    private static ListenAddress AddressOf(BrokerOptions broker) => broker.ClientListen with { Port = broker.ClientListen.Port + PortOffset };

    private static bool IsFree(ListenAddress address)
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(address.ToEndPoint());
            return true;
        }
        catch (Exception error) when (error is SocketException or ArgumentOutOfRangeException)
        {
            return false;
        }
    }
}
