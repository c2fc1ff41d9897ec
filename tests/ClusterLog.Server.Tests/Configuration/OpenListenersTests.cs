using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Server.Configuration;

namespace ClusterLog.Server.Tests.Configuration;

public sealed class OpenListenersTests
{
    [Theory]
    [InlineData("127.0.0.2", false)]
    [InlineData("::1", false)]
    [InlineData("LocalHost", false)]
    [InlineData("0.0.0.0", true)]
    [InlineData("::", true)]
    [InlineData("b1.example", true)]
    public void Find_PartlySecured_NamesWhatIsMissingBeyondLoopback(string host, bool isOpen)
    {
        var options = new BrokerOptions
        {
            ClientListen = new(host, 9400),
            PeerListen = new(host, 9401),
            Tls = { ClientMode = TlsMode.Required, PeerMode = TlsMode.Optional },
        };
        string[] expected = isOpen ? ["Authentication.Mode=required, Authorization.Mode=enforce", "Tls.PeerMode=required"] : [];

        Assert.Equal(expected, OpenListeners.Find(options).Select(listener => listener.Missing));
    }
}
