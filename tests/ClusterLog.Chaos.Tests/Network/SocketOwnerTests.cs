using System.Net;
using System.Net.Sockets;
using ClusterLog.Chaos.Network;

namespace ClusterLog.Chaos.Tests.Network;

public sealed class SocketOwnerTests
{
    [Fact]
    public void Find_OpenConnection_NamesTheBrokerThatHoldsIt()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Needs /proc.");
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var caller = new Socket(SocketType.Stream, ProtocolType.Tcp);
        caller.Connect(listener.LocalEndpoint);
        var (from, to) = (((IPEndPoint)caller.LocalEndPoint!).Port, ((IPEndPoint)listener.LocalEndpoint).Port);
        (int, int?)[] brokers = [(1, null), (2, int.MaxValue), (3, Environment.ProcessId)];

        Assert.Equal(3, SocketOwner.Find(from, to, brokers));

        // No process holds the other end until it is accepted.
        Assert.Null(SocketOwner.Find(to, from, brokers));
    }
}
