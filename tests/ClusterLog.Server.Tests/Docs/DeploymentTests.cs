using System.Collections;
using System.Text.RegularExpressions;
using ClusterLog.Server.Configuration;
using ClusterLog.Testing;

namespace ClusterLog.Server.Tests.Docs;

/// <summary>What deploy/ sets is what brokers take.</summary>
public sealed partial class DeploymentTests
{
    private static readonly string Folder = Path.Combine(RepositoryRoot.Path, "deploy");

    [Fact]
    public void Variables_ThatDeploymentsSet_AreSettings()
    {
        var known = SettingTable.All.Select(setting => setting.Variable).ToHashSet();
        var used = Files("docker/Dockerfile", "docker/compose.yaml", "docker/compose.kafka.yaml", "kubernetes/base/settings.env",
                "docker/compose.gateways.yaml", "kubernetes/gateways/kustomization.yaml",
                "docker/compose.schema-registry.yaml", "kubernetes/schema-registry/kustomization.yaml",
                "docker/compose.redis.yaml", "kubernetes/redis/kustomization.yaml",
                "docker/compose.pubsub.yaml", "kubernetes/pubsub/kustomization.yaml",
                "kubernetes/base/statefulset.yaml", "kubernetes/development/kustomization.yaml", "kubernetes/kafka/kustomization.yaml")
            .SelectMany(text => Variable().Matches(text).Select(match => match.Value))
            .ToHashSet();

        Assert.Contains("CLUSTERLOG__BrokerId", used);
        Assert.Empty(used.Except(known));
    }

    [Fact]
    public void Example_ForMachines_IsAGoodConfiguration()
    {
        var loaded = ConfigurationLoader.Load(JsonSource.Read(Path.Combine(Folder, "vm", "broker.json")));

        Assert.Empty(loaded.Errors);
        Assert.Equal(3, loaded.Options.Broker.Cluster.Count);
        Assert.Equal("log-1.example:9403", $"{loaded.Options.Broker.Kafka.Advertised}");
        AssertSecure(loaded);
    }

    [Theory]
    [InlineData(1, 3)]
    [InlineData(4, 0)]
    public void Settings_OfAPod_LetTheFirstFoundAndOthersJoin(int broker, int founders)
    {
        var variables = new Hashtable
        {
            ["CLUSTERLOG__BrokerId"] = $"{broker}",
            ["CLUSTERLOG__Rack"] = "",
            ["CLUSTERLOG__ClientListen"] = "0.0.0.0:9400",
            ["CLUSTERLOG__PeerListen"] = "0.0.0.0:9401",
            ["CLUSTERLOG__HttpListen"] = "0.0.0.0:9402",
            ["CLUSTERLOG__ClientAdvertised"] = $"clusterlog-{broker}.clusterlog-brokers.some-namespace.svc:9400",
            ["CLUSTERLOG__PeerAdvertised"] = $"clusterlog-{broker}.clusterlog-brokers:9401",
            ["CLUSTERLOG__JoinToken"] = "0123456789abcdef",
        };
        foreach (Match line in Assignment().Matches(string.Concat(Files("kubernetes/base/settings.env", "kubernetes/security/settings.env"))))
        {
            variables[line.Groups[1].Value] = line.Groups[2].Value;
        }

        var loaded = ConfigurationLoader.Load(EnvironmentSource.Read(variables));

        Assert.Empty(loaded.Errors);
        Assert.Equal(founders, loaded.Options.Broker.Cluster.Count);
        AssertSecure(loaded);
    }

    private static void AssertSecure(LoadedConfiguration loaded)
    {
        Assert.Empty(loaded.Warnings);
        Assert.Empty(OpenListeners.Find(loaded.Options.Broker));
        Assert.True(loaded.Options.Broker.Audit.Enabled);
        Assert.NotEmpty(loaded.Options.Broker.Encryption.KeyFile);
    }

    private static IEnumerable<string> Files(params string[] paths) =>
        paths.Select(path => File.ReadAllText(Path.Combine(Folder, path)));

    [GeneratedRegex(@"CLUSTERLOG__\w+")]
    private static partial Regex Variable();

    [GeneratedRegex("^(CLUSTERLOG_[^=\n]+)=(.*)$", RegexOptions.Multiline)]
    private static partial Regex Assignment();
}
