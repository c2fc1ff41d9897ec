using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Broker.Hosting.Tls;
using ClusterLog.Client;

namespace ClusterLog.Broker.Tests.Cluster;

/// <summary>A CA in a temporary directory.</summary>
internal sealed class TestCertificates : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("clusterlog-tls-");

    public TestCertificates(TimeProvider? time = null) => Ca = CertificateAuthority.OpenOrCreate(_folder.FullName, time ?? TimeProvider.System);

    public CertificateAuthority Ca { get; }

    public static ClusterLogClient Connect(TestCluster cluster, TlsOptions tls) =>
        new(new ClusterLogClientOptions { Bootstrap = [.. cluster.Ids.Select(id => $"{cluster.OptionsOf(id).ClientListen}")], Tls = tls });

    /// <summary>Issues a certificate for the broker and sets the mode of all its listeners.</summary>
    public void Apply(BrokerOptions options, TlsMode mode = TlsMode.Required)
    {
        var tls = options.Tls;
        tls.ClientMode = tls.PeerMode = tls.HttpMode = mode;
        (tls.CertificateFile, tls.KeyFile) = Ca.IssueBroker($"broker-{options.BrokerId}", ["127.0.0.1"]);
        tls.CaFile = Ca.CaFile;
    }

    /// <summary>Client options that trust this CA, and present a certificate if one is given.</summary>
    public TlsOptions Trust((string? CertificateFile, string? KeyFile) identity = default) =>
        new() { CaFile = Ca.CaFile, CertificateFile = identity.CertificateFile, KeyFile = identity.KeyFile };

    public string PathOf(string name) => Path.Combine(_folder.FullName, name);

    public void Dispose()
    {
        Ca.Dispose();
        _folder.Delete(recursive: true);
    }
}
