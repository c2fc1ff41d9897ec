using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using ClusterLog.Chaos.Brokers;
using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Chaos.Scenarios;

/// <summary>Converts a plaintext cluster under load, then rotates its certificates.</summary>
internal static class SecurityScenario
{
    public static async Task RunAsync(Stage stage)
    {
        var (cluster, security) = (stage.Cluster, stage.Cluster.Security);
        await security.CreateFilesAsync();
        security.Mode = SecurityMode.Optional;
        await RestartAsync(stage, cluster.Founders);
        await cluster.LogInAsync(stage.Token);
        await stage.ReplaceClientsAsync();
        security.Mode = SecurityMode.Required;
        await RestartAsync(stage, cluster.Founders);
        var refusal = await TryPlaintextAsync(stage);
        stage.Expect(refusal == ErrorCode.AuthenticationRequired, $"error of a plaintext client: {refusal}");

        for (var round = 0; round < stage.Rounds; round++)
        {
            await security.IssueCertificateAsync();
            using var issued = X509CertificateLoader.LoadCertificateFromFile(security.CertificateFile);
            foreach (var id in cluster.Founders)
            {
                await stage.WaitForAsync($"broker {id} to reload its certificate", () => PresentsAsync(stage, cluster[id].Place.Client, issued));
            }

            // Open connections keep the old certificate, so make clients and peers connect again.
            await RestartAsync(stage, [cluster.Founders[round % cluster.Founders.Count]]);
        }
    }

    private static async Task RestartAsync(Stage stage, IEnumerable<int> brokers)
    {
        foreach (var broker in brokers)
        {
            await stage.StrikeAsync("stop", 0, broker);
            await stage.RecoverAsync();
            await stage.WaitForAckAsync();
        }
    }

    private static async Task<ErrorCode> TryPlaintextAsync(Stage stage)
    {
        await using var client = new ClusterLogClient(new ClusterLogClientOptions { Bootstrap = stage.Cluster.Bootstrap });
        try
        {
            await client.Admin.DescribeTopicAsync(stage.Topic, stage.Token);
            return ErrorCode.None;
        }
        catch (ClusterLogException error)
        {
            return error.Code;
        }
    }

    private static async Task<bool> PresentsAsync(Stage stage, IPEndPoint address, X509Certificate2 certificate)
    {
        using var connection = new TcpClient();
        await connection.ConnectAsync(address, stage.Token);
        await using var tls = new SslStream(connection.GetStream());
        await tls.AuthenticateAsClientAsync(stage.Cluster.Security.Trust(), stage.Token);
        return certificate.Equals(tls.RemoteCertificate);
    }
}
