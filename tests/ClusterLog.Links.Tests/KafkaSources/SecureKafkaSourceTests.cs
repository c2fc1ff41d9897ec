using ClusterLog.Links.KafkaSources;
using ClusterLog.Links.Sources;
using ClusterLog.Links.Tests.Native;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Security;
using static ClusterLog.Kafka.Tests.KafkaCluster;

namespace ClusterLog.Links.Tests.KafkaSources;

[Trait("Category", "Sweep")]
public sealed class SecureKafkaSourceTests(TwoSites sites, SecureSourceTests.SecureSite secure)
    : IClassFixture<SecureSourceTests.SecureSite>
{
    private const string Password = "the link's password";

    [Fact]
    public async Task Source_LogsInOverTls_AndReportsMissingRights()
    {
        var topic = await secure.CreateTopicAsync();
        var security = secure.Native.Admin.Security;
        await security.CreateUserAsync(topic, Password, cancellationToken: Cancelled);
        await security.AddAclsAsync([new($"User:{topic}", AclResourceType.Topic, topic, AclOperation.Read)], Cancelled);
        var link = secure.LinkTo(LinkProtocol.Kafka, topic) with
        {
            User = topic,
            UsesTls = true,
            CaCertificates = await File.ReadAllTextAsync(Path.Combine(secure.Folder, "ca.crt"), Cancelled),
        };

        foreach (var mechanism in (string[])["", "SCRAM-SHA-256", "PLAIN"])
        {
            await using var source = Open(link with { Mechanism = mechanism }, Password);
            var cluster = await source.DescribeAsync(Cancelled);
            var findings = cluster.Findings.ToList();

            Assert.Null(Assert.Single(cluster.Topics).Config);
            Assert.Null(await source.ReadAclsAsync(findings, Cancelled));
            Assert.Equal(["setting", "acl"], findings.Select(finding => finding.Kind));
        }

        await using var refused = Open(link, "wrong");
        var error = await Assert.ThrowsAsync<SourceException>(() => refused.DescribeAsync(Cancelled));
        Assert.Contains("refused the login", error.Message, StringComparison.Ordinal);
    }

    private KafkaSource Open(LinkDefinition link, string password) =>
        new(new(link, new() { Password = password }, sites.Target.Services[1]));
}
