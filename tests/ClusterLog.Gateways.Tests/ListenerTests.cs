using System.Net.Sockets;
using System.Text;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Server.Hosting;
using Microsoft.Extensions.DependencyInjection;
using static ClusterLog.Gateways.Tests.Clusters.GatewayCluster;

namespace ClusterLog.Gateways.Tests;

public class ListenerTests(SecureCluster secure)
{
    private const string Metrics = "GET /metrics HTTP/1.0\r\n\r\n";

    [Fact]
    public void AddTo_Defaults_AddsNoGateway()
    {
        var options = new BrokerOptions();
        GatewayHosting.AddTo(options);
        var services = new ServiceCollection();
        options.AddHttpServices!(services);
        Assert.Equal([typeof(RoutePublishing), typeof(SampleSource)], services.Select(one => one.ImplementationType));
    }

    [Fact]
    public async Task Plaintext_TlsRequired_GetsTheProtocolsOwnError()
    {
        var frame = await AskAsync(secure.Cluster.AmqpPort(), "AMQP\0\0\t\u0001");
        Assert.Equal((frame.Length - 8, "ACCESS_REFUSED - this port requires TLS"), ((int)frame[6], frame.Substring(14, frame[13])));
        Assert.Contains("requires TLS", await AskAsync(new Uri(secure.Cluster.AwsUrl()).Port, Metrics), StringComparison.Ordinal);
    }

    [Fact]
    public async Task AwsPort_HasItsOwnRoutesAndConnectionLimit()
    {
        await using var cluster = await StartAsync(1, static options => options.Aws.ConnectionsMax = 1);
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        using var response = await http.GetAsync($"{cluster.AwsUrl()}/metrics", Cancellation);
        Assert.False(response.IsSuccessStatusCode);

        using var second = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        Assert.True(await Record.ExceptionAsync(() => second.GetAsync(cluster.AwsUrl(), Cancellation)) is HttpRequestException or SocketException);
        Assert.StartsWith("HTTP/1.1 200", await AskAsync(cluster.Brokers[0].HttpEndPoint.Port, Metrics), StringComparison.Ordinal);
    }

    private static async Task<string> AskAsync(int port, string request)
    {
        using var client = new TcpClient();
        await client.ConnectAsync(Host, port, Cancellation);
        await client.GetStream().WriteAsync(Encoding.Latin1.GetBytes(request), Cancellation);
        using var reader = new StreamReader(client.GetStream(), Encoding.Latin1);
        return await reader.ReadToEndAsync(Cancellation);
    }
}
