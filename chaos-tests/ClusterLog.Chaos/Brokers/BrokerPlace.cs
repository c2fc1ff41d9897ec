using System.Net;

namespace ClusterLog.Chaos.Brokers;

/// <summary>Where one broker listens and keeps things. Others reach it at its doors, where proxies stand.</summary>
/// <param name="Id">Its id, from 1.</param>
/// <param name="PortBase">The first of the ten ports of broker 1.</param>
/// <param name="Folder">What it has on disk is in it.</param>
internal sealed record BrokerPlace(int Id, int PortBase, string Folder)
{
    /// <summary>The ports that each broker has for itself.</summary>
    public const int PortsEach = 10;

    public IPEndPoint Client => At(0);

    public IPEndPoint Peer => At(1);

    public IPEndPoint Http => At(2);

    public IPEndPoint ClientDoor => At(3);

    public IPEndPoint PeerDoor => At(4);

    public IPEndPoint Kafka => At(5);

    public IPEndPoint KafkaProxy => At(6);

    /// <summary>The ten ports are taken, so it has a second loopback address.</summary>
    public IPEndPoint Redis => new(IPAddress.Parse("127.0.0.2"), ClientDoor.Port);

    public IPEndPoint Amqp => At(7);

    public IPEndPoint Aws => At(8);

    public IPEndPoint PubSub => new(Redis.Address, PeerDoor.Port);

    public string Data => Path.Combine(Folder, $"broker-{Id}");

    public string Log => Path.Combine(Folder, $"broker-{Id}.log");

    /// <summary>What is wrong with its disk, as chaos-tests/ClusterLog.PowerLoss reads it.</summary>
    public string DiskControl => Path.Combine(Folder, $"broker-{Id}.disk");

    /// <summary>The same for its wall clock.</summary>
    public string ClockControl => Path.Combine(Folder, $"broker-{Id}.clock");

    private IPEndPoint At(int number) => new(IPAddress.Loopback, PortBase + (PortsEach * (Id - 1)) + number);
}
